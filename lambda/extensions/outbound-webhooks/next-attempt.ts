import { fullJitter } from '../../core/backoff.ts';
import { type DurationMs, type EpochMs, hours, milliseconds, seconds } from '../../core/time.ts';

/** The upper limit of the first delay. It is long enough for a target to restart. */
const FIRST_WAIT = seconds(10);

const MAX_WAIT = hours(1);

/** The longest `Retry-After` that is honored, because SQS cannot hide a message for longer. */
const MAX_RETRY_AFTER = hours(12);

/**
 * The number of attempts for which a `Retry-After` above {@link MAX_WAIT} is honored. Without this limit, a target
 * could delay a message until SQS deleted it after 14 days.
 */
const LONG_DELAY_ATTEMPTS = 6;

/**
 * Returns the delay after a failed attempt: exponential backoff with full jitter, capped at an hour, but not less than
 * the target's `Retry-After`.
 *
 * @param attempt Counts from 1.
 * @param asked The delay from `Retry-After`.
 * @param random From 0 to below 1.
 */
export function waitBeforeNext(attempt: number, asked: DurationMs | undefined, random: number): DurationMs {
  const backOff = fullJitter(attempt - 1, FIRST_WAIT, MAX_WAIT, random);
  if (asked === undefined) return backOff;
  const honored = Math.min(asked, attempt <= LONG_DELAY_ATTEMPTS ? MAX_RETRY_AFTER : MAX_WAIT);
  return milliseconds(Math.max(backOff, honored));
}

/**
 * Parses a `Retry-After` header, given in seconds or as a date. Returns `undefined` if it is missing or invalid.
 *
 * @see https://www.rfc-editor.org/rfc/rfc9110#section-10.2.3
 */
export function readRetryAfter(value: string | undefined, now: EpochMs): DurationMs | undefined {
  if (value === undefined) return undefined;
  if (/^\d{1,9}$/.test(value)) return seconds(Number(value));
  // HTTP allows senders only this one of its three date formats. Date.parse alone accepts many texts that are not
  // dates.
  const at = /^[A-Z][a-z]{2}, \d{2} [A-Z][a-z]{2} \d{4} \d{2}:\d{2}:\d{2} GMT$/.test(value)
    ? Date.parse(value)
    : Number.NaN;
  return Number.isNaN(at) ? undefined : milliseconds(Math.max(0, at - now));
}
