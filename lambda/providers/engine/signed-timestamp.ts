import type { EpochMs } from '../../core/time.ts';
import type { RejectionReason, SignedTimestamp } from './scheme.ts';

/** 15 digits are exact in a double; today's milliseconds have 13. */
const MAX_TIMESTAMP_DIGITS = 15;

/**
 * Parses a timestamp strictly: either ASCII digits with no sign, space, fraction or exponent, or a complete ISO 8601
 * date and time with its zone. `parseInt` would accept `1614265330abc` and return a number that was never signed.
 *
 * Do not accept both seconds and milliseconds for every preset. Mailgun signs its timestamp and token without a
 * separator, so moving digits between them would create new event IDs.
 *
 * @returns The value in the timestamp's own unit (milliseconds for ISO 8601), or `undefined` if it is invalid.
 */
export function parseTimestamp(unit: SignedTimestamp['unit'], text: string): number | undefined {
  if (unit === 'iso8601') return ISO_TIME.test(text) && !Number.isNaN(Date.parse(text)) ? Date.parse(text) : undefined;
  return text.length <= MAX_TIMESTAMP_DIGITS && /^[0-9]+$/.test(text) ? Number(text) : undefined;
}

/** Both ends have a fixed form, so no character can be moved between the timestamp and an adjacent signed part. */
const ISO_TIME = /^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}(\.[0-9]{1,9})?(Z|[+-][0-9]{2}:[0-9]{2})$/;

/**
 * Compares a verified timestamp with the clock. Both limits are inclusive. A timestamp in seconds is compared with the
 * current whole second, as senders count it.
 *
 * @param value The timestamp, in its own unit.
 * @param toleranceSeconds Overrides the scheme's limits. 0 means no tolerance.
 * @returns The reason why the timestamp is stale, or `undefined` if it is fresh.
 */
export function findStaleness(
  timestamp: Pick<SignedTimestamp, 'unit' | 'toleranceSeconds'>,
  value: number,
  nowMs: EpochMs,
  toleranceSeconds: number | undefined,
): Extract<RejectionReason, 'timestamp_too_old' | 'timestamp_too_new'> | undefined {
  const perSecond = timestamp.unit === 's' ? 1 : 1000;
  const now = timestamp.unit === 's' ? Math.floor(nowMs / 1000) : nowMs;
  const age = now - value;
  const limit = toleranceSeconds ?? timestamp.toleranceSeconds ?? Infinity;
  const past = (typeof limit === 'number' ? limit : limit.past) * perSecond;
  const future = (typeof limit === 'number' ? limit : limit.future) * perSecond;
  // The comparisons are negated, so that a limit or clock that is `NaN` rejects the request.
  if (!(age <= past)) return 'timestamp_too_old';
  if (!(-age <= future)) return 'timestamp_too_new';
  return undefined;
}
