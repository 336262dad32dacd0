/**
 * Decides when an unfinished event is tried again, for every caller. `retry-limit.ts` decides whether it is.
 *
 * The delay has up to three parts: the wait that the cause needs, the pacing of a message that waits in place, and the
 * end of the `retryFor` period, at which the last attempt runs.
 */
import { MAX_RECEIVES } from '../contract.ts';
import { assertNever } from '../core/assert-never.ts';
import { laterSeconds, retryWait } from '../core/backoff.ts';
import type { EventOutcome } from '../core/outcome.ts';
import type { Chance, Clock } from '../core/ports.ts';
import { delayWithin, paceReceives, postponementLimit } from '../core/retry-period.ts';
import { between, type DurationMs, hours, milliseconds, seconds } from '../core/time.ts';
import type { Caller, EventContext } from './event-context.ts';
import type { Failure } from './verdict.ts';

export interface RetryDelayDeps {
  readonly clock: Pick<Clock, 'now'>;
  readonly chance: Pick<Chance, 'random'>;
  /** The longest wait after the first failed attempt. */
  readonly retryAfterSeconds: number;
}

/** Why the event is unfinished. */
export type RetryCause =
  | Extract<EventOutcome, { kind: 'failed' | 'retry-later' | 'in-progress' | 'store-down' }>
  | { readonly kind: 'claim-lost' | 'too-little-time' }
  /** A worker could not send the message of an uncounted wait, so its own message waits instead. */
  | { readonly kind: 'not-postponed'; readonly retryAfterSeconds: number };

/** The delay before the event's next attempt. */
export function retryDelay(
  deps: RetryDelayDeps,
  { caller, rule }: Pick<EventContext, 'caller' | 'rule'>,
  cause: RetryCause,
): DurationMs {
  if (cause.kind === 'failed' && cause.delay !== undefined) return cause.delay;
  const delay = paced(waitFor(deps, caller, cause), caller, cause, rule?.retryFor);
  return cause.kind === 'failed' ? delayWithin(delay, deps.clock.now(), cause.retryUntil) : delay;
}

/** Long enough for the attempt that took the row to finish. */
const SOON = seconds(5);

/** Added to a consumer's waits for a lease, because the clocks of SQS and of the functions differ a little. */
const AFTER_LEASE = seconds(5);

/** While DynamoDB is unavailable, a consumer's delay reaches its maximum at the fourth receive. */
const OUTAGE_FACTOR = 12;
const LONGEST_OUTAGE_WAIT = hours(1);

function waitFor(deps: RetryDelayDeps, caller: Caller, cause: RetryCause): DurationMs {
  const backOff = (attempt: number): DurationMs =>
    retryWait(attempt, seconds(deps.retryAfterSeconds), deps.chance.random());
  const receives = 'receives' in caller ? caller.receives : undefined;
  // A consumer has few receives, so it outwaits any lease that began at about the same time as its own.
  const lease = caller.kind === 'consumer' ? Math.max(0, between(deps.clock.now(), caller.leaseUntil)) : undefined;
  switch (cause.kind) {
    case 'failed': {
      const attempt = cause.attempt > 0 ? cause.attempt : receives;
      if (attempt === undefined) return SOON;
      return milliseconds(Math.max(backOff(attempt), withJitter(cause.retryAfter ?? milliseconds(0), deps.chance)));
    }
    case 'retry-later':
    case 'not-postponed':
      return seconds(cause.retryAfterSeconds);
    case 'in-progress':
      return milliseconds(seconds(cause.retryAfterSeconds) + (lease === undefined ? 0 : AFTER_LEASE));
    case 'claim-lost':
      return lease === undefined ? SOON : milliseconds(lease + AFTER_LEASE);
    case 'too-little-time':
      return SOON;
    case 'store-down': {
      const tries = receives ?? 1;
      if (lease === undefined) return milliseconds(SOON + backOff(tries));
      return milliseconds(lease + Math.min(LONGEST_OUTAGE_WAIT, SOON * OUTAGE_FACTOR ** (tries - 1)));
    }
    default:
      return assertNever(cause);
  }
}

/** The jitter after `Retry-After` is up to a quarter of the wait, within these limits. */
const MIN_SPREAD = seconds(10);
const MAX_SPREAD = seconds(300);

/** Spreads the events that a route told to return at the same time. */
function withJitter(retryAfter: DurationMs, chance: RetryDelayDeps['chance']): number {
  if (retryAfter === 0) return 0;
  const spread = Math.min(MAX_SPREAD, Math.max(MIN_SPREAD, retryAfter / 4));
  // Uniform, and zero for the fixed 0.5 of `testReceiver`, so that users' tests see exactly the requested wait.
  return retryAfter + Math.floor(spread * Math.abs(2 * chance.random() - 1));
}

/** Lengthens the delay of a message that waits in place, so that its receives last until the event's time limits. */
function paced(delay: DurationMs, caller: Caller, cause: RetryCause, retryFor: DurationMs | undefined): DurationMs {
  if (caller.kind === 'consumer') {
    // The retry period can start at the end of the uncounted waits.
    const period = milliseconds(postponementLimit(retryFor) + (retryFor ?? 0));
    return paceReceives(delay, caller.receives, MAX_RECEIVES.consumer, period);
  }
  // A worker sends a new message for an uncounted wait.
  if (caller.kind !== 'worker' || cause.kind === 'retry-later' || retryFor === undefined) return delay;
  return paceReceives(delay, caller.receives, MAX_RECEIVES.events, retryFor);
}

/** The waits for an unavailable store grow with the outage. The cap keeps the alarm firing. */
const MIN_UNAVAILABLE_SECONDS = 5;
const MAX_UNAVAILABLE_SECONDS = 300;

/**
 * The whole seconds that an uncounted wait asks for, which become its outcome's `retryAfterSeconds`. They grow with the
 * time that the event has already waited.
 */
export function uncountedSeconds(
  { clock, chance }: Omit<RetryDelayDeps, 'retryAfterSeconds'>,
  { postponedSince }: Pick<EventContext, 'postponedSince'>,
  cause: Extract<Failure, { kind: 'retry-later' }> | { readonly kind: 'unavailable' },
): number {
  const waited = postponedSince === undefined ? milliseconds(0) : between(postponedSince, clock.now());
  if (cause.kind === 'retry-later')
    return cause.hasBackoff === true ? cause.seconds : laterSeconds(cause.seconds, waited);
  const limit = Math.min(MAX_UNAVAILABLE_SECONDS, Math.max(MIN_UNAVAILABLE_SECONDS, waited / 2000));
  return Math.ceil(limit * (1 - chance.random() / 4));
}
