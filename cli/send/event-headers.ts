import type { AnyPreset, Location } from '../../lambda/providers/engine/preset.ts';
import { textAt } from '../../lambda/providers/engine/read-location.ts';

type Headers = Readonly<Record<string, string>>;

/** Headers that carry the event ID or a part of it. A header that also carries the type, like Shopify's topic, is left out. */
export function idHeaders(preset: AnyPreset, id: string): Headers {
  const ofType = headersIn(preset.type);
  return Object.fromEntries(headersIn(preset.id).flatMap((name) => (ofType.includes(name) ? [] : [[name, id]])));
}

const headersIn = (locations: AnyPreset['id']): readonly string[] =>
  locations.flat().flatMap((location) => ('header' in location ? [location.header] : []));

/**
 * Builds the headers that make the receiver see `type`, given the body. For example, the type `issues.opened` with
 * `action: "opened"` in the body needs `x-github-event: issues`.
 *
 * @param event The parsed event, or `undefined` if the body is not JSON.
 */
export function typeHeaders(preset: AnyPreset, type: string, event: unknown): Headers {
  for (const parts of preset.type) {
    const headers = solve(parts, type, event);
    if (headers !== undefined && !isShortFormOfAnother(preset, parts)) return headers;
  }
  // No header value produces the type exactly, so use the closest one: the text before the first dot.
  const header = preset.type.flat().find((part) => 'header' in part);
  return header === undefined || !('header' in header) ? {} : { [header.header]: type.split('.')[0] ?? type };
}

/**
 * Finds the header value that makes `parts`, joined by dots, equal `type`. Returns `undefined` if there is no such
 * value, or if `parts` has more than one header.
 */
function solve(parts: readonly Location[], type: string, event: unknown): Headers | undefined {
  const known = parts.map((part) => ('json' in part ? textAt(part, {}, event) : undefined));
  const unknown = parts.flatMap((part) => ('header' in part ? [part.header] : []));
  const [header] = unknown;
  if (known.filter((text) => text === undefined).length !== unknown.length || unknown.length > 1) return undefined;
  if (header === undefined) return known.join('.') === type ? {} : undefined;

  const at = known.indexOf(undefined);
  const before = known
    .slice(0, at)
    .map((text) => `${text}.`)
    .join('');
  const after = known
    .slice(at + 1)
    .map((text) => `.${text}`)
    .join('');
  const fits = type.startsWith(before) && type.endsWith(after) && type.length > before.length + after.length;
  return fits ? { [header]: type.slice(before.length, type.length - after.length) } : undefined;
}

/**
 * Whether the preset also builds a type from a longer list of parts that starts with the same location as `parts`. In
 * that case the first header's value must contain no dot, so the full type cannot be put in that header.
 */
const isShortFormOfAnother = (preset: AnyPreset, parts: readonly Location[]): boolean =>
  preset.type.some((other) => other.length > parts.length && JSON.stringify(other[0]) === JSON.stringify(parts[0]));
