/** Detects a source whose event ID is its event type, so that all events of a type look like duplicates of the first. */

import { isWildcard } from '../core/wildcard.ts';
import type { Location } from '../providers/engine/location.ts';
import type { Source } from './source.ts';

const textOf = (location: Location): string =>
  'header' in location ? `header:${location.header}` : ['$', ...location.json].join('.');

/** One of the preset's ID locations, as one text for each part. Empty if it is computed, or the source replaces the ID. */
function idPartsOf({ provider, id }: Source, position = 0): readonly string[] {
  const parts = id === undefined ? [provider.id[position] ?? []].flat() : [];
  return parts.flatMap((part) => ('derive' in part || 'where' in part ? [] : [textOf(part)]));
}

const isWithin = (parts: readonly string[], type: readonly Location[]): boolean =>
  parts.length > 0 && parts.every((part) => type.map(textOf).includes(part));

/** Whether the first ID location holds nothing but the event's type. */
export const hasTypeAsId = (source: Source): boolean => isWithin(idPartsOf(source), source.provider.type.flat());

/**
 * Reports an ID that is certainly wrong: a rule names one type, so that types repeat, or a list of locations was meant
 * to be joined. A source with only wildcards may use a unique ID as its type, and gets a message at synthesis instead.
 */
export function typeAsIdProblems(source: Source): readonly string[] {
  const {
    id,
    type: [type = []],
    defaultType,
  } = source.provider;
  const parts = idPartsOf(source);
  const hasOtherId = id.some((_, n) => n > 0 && !isWithin(idPartsOf(source, n), source.provider.type.flat()));
  const namesType = [...source.rules.keys()].some((key) => !isWildcard(key) && key !== defaultType);
  if (!isWithin(parts, type) || !(namesType || (hasOtherId && parts.length === type.length))) return [];
  return [
    `the event ID is read from ${parts.join(' and ')}, which is the event type, so every later event of a type would be dropped as a duplicate, or parked. ` +
      `A list of locations uses the first that has a value. To join several, nest them: id: [['${parts[0]}', '$.data.id']]`,
  ];
}
