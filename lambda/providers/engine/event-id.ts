/** Reads the ID that a provider gives an event. `docs/reference/providers.md` explains each preset's choice. */

import { valueAt } from '../../core/unknown-value.ts';
import type { IdLocation, Location, ProviderPreset } from './preset.ts';
import { textAt } from './read-location.ts';

type Headers = Readonly<Record<string, string>>;

type Read = (location: Location) => string | undefined;

/** The event's ID as its provider gives it, or `undefined`. */
export const idAt = (preset: Pick<ProviderPreset, 'id'>, headers: Headers, body: unknown): string | undefined =>
  firstId(
    preset.id,
    body,
    (at) => givenAt(at, headers, body),
    (at) => partAt(at, headers, body),
  );

/**
 * Reads the event ID as version 1 of the ID rules did: placeholders such as `undefined` counted as values, and booleans
 * did not.
 */
export function literalIdAt(preset: Pick<ProviderPreset, 'id'>, headers: Headers, body: unknown): string | undefined {
  const read: Read = (at) => textAt(at, headers, body);
  return firstId(preset.id, body, read, read);
}

function firstId(locations: readonly IdLocation[], body: unknown, read: Read, readPart: Read): string | undefined {
  for (const location of locations) {
    const id = isJoined(location) ? joinId(location.map(readPart)) : singleAt(location, body, read);
    if (id !== undefined) return id;
  }
  return undefined;
}

/** Returns the name of an ID or type header that was sent twice. API Gateway joins repeated headers with a comma. */
export function repeatedHeader(
  { id, type, commasInHeaders }: Pick<ProviderPreset, 'id' | 'type' | 'commasInHeaders'>,
  headers: Headers,
): string | undefined {
  if (commasInHeaders === true) return undefined;
  for (const one of [...id, ...type]) {
    for (const location of isJoined(one) ? one : [one]) {
      if ('header' in location && headers[location.header]?.includes(',')) return location.header;
    }
  }
  return undefined;
}

type SingleLocation = Exclude<IdLocation, readonly Location[]>;

/** Whether the ID is made of several joined values. */
export const isJoined = (location: IdLocation): location is readonly Location[] => Array.isArray(location);

function singleAt(location: SingleLocation, body: unknown, read: Read): string | undefined {
  if ('derive' in location) return location.derive(body);
  if ('where' in location) {
    const { json, begins } = location.where;
    if (read({ json })?.startsWith(begins) !== true) return undefined;
  }
  return read(location);
}

/** The separator between the parts of an ID. */
const SEPARATOR = '|';

/**
 * Returns the prefix of all joined IDs that start with these parts. It is needed because a provider's dashboard may
 * display only the first part.
 */
export const idPrefixOf = (parts: string): string => parts + SEPARATOR;

/**
 * Whether a joined ID contains `part` as one or more whole parts. A provider's dashboard shows only one part, which is
 * not always the first.
 */
export const hasIdPart = (id: string, part: string): boolean =>
  [part, joinId([part])].some((each) => `${SEPARATOR}${id}${SEPARATOR}`.includes(`${SEPARATOR}${each}${SEPARATOR}`));

/**
 * Joins the parts of an ID. The separator is escaped within parts, so that different parts never produce the same ID.
 */
function joinId(parts: readonly (string | undefined)[]): string | undefined {
  if (parts.includes(undefined)) return undefined;
  return parts.map((part = '') => part.replaceAll('%', '%25').replaceAll(SEPARATOR, '%7C')).join(SEPARATOR);
}

/** Reads one part of a joined ID. A boolean is allowed here, although it cannot identify an event by itself. */
function partAt(location: Location, headers: Headers, body: unknown): string | undefined {
  const value = 'json' in location ? valueAt(body, location.json) : undefined;
  return typeof value === 'boolean' ? String(value) : givenAt(location, headers, body);
}

/**
 * Placeholders that programs write for a missing value. Used as an ID, one would make all of a sender's events
 * duplicates.
 */
const PLACEHOLDERS: readonly string[] = ['undefined', 'null', 'NaN', '[object Object]', 'None'];

/** Whether a part of the ID is such a placeholder. */
export const hasPlaceholder = (id: string): boolean =>
  id.split(SEPARATOR).some((part) => PLACEHOLDERS.includes(part.trim()));

/** An ID of several body fields, used only for the bodies that pass `test`. */
export const joinedIf = (test: (body: unknown) => boolean, parts: readonly Location[]): IdLocation => ({
  derive: (body) => (test(body) ? idAt({ id: [parts] }, {}, body) : undefined),
});

function givenAt(location: Location, headers: Headers, body: unknown): string | undefined {
  const text = textAt(location, headers, body);
  return text === undefined || PLACEHOLDERS.includes(text.trim()) ? undefined : text;
}
