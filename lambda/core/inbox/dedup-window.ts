import type { InboundEvent } from '../event.ts';
import { type DurationMs, days, type EpochMs, type EpochSeconds, hours, plus, toEpochSeconds } from '../time.ts';

/** How long a finished event is deduplicated. */
export type DedupWindow = DurationMs | 'forever';

/** Converts a number of days to a dedup window. */
export const dedupWindow = (windowDays: number | 'forever'): DedupWindow =>
  windowDays === 'forever' ? windowDays : days(windowDays);

/**
 * A safety margin subtracted from the window, so that a row cannot expire between an event's age check and its claim.
 */
export const AGE_MARGIN = hours(1);

/** The TTL of a row that is written at `at`, or `undefined` if rows never expire. */
export const expiryOf = (at: EpochMs, window: DedupWindow): EpochSeconds | undefined =>
  window === 'forever' ? undefined : toEpochSeconds(plus(at, window));

/**
 * Whether the event is so old that its row may have expired. A missing row then does not prove that the event is new.
 *
 * @param event Its age counts from the provider's timestamp or from its receipt, whichever is earlier.
 */
export function mayBeForgotten(
  event: Pick<InboundEvent, 'receivedAt' | 'occurredAt'>,
  now: EpochMs,
  window: DedupWindow,
): boolean {
  if (window === 'forever') return false;
  const born = Math.min(event.receivedAt, event.occurredAt ?? event.receivedAt);
  return now - born >= window - AGE_MARGIN;
}
