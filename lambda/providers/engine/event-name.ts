/**
 * The name that a provider gives an event. Two different things that happened never share one, and one thing keeps its name
 * over every retry; `docs/reference/providers.md` says for each preset why that holds.
 */
import type { IdLocation, Location, ProviderPreset } from './preset.ts';
import { textAt, valueAt } from './read-location.ts';

type Headers = Readonly<Record<string, string>>;

/** The event's id as its provider gives it, `undefined` when it gives none. */
export function idAt(preset: Pick<ProviderPreset, 'id'>, headers: Headers, body: unknown): string | undefined {
  for (const location of preset.id) {
    const id = isJoined(location) ? joinedAt(location, headers, body) : singleAt(location, headers, body);
    if (id !== undefined) return id;
  }
  return undefined;
}

/** The header with the id or the type that came twice: API Gateway joins the values of a repeated one with a comma. */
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

/** Whether several values name an event together. */
export const isJoined = (location: IdLocation): location is readonly Location[] => Array.isArray(location);

function singleAt(location: SingleLocation, headers: Headers, body: unknown): string | undefined {
  if ('where' in location) {
    const { json, begins } = location.where;
    if (textAt({ json }, headers, body)?.startsWith(begins) !== true) return undefined;
  }
  return givenAt(location, headers, body);
}

/** What joins the parts of an id. */
const JOINT = '|';

/** What an id begins with that has these parts and more: a provider shows the first one alone. */
export const withNextPart = (parts: string): string => parts + JOINT;

/** The joint is escaped where a part contains it, so that no two lists of parts give one id. */
function joinedAt(locations: readonly Location[], headers: Headers, body: unknown): string | undefined {
  const parts = locations.map((location) => partAt(location, headers, body));
  if (parts.includes(undefined)) return undefined;
  return parts.map((part = '') => part.replaceAll('%', '%25').replaceAll(JOINT, '%7C')).join(JOINT);
}

/** Yes or no tells two states apart beside other values; alone it names nothing. */
function partAt(location: Location, headers: Headers, body: unknown): string | undefined {
  const value = 'json' in location ? valueAt(body, location.json) : undefined;
  return typeof value === 'boolean' ? String(value) : givenAt(location, headers, body);
}

/** What a program writes where it had no value. As an id it would make all that its sender sends one event. */
const NO_VALUE: readonly string[] = ['undefined', 'null', 'NaN', '[object Object]', 'None'];

function givenAt(location: Location, headers: Headers, body: unknown): string | undefined {
  const text = textAt(location, headers, body);
  return text === undefined || NO_VALUE.includes(text.trim()) ? undefined : text;
}
