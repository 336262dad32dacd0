/**
 * Deletes the records of the failed steps that an operator has accepted, so that those steps run again.
 *
 * It directly follows the claim, because only that claim knows the decision, and its attempt may end before any step, for
 * example to wait for a rate limit. After a crash before the deletion, the event is parked again.
 */
import { finishedSteps } from '../core/inbox/step-record.ts';
import { failureOfRecord } from './handler/failed-steps.ts';
import { retryWrite } from './retry-write.ts';
import type { Running } from './store.ts';

/** @returns false if the claim has ended. */
export async function forgetAcceptedFailures(attempt: Running): Promise<boolean> {
  const { deps, invocation, rule } = attempt;
  const { steps, confirmedSteps = [] } = attempt.claim;
  if (confirmedSteps.length === 0 || rule.ignoreWarnings?.includes('failed-call') === true) return true;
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
