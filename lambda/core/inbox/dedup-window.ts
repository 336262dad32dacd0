import type { InboundEvent } from '../event.ts';
import {
  type DurationMs,
  days,
  type EpochMs,
  type EpochSeconds,
  epochMs,
  hours,
  plus,
  toEpochSeconds,
} from '../time.ts';
import { isBodyEventId } from './inbox-key.ts';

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
 * Whether the event's finished row never expires, because nothing else would show that a late resend is old. An event that is
 * identified by its body keeps the window, because an equal body next month is a new event.
 */
export const keepsRow = ({ isUndated, eventId }: InboundEvent): boolean =>
  isUndated === true && !isBodyEventId(eventId);

/** A dedup window, and when it was first and last in force. See `adapters/dynamodb/window-record.ts`. */
export interface PastWindow {
  readonly window: DurationMs;
  readonly from: EpochMs;
  readonly until: EpochMs;
}

export type ReadWindows = () => Promise<readonly PastWindow[]>;

type EventTimes = Pick<InboundEvent, 'receivedAt' | 'occurredAt'>;

/** Milliseconds since 2001 reach this value, in the year 33658, if a preset reads them as seconds. */
const MISREAD_FROM_MS = 1e15;

/** When the event happened according to its provider, even if its preset read milliseconds as seconds. */
export const eventTimeOf = ({ occurredAt }: Pick<InboundEvent, 'occurredAt'>): EpochMs | undefined =>
  occurredAt === undefined || occurredAt < MISREAD_FROM_MS ? occurredAt : epochMs(Math.floor(occurredAt / 1000));

/** An event's age counts from the provider's timestamp or from its receipt, whichever is earlier. */
export const bornAtMs = (event: EventTimes): number =>
  Math.min(event.receivedAt, eventTimeOf(event) ?? event.receivedAt);

/** Whether the event is older than this one window. To judge a missing row, use {@link mayBeForgotten}. */
export const isBeyondWindow = (event: EventTimes, now: EpochMs, window: DedupWindow): boolean =>
  window !== 'forever' && now - bornAtMs(event) >= window - AGE_MARGIN;

/**
 * Whether the event's row may have expired, under the current window or an earlier one. A missing row then does not
 * prove that the event is new.
 *
 * @param readWindows Not called for an event that is within one day, the shortest possible window.
 */
export async function mayBeForgotten(
  event: EventTimes,
  now: EpochMs,
  current: DedupWindow,
  readWindows: ReadWindows,
): Promise<boolean> {
  if (isBeyondWindow(event, now, current)) return true;
  if (!isBeyondWindow(event, now, days(1))) return false;
  const born = bornAtMs(event);
  // The event existed while the window was in force, and the earliest row that it could have had then has expired.
  return (await readWindows()).some(
    ({ window, from, until }) => born <= until + AGE_MARGIN && now - Math.max(born, from) >= window - AGE_MARGIN,
  );
}

/** The error of an event that is parked as `expired` although it is within the current window. */
export const EARLIER_WINDOW = {
  name: 'EarlierWindow',
  message: 'the dedup window used to be shorter, so the inbox cannot tell whether this event was applied',
} as const;
