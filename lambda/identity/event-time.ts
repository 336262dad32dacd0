import { assertNever } from '../core/assert-never.ts';
import { type EpochMs, epochMs } from '../core/time.ts';
import { valueAt } from '../core/unknown-value.ts';
import { otherTimesOf } from '../providers/engine/other-times.ts';
import type { EventTime, Location } from '../providers/engine/preset.ts';
import { firstTextAt, isSeveral, textAt } from '../providers/engine/read-location.ts';

/**
 * Returns the provider's timestamp for the event. A value that is not a valid time after 1970 is treated as absent, so
 * that a bad timestamp never causes a genuine event to be lost. The event's age then counts from its first receipt.
 */
export function eventTimeAt(
  time: EventTime,
  headers: Readonly<Record<string, string>>,
  body: unknown,
): EpochMs | undefined {
  const times = [time, ...otherTimesOf(time, body)].flatMap((each) => timeAt(each, headers, body) ?? []);
  return times.length === 0 ? undefined : epochMs(Math.max(...times));
}

function timeAt(time: EventTime, headers: Readonly<Record<string, string>>, body: unknown): EpochMs | undefined {
  const locations = isSeveral(time.from) ? time.from : [time.from];
  const text = firstTextAt(locations, headers, body) ?? fractionAt(locations, body) ?? fallbackAt(time, body);
  if (text === undefined) return undefined;
  const at = Math.floor(toMilliseconds(text, time.unit));
  // `getTime()` is NaN for a number outside the range of dates, so the comparison rejects that too.
  return new Date(at).getTime() > 0 ? epochMs(at) : undefined;
}

/**
 * Parses a timestamp. `unit` applies to numbers, but either a date or a number is accepted for any unit. Otherwise a
 * provider that changes its format, as Stripe did, would silently disable the check for old events.
 *
 * Milliseconds under the unit `s` are not corrected here, because an `order` rule may have stored the larger value as its
 * sequence. `eventTimeOf` corrects them for the check of the event's age.
 */
function toMilliseconds(text: string, unit: EventTime['unit']): number {
  if (BEGINS_WITH_DATE.test(text)) return Date.parse(HAS_NO_ZONE.test(text) ? `${text}Z` : text);
  switch (unit) {
    case 's':
      return Number(text) * 1000;
    case 'ms':
      return IS_SECONDS.test(text) ? Number(text) * 1000 : Number(text);
    case 'iso8601':
      if (IS_SECONDS.test(text)) return Number(text) * 1000;
      return IS_MILLISECONDS.test(text) ? Number(text) : Number.NaN;
    default:
      return assertNever(unit);
  }
}

/** Between 2001 and 2286, epoch seconds have 10 digits and epoch milliseconds have 13. */
const IS_SECONDS = /^\d{10}(\.\d+)?$/;
const IS_MILLISECONDS = /^\d{13}$/;

/** Reads a fractional number. `firstTextAt` skips those, because they are not valid IDs or types. */
function fractionAt(locations: readonly Location[], body: unknown): string | undefined {
  const numbers = locations.map((location) => ('json' in location ? valueAt(body, location.json) : undefined));
  return numbers.find((value) => typeof value === 'number')?.toString();
}

function fallbackAt({ fallback }: EventTime, body: unknown): string | undefined {
  if (fallback === undefined || textAt({ json: fallback.ifPresent }, {}, body) === undefined) return undefined;
  return textAt(fallback, {}, body);
}

/** A timestamp without a time zone is treated as UTC. `Date.parse` would use the local zone. */
const HAS_NO_ZONE = /T[\d:.]+$/;

/**
 * `Date.parse` accepts many strings that are not ISO 8601. It reads `0` as the year 2000, and `0001-01-01 00:00:00`,
 * which is an unset date in Go and .NET, as 2001.
 */
const BEGINS_WITH_DATE = /^[1-9]\d{3}-\d{2}-\d{2}/;
