/**
 * After a failed attempt: where the event goes, and only then the claim.
 *
 * It is put where it will be found again (the events queue, or for good the dead-letter queue) while the claim is still
 * held, and the claim is given back after that. The order is what keeps a parked event. One that is queued would be kept in
 * either order, because nobody is answered before both; in this one it can be acknowledged although its release is lost.
 * - a crash before the queueing: nobody was answered, so the sender sends again;
 * - a crash between the two: the queued copy finds the claim and waits for its lease; a parked event is in the
 *   dead-letter queue, and the next copy takes its lapsed row over: it is parked once more, or applied, and what is in
 *   the dead-letter queue is then a duplicate;
 * - a crash after the release: the copy, or the sender's, claims the event.
 *
 * Attempts are counted on the row, by whoever holds the claim. One that was begun and ended without a word, because
 * its process died, is among `attempts` and not among `failures`; it counts towards the same limit.
 */

import type { FencedAnswer } from '../adapters/dynamodb/inbox-store.ts';
import { assertNever } from '../core/assert-never.ts';
import { laterSeconds, retryWait } from '../core/backoff.ts';
import { isOncehookError } from '../core/errors.ts';
import { describeFailure, type MapStack } from '../core/failure.ts';
import type { AttemptCounts, Claim } from '../core/inbox/claim.ts';
import { type EventOutcome, type FailureSummary, type ParkReason, summarise } from '../core/outcome.ts';
import type { Invocation, Telemetry } from '../core/ports.ts';
import { between, hours, plus, seconds } from '../core/time.ts';
import type { ClaimDeps } from './claim.ts';
import type { EventContext } from './event-context.ts';
import type { AttemptFailure } from './handle.ts';
import { retryWrite } from './retry-write.ts';

export interface ReleaseDeps extends Pick<ClaimDeps, 'inbox' | 'clock' | 'chance'> {
  readonly telemetry: Pick<Telemetry, 'warn'>;
  /** Attempts after which an event is parked. */
  readonly maxAttempts: number;
  /** The longest wait after the first failed attempt. */
  readonly retryAfterSeconds: number;
  /** Without it, failures carry no stack or location. */
  readonly mapStack?: MapStack | undefined;
}

/** How an attempt failed, its commit included. */
export type Failure =
  | AttemptFailure
  /** The commit may have been applied: the release finds out. */
  | { readonly kind: 'unanswered'; readonly error: unknown };

/** Retries the event shortly without counting an attempt, after it lost a race to another writer. */
export const retrySoon = (name: string, message: string): Failure => ({
  kind: 'retry-later',
  seconds: 1,
  error: Object.assign(new Error(message), { name }),
});

/** How long a handler may ask for later, all times together. */
const LONGEST_POSTPONEMENT = hours(24);

export async function releaseClaim(
  deps: ReleaseDeps,
  claim: Claim,
  context: EventContext,
  invocation: Invocation,
  wished: Failure,
): Promise<EventOutcome> {
  const failure = withBackoff(deps, context, wished);
  const error = describeFailure(failure.error, failure.kind === 'retry-later' ? undefined : deps.mapStack);
  const reason = parkReason(deps, claim, context, failure);
  if (reason !== undefined) return park(deps, claim, context, invocation, reason, error);

  const isQueued = await queue(deps, claim, context, failure);
  const counts = failure.kind === 'retry-later' ? uncounted(claim) : countedAsFailure(claim);
  let answer: FencedAnswer;
  try {
    answer = await retryWrite(deps, invocation, () => deps.inbox.release(claim, deps.clock.now(), error, counts));
  } catch (lost) {
    // The lease ends the claim instead; why the attempt failed must not be lost with the release.
    warnOfLoss(deps, claim, error, 'the claim could not be given back after a failed attempt');
    if (!isQueued) throw lost;
    answer = 'written';
  }
  if (answer === 'committed') return { kind: 'processed', attempt: claim.attempts };
  if (isQueued) return { kind: 'queued', because: because(failure), attempt: claim.attempts, error };
  if (answer === 'claim-lost') return { kind: 'claim-lost' };
  return failure.kind === 'retry-later'
    ? { kind: 'retry-later', attempt: claim.attempts, retryAfterSeconds: failure.seconds, error }
    : { kind: 'failed', attempt: claim.attempts, error };
}

/** Whether {@link releaseClaim} would park the event for this failure. */
export const wouldPark = (deps: ReleaseDeps, claim: Claim, context: EventContext, failure: Failure): boolean =>
  parkReason(deps, claim, context, withBackoff(deps, context, failure)) !== undefined;

function withBackoff(deps: ReleaseDeps, context: EventContext, failure: Failure): Failure {
  if (failure.kind !== 'retry-later') return failure;
  const now = deps.clock.now();
  return { ...failure, seconds: laterSeconds(failure.seconds, between(context.postponedSince ?? now, now)) };
}

/**
 * Parks a claimed event: it is in the dead-letter queue before its row says so. If it cannot be kept there, the claim
 * is given back, and the next attempt tries to park it again.
 */
export async function park(
  deps: ReleaseDeps,
  claim: Claim,
  context: EventContext,
  invocation: Invocation,
  reason: ParkReason,
  error: FailureSummary,
): Promise<EventOutcome> {
  // Whoever was claimed only to be parked was not run.
  const counts = claim.attempts > deps.maxAttempts ? uncounted(claim) : countedAsFailure(claim);
  try {
    // The stack stays on the inbox row: a dead letter needs its space for the payload.
    await context.park(reason, { name: error.name, message: error.message });
  } catch (refused) {
    if (!isOncehookError(refused)) throw refused;
    warnOfLoss(deps, claim, error, 'the event could not be parked');
    await retryWrite(deps, invocation, () => deps.inbox.release(claim, deps.clock.now(), error, counts));
    return { kind: 'failed', attempt: claim.attempts, error };
  }
  const answer = await retryWrite(deps, invocation, () => deps.inbox.park(claim, deps.clock.now(), error, counts));
  switch (answer) {
    case 'written':
      return { kind: 'parked', reason, attempt: claim.attempts, error };
    case 'committed':
      return { kind: 'processed', attempt: claim.attempts };
    case 'claim-lost':
      return { kind: 'claim-lost' };
    default:
      return assertNever(answer);
  }
}

/** It is not the event that is to blame: the attempt does not count, or an outage would park it. */
export async function withdraw(deps: ReleaseDeps, claim: Claim, invocation: Invocation, error: Error): Promise<void> {
  const release = () => deps.inbox.release(claim, deps.clock.now(), summarise(error), uncounted(claim));
  try {
    await retryWrite(deps, invocation, release);
  } catch (lost) {
    if (!isOncehookError(lost)) throw lost;
    deps.telemetry.warn('the claim could not be given back', {
      source: claim.event.source,
      eventId: claim.event.eventId,
      reason: lost.code,
    });
  }
}

/** Why an event is parked whose attempts were all used up before this one. */
export function usedUp(claim: Claim): readonly [ParkReason, FailureSummary] {
  const made = claim.attempts - 1;
  const crashed = made - claim.failures;
  return crashed > 0
    ? [
        'crashes',
        {
          name: 'Crashed',
          message: `${crashed} of ${made} attempts ended without an error: the function crashed or timed out, or its claim request got no response`,
        },
      ]
    : ['max-attempts', claim.lastError ?? { name: 'AttemptsUsedUp', message: `all ${made} attempts failed` }];
}

/** What an attempt counts as when it is not to blame: nothing, as if it had not been begun. */
const uncounted = (claim: Claim): AttemptCounts => ({ attempts: claim.attempts - 1, failures: claim.failures });

const countedAsFailure = (claim: Claim): AttemptCounts => ({ attempts: claim.attempts, failures: claim.failures + 1 });

/** Why this failure was the last one; `undefined` when the event may be tried again. */
function parkReason(deps: ReleaseDeps, claim: Claim, context: EventContext, failure: Failure): ParkReason | undefined {
  switch (failure.kind) {
    case 'permanent':
      return 'permanent';
    case 'failed':
      return claim.attempts >= deps.maxAttempts ? 'max-attempts' : undefined;
    case 'unanswered':
      // An event that was applied is nothing for the dead-letter queue. If it was not, the next claim parks it.
      return undefined;
    case 'retry-later': {
      const now = deps.clock.now();
      const waited = between(context.postponedSince ?? now, plus(now, seconds(failure.seconds)));
      return waited > LONGEST_POSTPONEMENT ? 'retry-later-too-long' : undefined;
    }
    default:
      return assertNever(failure);
  }
}

/** Whether the events queue has a copy now; without one the answer must ask the sender. */
async function queue(deps: ReleaseDeps, claim: Claim, context: EventContext, failure: Failure): Promise<boolean> {
  if (context.queue === undefined) return false;
  try {
    if (failure.kind === 'retry-later') {
      const now = deps.clock.now();
      const wait = seconds(failure.seconds);
      await context.queue(wait, { notBefore: plus(now, wait), postponedSince: context.postponedSince ?? now });
    } else {
      await context.queue(retryWait(claim.attempts, seconds(deps.retryAfterSeconds), deps.chance.random()));
    }
    return true;
  } catch (error) {
    if (!isOncehookError(error)) throw error;
    warnOfLoss(deps, claim, summarise(error), 'the event could not be queued after a failed attempt');
    return false;
  }
}

const because = (failure: Failure): 'failed' | 'retry-later' =>
  failure.kind === 'retry-later' ? 'retry-later' : 'failed';

const warnOfLoss = (deps: ReleaseDeps, claim: Claim, error: FailureSummary, message: string): void =>
  deps.telemetry.warn(message, {
    source: claim.event.source,
    eventId: claim.event.eventId,
    error: error.message,
    errorName: error.name,
  });
