/**
 * Reads the values at a preset's locations in a delivery. The receiver and the CLI share this code, so that
 * `oncehook send` prints the values that the receiver will see.
 */
import { valueAt } from '../../core/unknown-value.ts';
import type { Location, ProviderPreset } from './preset.ts';

type Headers = Readonly<Record<string, string>>;

/** Returns the string or integer at a location, as text. Blank strings and other types count as absent. */
export function textAt(location: Location, headers: Headers, body: unknown): string | undefined {
  const value = 'header' in location ? headers[location.header] : valueAt(body, location.json);
  if (typeof value === 'bigint' || (typeof value === 'number' && Number.isSafeInteger(value))) return String(value);
  return typeof value === 'string' && value.trim() !== '' ? value : undefined;
}

/** Returns the text at the first location that has a value. */
export function firstTextAt(locations: readonly Location[], headers: Headers, body: unknown): string | undefined {
  for (const location of locations) {
    const text = textAt(location, headers, body);
    if (text !== undefined) return text;
  }
  return undefined;
}

/** The event's types, most specific first; empty when it has none. */
export function typesAt(
  preset: Pick<ProviderPreset, 'type' | 'defaultType' | 'classify'>,
  headers: Headers,
  body: unknown,
): readonly string[] {
  const types =
    preset.classify?.(body, headers) ??
    preset.type.flatMap((locations) => {
      const parts = locations.map((location) => textAt(location, headers, body));
      return parts.includes(undefined) ? [] : [parts.join('.')];
    });
  return types.length > 0 || preset.defaultType === undefined ? [...new Set(types)] : [preset.defaultType];
}

export const isSeveral = (location: Location | readonly Location[]): location is readonly Location[] =>
  Array.isArray(location);
