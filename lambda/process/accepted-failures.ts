/**
 * Forgets the open calls and deletes the records of the failed steps that an operator has accepted, so that those steps run again.
 *
 * It follows the checks, so an event that is parked or crashes before its run keeps its calls, and needs a new decision. It
 * precedes the handler, which may fail before it reaches the step. A wait for a slot passes the decision on; see `release.ts`.
 */
import { ANY_STEP } from '../core/inbox/open-calls.ts';
import { finishedSteps } from '../core/inbox/step-record.ts';
import { failureOfRecord } from './handler/failed-steps.ts';
import { retryWrite } from './retry-write.ts';
import type { Running } from './store.ts';

/** @returns false if the claim has ended. */
export async function forgetAcceptedFailures(attempt: Running): Promise<boolean> {
  const { deps, invocation, rule } = attempt;
  const { steps, openCalls, confirmedSteps = [] } = attempt.claim;
  if (confirmedSteps.length === 0) return true;
  // A crash has by now been attributed to the steps that it may have interrupted.
  for (const step of [...confirmedSteps, ANY_STEP]) openCalls?.delete(step);
  if (rule.ignoreWarnings?.includes('failed-call') === true) return true;
  const accepted = finishedSteps(steps).filter(
    ([step, record]) => confirmedSteps.includes(step) && failureOfRecord(record) !== undefined,
  );
  // The step around an unmarked inner one may have a successful record. The call would then be skipped, and not repeated.
  if (accepted.every(([, { failure, isInner }]) => failure === undefined && isInner)) return true;

  for (const [step] of accepted) {
    const { claim } = attempt;
    const result = await retryWrite(deps, invocation, () => deps.inbox.recordStep(claim, step, undefined));
    if (result !== 'written') return false;
    const { [step]: _, ...others } = claim.steps;
    attempt.claim = { ...claim, steps: others };
  }
  return true;
}
