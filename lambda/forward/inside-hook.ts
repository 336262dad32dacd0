import { toFailure } from '../process/handler/handle.ts';
import { runAround } from '../process/handler/hooks.ts';
import type { Run, RunResult } from '../process/store.ts';
import { noteIfLate, stillWaiting } from '../process/timed-out.ts';

const failed = (error: unknown): RunResult => ({ verdict: toFailure(error) });

/**
 * Runs a store's requests inside the `around` hook, which sees a failure as an exception. Once the hook has called
 * `next`, only `call` determines the result. Never rejects.
 */
export const insideHook = (run: Run, call: () => Promise<RunResult>): Promise<RunResult> =>
  noteIfLate(run, runHook(run, call), () => stillWaiting(`in ${run.claim.store}() or the around hook`));

async function runHook({ rule, input }: Run, call: () => Promise<RunResult>): Promise<RunResult> {
  if (rule.around === undefined) return call().catch(failed);
  let result: RunResult | undefined;
  const hookError = await runAround(rule.around, input.event, async () => {
    result = await call().catch(failed);
    if ('error' in result.verdict) throw result.verdict.error;
  }).catch((error: unknown) => error);
  return result ?? failed(hookError);
}
