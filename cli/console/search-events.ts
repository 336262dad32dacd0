import type { EventServices } from '../events/event-services.ts';
import { listEvents } from '../events/list-events.ts';
import { showEvent } from '../events/show-event.ts';
import type { EventPage, EventRow } from './api.ts';

type Filter = Parameters<typeof listEvents>[1];

const PAGE_SIZE = 50;

/** Lists one page of events. `q` is an exact event ID or tag; ID matches lead the first page. */
export async function searchEvents(
  services: EventServices,
  sources: readonly string[],
  { q, ...filter }: Filter & { readonly q?: string },
): Promise<EventPage> {
  if (q === undefined) return listEvents(services, { ...filter, limit: PAGE_SIZE });
  const [tagged, ...found] = await Promise.all([
    services.history === undefined ? undefined : listEvents(services, { ...filter, tag: q, limit: PAGE_SIZE }),
    ...(filter.source === undefined ? sources : [filter.source]).map((source) => showEvent(services, source, q)),
  ]);
  // A handler's result may hold a bigint, and the list does not show it.
  const byId = found.flatMap((event) =>
    event !== undefined && matches(event, filter) ? [{ ...event, result: undefined }] : [],
  );
  const byTag = tagged?.events.filter(({ key }) => !byId.some((event) => event.key === key)) ?? [];
  return { events: filter.cursor === undefined ? [...byId, ...byTag] : byTag, cursor: tagged?.cursor };
}

function matches(event: EventRow, { type, status, from, to }: Filter): boolean {
  const receivedAt = Date.parse(event.receivedAt);
  return (
    event.type === (type ?? event.type) &&
    event.status === (status ?? event.status) &&
    receivedAt >= (from ?? 0) &&
    receivedAt < (to ?? Infinity)
  );
}
