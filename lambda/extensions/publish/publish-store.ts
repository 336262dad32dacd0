/**
 * The store of a published event or message. Each target is a step, so the inbox row records which targets have accepted
 * it, and a retry sends only to the others. When all have, the driver marks it as processed.
 *
 * A target gets a second copy if its response is lost, or if the function crashes before it records the step. That copy
 * has the same key. A target cannot check the claim token or a sequence, so `order` works as it does for `forward`.
 *
 * Publishing is not an ordinary handler with steps. Such a step's key survives a replay, so readers would drop the
 * replay, and `order` would be checked only after the send.
 */
import { summarise } from '../../core/failure.ts';
import { Permanent } from '../../core/handler/handler-errors.ts';
import type { Publication, PublishResult } from '../../core/publication.ts';
import { between, seconds } from '../../core/time.ts';
import { type AttemptFailure, toFailure } from '../../process/handler/handle.ts';
import { encodeResult } from '../../process/handler/handler-result.ts';
import { createSteps } from '../../process/handler/steps.ts';
import { retryWrite } from '../../process/retry-write.ts';
import type { Run, RunResult, Store } from '../../process/store.ts';
import { retrySoon } from '../../process/verdict.ts';
import { advanceOrder } from '../forward/advance-order.ts';
import { insideHook } from '../forward/inside-hook.ts';
import { buildPublication, type Origin, type PublishOptions } from './build-publication.ts';

/** Reserved at the end of the invocation for recording the result. */
const FINISH_SECONDS = 1;

/** Creates the store of one rule or message. */
export const createPublishStore = (
  targets: readonly string[],
  origin: Origin,
  options: PublishOptions<never>,
): Store => ({
  name: 'publish',
  // The row's steps are the only record of earlier sends.
  findEarlierCommit: async () => undefined,
  checkOrder: advanceOrder,
  runOnce: (run) =>
    insideHook(run, async () =>
      sendToAll(run, targets, await buildPublication(run.claim, run.input.event, origin, options)),
    ),
});

const NO_TARGETS: PublishResult = { kind: 'failed', reason: 'the construct has no targets prop' };

async function sendToAll(run: Run, targets: readonly string[], publication: Publication): Promise<RunResult> {
  const { deps, claim, invocation } = run;
  await run.recorded;
  // A function that resumes after its lease must not send, because a newer event may have been published since.
  if (between(deps.clock.now(), invocation.endsAt) <= seconds(FINISH_SECONDS))
    return { verdict: retrySoon('TooLittleTime', 'Too little time was left to publish.') };

  const retry = <T>(write: () => Promise<T>): Promise<T> => retryWrite(deps, invocation, write);
  const steps = createSteps(
    { ...deps, retry, checkpoint: invocation.checkpoint, findTwin: async () => undefined },
    // Targets get each event at least once, so it is always safe to send it again.
    { ...claim, openCalls: undefined, refusedSteps: undefined },
  );
  let leavesLock = false;
  const send = async (target: string): Promise<string> => {
    const result = (await deps.targets?.send(target, publication, invocation.signal)) ?? NO_TARGETS;
    if (result.kind === 'accepted') return result.id;
    // The lock stays until the lease ends, so that a newer event cannot overtake a request that may still arrive.
    leavesLock ||= result.kind === 'unanswered';
    throw result.kind === 'refused' ? new Permanent(result.reason) : new Error(result.reason);
  };
  const ended = await Promise.all(
    targets.map((target) =>
      // The prefix keeps the step of an earlier handler from passing for a send.
      steps
        .run(`publish:${target}`, () => send(target), {}, claim.event)
        .then(
          () => [],
          (error: unknown) => [{ target, ...toFailure(error) }],
        ),
    ),
  );
  if (steps.hasLostClaim()) return { verdict: { kind: 'claim-lost' }, leavesLock };
  const failure = combine(ended.flat());
  if (failure !== undefined) return { verdict: failure, leavesLock };
  const result = encodeResult({ guarantee: 'at-least-once', key: publication.key, targets });
  return {
    verdict: { kind: 'applied', output: { result, messages: [], alsoOnce: undefined, steps: steps.recorded() } },
  };
}

/** One failure for all targets. It is permanent only if each of theirs is. */
function combine(failures: readonly (AttemptFailure & { readonly target: string })[]): AttemptFailure | undefined {
  const retried = failures.filter(({ kind }) => kind !== 'permanent');
  const listed = [...retried, ...failures.filter(({ kind }) => kind === 'permanent')];
  const [first] = listed;
  if (first === undefined || first.kind === 'retry-later') return first;
  const message = listed.map(({ target, error }) => `target ${target}: ${summarise(error).message}`).join('; ');
  return { kind: first.kind, error: Object.assign(new Error(message), { name: 'PublishFailed' }) };
}
