/** Parses filter values for every command and the console. Each parser throws an `InvalidArgumentError` with the remedy. */
import { InvalidArgumentError } from 'commander';
import { type EpochMs, epochMs } from '../../lambda/core/time.ts';
import { UserError } from '../../lambda/core/user-error.ts';
import { isWildcard } from '../../lambda/core/wildcard.ts';
import { trimPasted } from '../base/pasted-text.ts';

/** Free text, such as a tag. It is kept as typed, because quotes and spaces may belong to it. */
export function parseText(text: string): string {
  if (trimPasted(text) === '') throw new InvalidArgumentError('It must not be blank.');
  return text;
}

/** Whether the text looks like several values. */
export const isList = (text: string): boolean => /[,;\t\r\n]/.test(trimPasted(text));

/** The error for a type that looks like a list and matches nothing. */
export const listOfTypes = (): UserError => new UserError('Nothing has this type. Use one value, not a list.');

/** One name, such as a source or a status, without pasted quotes and whitespace. */
export function parseName(text: string): string {
  const name = trimPasted(parseText(text));
  if (isList(name)) throw new InvalidArgumentError('Use one value, not a list.');
  return name;
}

/** An event type or a wildcard. Quotes and commas are kept, because they may belong to it. */
export function parseType(text: string): string {
  const type = parseText(text).trim();
  if (type.includes('*') && !isWildcard(trimPasted(type)))
    throw new InvalidArgumentError("Use a wildcard such as 'invoice.*'.");
  return type;
}

const DATE_TIME =
  /^(\d{4}-\d\d-\d\d)(?:[T ](\d\d:\d\d)(?::(\d\d)(?:\.(\d{1,3})\d*)?)?(?: ?(?:Z|UTC|GMT|([+-]\d\d)(?::?(\d\d))?))?)?$/i;

/**
 * Parses a time into the first and last millisecond of the smallest unit typed: `06:30` covers that whole minute. The
 * default time zone is UTC.
 */
export function parseTime(given: string): { readonly first: EpochMs; readonly last: EpochMs } {
  const text = trimPasted(given);
  // Unix seconds or milliseconds, from 2001 to 2032. Other numbers may be dates without separators.
  if (/^1\d{9}(\d{3})?$/.test(text))
    return { first: epochMs(Number(text.padEnd(13, '0'))), last: epochMs(Number(text.padEnd(13, '9'))) };

  const [, date, minute, second, fraction = '', zoneHours = '+00', zoneMinutes = '00'] = DATE_TIME.exec(text) ?? [];
  const first = Date.parse(
    `${date}T${minute ?? '00:00'}:${second ?? '00'}.${fraction.padEnd(3, '0')}${zoneHours}:${zoneMinutes}`,
  );
  // Date.parse reads 30 February as a day in March.
  if (date === undefined || !(first >= 0) || !new Date(date).toISOString().startsWith(date)) {
    throw new InvalidArgumentError(
      'Use an ISO 8601 date or time, such as 2026-12-01 or 2026-12-01T14:30, or Unix seconds.',
    );
  }
  const unitMs = minute === undefined ? 86_400_000 : second === undefined ? 60_000 : 10 ** (3 - fraction.length);
  return { first: epochMs(first), last: epochMs(first + unitMs - 1) };
}

export const parseStart = (text: string): EpochMs => parseTime(text).first;
export const parseEnd = (text: string): EpochMs => parseTime(text).last;
