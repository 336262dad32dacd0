/**
 * Units of time as types, so that milliseconds cannot be compared with seconds.
 */

/** Milliseconds since the Unix epoch. Clocks return this type, and all core logic compares it. */
export type EpochMs = number & { readonly __unit: 'epoch-ms' };

/** Whole seconds since the Unix epoch. Only DynamoDB TTL and signed timestamps use it. */
export type EpochSeconds = number & { readonly __unit: 'epoch-s' };

/** A length of time in milliseconds. */
export type DurationMs = number & { readonly __unit: 'duration-ms' };

export const epochMs = (value: number): EpochMs => value as EpochMs;
export const milliseconds = (value: number): DurationMs => value as DurationMs;
export const seconds = (value: number): DurationMs => (value * 1000) as DurationMs;
export const hours = (value: number): DurationMs => seconds(value * 3600);
export const days = (value: number): DurationMs => hours(value * 24);

/** Rounds up, so that a TTL never fires early. */
export const toEpochSeconds = (at: EpochMs): EpochSeconds => Math.ceil(at / 1000) as EpochSeconds;

/** Adds `by` milliseconds to `at`. `by` may be negative. */
export const plus = (at: EpochMs, by: number): EpochMs => (at + by) as EpochMs;

/** The time from `from` to `to`, which is negative if `to` is earlier. */
export const between = (from: EpochMs, to: EpochMs): DurationMs => (to - from) as DurationMs;

/** Formats a time as ISO 8601 in UTC, with milliseconds. */
export const toIso = (at: EpochMs): string => new Date(at).toISOString();
