import { UserError } from '../../lambda/core/user-error.ts';
import { requireSourceName } from '../base/known-source.ts';
import { withoutResidue } from '../base/pasted-text.ts';
import { suggest } from '../base/suggest.ts';
import type { EventPage } from '../base/views.ts';
import type { EventServices } from '../records/event-services.ts';
import { type KnownEvent, summaryOf } from '../records/event-summary.ts';
import { findByIdPart } from '../records/find-by-id-part.ts';
import { type EventQuery, listEvents } from '../records/list-events.ts';
import { withConsumerStatus, withMessageStatus } from '../records/messages.ts';
import { requireOneTag, resolveTag } from '../records/resolve-tag.ts';
import { resolveType } from '../records/resolve-type.ts';
import { matches } from '../records/search-history.ts';
import { findEvent } from '../records/show-event.ts';

const PAGE_SIZE = 50;

/** Whether the search stopped at its read limit before it had filled the page. */
export const isSparse = ({ events, cursor }: EventPage): boolean => cursor !== undefined && events.length < PAGE_SIZE;

/**
 * The most key pages to search, which covers at least the newest 5,000 events. The console repeats a search at every
 * refresh, so it must stay cheap.
 */
const MAX_KEY_PAGES = 5;

/**
 * Lists one page of events. `q` is matched as an event ID and as a tag. If neither matches, it is matched as part of a
 * composite ID. ID matches come first.
 */
export async function searchEvents(
  services: EventServices,
  { q, ...given }: EventQuery & { readonly q?: string },
): Promise<EventPage> {
  requireSourceName(services.deployment, given.source);
  const filter = { ...given, type: await resolveType(services, given, 1) };
  if (q === undefined) return listEvents(services, { ...filter, limit: PAGE_SIZE });
  const sources = filter.source === undefined ? services.deployment.sourceNames : [filter.source];
  const { history } = services;
  const tag = history === undefined ? q : await resolveTag(history, q);
  const ids = [...new Set([q, withoutResidue(q)])];
  const [tagged, ...found] = await Promise.all([
    history === undefined ? undefined : listEvents(services, { ...filter, tag, limit: PAGE_SIZE }),
    ...sources.flatMap((source) => ids.map((id) => findEvent(services, source, id))),
  ]);
  if (
    (filter.cursor ?? tagged?.cursor ?? tagged?.events[0]) === undefined &&
    !found.some((event) => event !== undefined)
  ) {
    if (history !== undefined) await requireOneTag(history, tag);
    found.push(...(await searchByIdPart(services, withoutResidue(q), filter)));
  }
  const matching = found.flatMap((event) => (event !== undefined && matches(event, filter) ? [event] : []));
  const byId = await withConsumerStatus(
    services,
    (await withMessageStatus(services, matching, filter.messageStatus)).map(summaryOf),
  );
  const byTag = tagged?.events.filter(({ key }) => !byId.some((event) => event.key === key)) ?? [];
  return { events: filter.cursor === undefined ? [...byId, ...byTag] : byTag, cursor: tagged?.cursor };
}

async function searchByIdPart(
  services: EventServices,
  part: string,
  filter: EventQuery,
): Promise<readonly (KnownEvent | undefined)[]> {
  const { ids, isComplete } = await findByIdPart(services, part, { ...filter, maxPages: MAX_KEY_PAGES });
  if (ids.length === 0 && !isComplete) {
    throw new UserError(
      `No event has this exact ID or tag, and there are too many to search for part of an ID. Run: ${suggest('events show', 'SOURCE', 'ID')}`,
    );
  }
  return Promise.all(ids.map(({ source, eventId }) => findEvent(services, source, eventId)));
}
