import { trimPasted } from '../base/pasted-text.ts';
import { isList, listOfTypes } from '../toolkit/filter-values.ts';
import type { EventServices } from './event-services.ts';
import { listEvents } from './list-events.ts';
import type { EventFilter } from './search-history.ts';

/**
 * Removes pasted quotes from the filter's type, unless an event of its source and period has the type exactly as typed.
 * Types have no index, so a quoted type or one with a comma costs an extra search.
 *
 * @param maxPages Limits that search, in pages of 1,000 events.
 * @throws UserError if no event has the type and it looks like several types.
 */
export async function resolveType(
  services: EventServices,
  { source, tenant, type, from, to }: EventFilter,
  maxPages = Infinity,
): Promise<string | undefined> {
  if (type === undefined || (trimPasted(type) === type && !isList(type))) return type;
  let cursor: string | undefined;
  for (let n = 0; n < maxPages; n += 1) {
    const page = await listEvents(services, { source, tenant, type, from, to, cursor, limit: 1 });
    if (page.events.length > 0) return type;
    cursor = page.cursor;
    if (cursor === undefined) break;
  }
  if (cursor === undefined && isList(type)) throw listOfTypes();
  return trimPasted(type);
}
