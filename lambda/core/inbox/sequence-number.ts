/** Sequences as exact decimal text. A timestamp is epoch milliseconds, so it compares correctly with `Date.parse` values. */

/** Decimal places of a millisecond. With the 15 digits of the year 9999, they fill a 38-digit DynamoDB number. */
const SCALE = 23;
const UNIT = 10n ** BigInt(SCALE);

/** @see https://www.rfc-editor.org/rfc/rfc3339#section-5.6 */
const TIMESTAMP =
  /^(\d{4}-\d\d-\d\d)[T ]((?:[01]\d|2[0-3]):[0-5]\d):([0-5]\d|60)(?:\.(\d{1,26}))?(Z|[+-](?:[01]\d|2[0-3]):[0-5]\d)$/;

/** Converts an RFC 3339 timestamp without rounding. Returns `undefined` for any other text. */
export function timestampToSequence(text: string): string | undefined {
  const [, date, minute, second, fraction = '', offset] = TIMESTAMP.exec(text.toUpperCase()) ?? [];
  // Date accepts February 30. Its toJSON returns null for a date that it rejects.
  if (date === undefined || new Date(date).toJSON()?.startsWith(date) !== true) return undefined;
  const wholeMs = Date.parse(`${date}T${minute}:00${offset}`) + Number(second) * 1000;
  const scaled = BigInt(wholeMs) * UNIT + BigInt(fraction.padEnd(SCALE + 3, '0'));
  const size = scaled < 0n ? -scaled : scaled;
  const decimals = `.${String(size % UNIT).padStart(SCALE, '0')}`.replace(/\.?0*$/, '');
  return `${scaled < 0n ? '-' : ''}${size / UNIT}${decimals}`;
}

/** Returns -1, 0 or 1 as `a` is lower than, equal to or higher than `b`. */
export const compareSequences = (a: string, b: string): number => Math.sign(Number(scale(a) - scale(b)));

/** From 2001 to 2286, a time has 10 digits in seconds, and 13 in milliseconds. */
export const isInSeconds = (sequence: string): boolean => /^\d{10}$/.test(sequence);
export const isInMilliseconds = (sequence: string): boolean => /^\d{13}\b/.test(sequence);

/** Whether the sequence looks like a time without a fraction of a second, in either unit. */
export const isWholeSeconds = (sequence: string): boolean => /^\d{10}(000)?$/.test(sequence);

/** Whether a time in milliseconds lies after the start of a time in seconds, but within it. Either may then be newer. */
export const isWithinSecond = (milliseconds: string, seconds: string): boolean =>
  isInSeconds(seconds) &&
  isInMilliseconds(milliseconds) &&
  milliseconds.startsWith(seconds) &&
  !isWholeSeconds(milliseconds);

function scale(sequence: string): bigint {
  const [whole, decimals = ''] = sequence.split('.');
  return BigInt(`${whole}${decimals.padEnd(SCALE, '0')}`);
}
