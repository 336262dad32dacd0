/**
 * Marks the failures that should wake someone: those of work that first failed half an hour ago. The alarms cannot tell
 * that from a count of failures, because backoff leaves gaps, and a busy receiver always has some that heal.
 */
import type { EventOutcome } from '../core/outcome.ts';
import { type EpochMs, seconds } from '../core/time.ts';

const LASTING = seconds(1800);

/** Shorter than the five minutes after which a waiting message returns. */
const CONFIRMED_AFTER = seconds(240);

/** It changes the outcome in place, because a copy would lose the error that `onOutcome` receives. */
export const markIfLasting = (outcome: EventOutcome, since: EpochMs | undefined, now: EpochMs): EventOutcome =>
  since !== undefined && now - since >= LASTING ? Object.assign(outcome, { isLasting: true }) : outcome;

/** Whether the failure happened outside an attempt, so that the inbox row does not say when such failures began. */
export const isUnrecordedFailure = (outcome: EventOutcome): boolean =>
  outcome.kind === 'store-down' || (outcome.kind === 'failed' && outcome.attempt === 0);

/**
 * Marks a consumer's unrecorded failures. A message may have waited for hours without failing, as under a pause, so its
 * age counts only after this instance has had nothing but such failures for some minutes.
 */
export function createOutageMarker(): typeof markIfLasting {
  let downSince: EpochMs | undefined;
  return (outcome, firstReceivedAt, now) => {
    downSince = isUnrecordedFailure(outcome) ? (downSince ?? now) : undefined;
    return now - (downSince ?? now) >= CONFIRMED_AFTER ? markIfLasting(outcome, firstReceivedAt, now) : outcome;
  };
}
