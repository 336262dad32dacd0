import { toFailure } from '../../process/handler/handle.ts';
import { runAround } from '../../process/handler/hooks.ts';
import type { Run, RunResult } from '../../process/store.ts';
import { noteIfLate, stillWaiting, type TimeoutNote } from '../../process/timed-out.ts';

const failed = (error: unknown): RunResult => ({ verdict: toFailure(error) });

/**
 * Runs a store's requests inside the `around` hook, which sees a failure as an exception. Once the hook has called
 * `next`, only `call` determines the result. Never rejects.
 *
 * @param isFinal Whether a retry after this result would send a duplicate. A hook that then hangs counts as a crash, so
 * that `maxAttempts` limits the duplicates.
 */
export async function insideHook(
  run: Run,
  call: () => Promise<RunResult>,
  isFinal?: (result: RunResult) => boolean,
): Promise<RunResult> {
  const { rule, input, claim } = run;
  let result: RunResult | undefined;
  const describe = (): TimeoutNote | undefined =>
    result && isFinal?.(result) ? undefined : stillWaiting(`in ${claim.store}() or the around hook`);
  if (rule.around === undefined) return noteIfLate(run, call(), describe).catch(failed);
  const hooked = runAround(rule.around, input.event, async () => {
    result = await call().catch(failed);
    if ('error' in result.verdict) throw result.verdict.error;
  });
  const hookError = await noteIfLate(run, hooked, describe).catch((error: unknown) => error);
  return result ?? failed(hookError);
}
