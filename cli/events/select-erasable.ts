/** Selects the events of `events erase`. A repair has its own copy of the payload, so it is erased with its event. */
import { inboxEventId, inboxKey } from '../../lambda/core/inbox/inbox-key.ts';
import { originalSource } from '../../lambda/core/repair.ts';
import { type EventName, requireNamedEvent } from '../records/event-arguments.ts';
import type { HistoryServices } from '../records/event-services.ts';
import { type KnownEvent, summaryOf } from '../records/event-summary.ts';
import { findRepairs, keysOf, repairSourcesOf } from '../records/find-repairs.ts';
import { type EventFilter, searchHistory } from '../records/search-history.ts';
import { findEvent } from '../records/show-event.ts';

/** The named event or, if it has expired, the repairs that outlived it. @throws UserError if there is neither. */
export async function findNamed(services: HistoryServices, name: EventName): Promise<readonly KnownEvent[]> {
  const sources = name.source === undefined ? services.deployment.sourceNames : [name.source];
  const repairs = await findRepairs(
    services,
    sources.map((source) => inboxKey(source, inboxEventId(name.id))),
  );
  const isOfOneEvent = new Set(repairs.map((repair) => originalSource(summaryOf(repair).source))).size === 1;
  if (isOfOneEvent) {
    const events = await Promise.all(sources.map((source) => findEvent(services, source, name.id)));
    if (events.every((event) => event === undefined)) return repairs;
  }
  return [await requireNamedEvent(services, name)];
}

/** The matching events. A filter on a source also covers its repairs, whose events may have expired. */
export async function findMatching(services: HistoryServices, filter: EventFilter): Promise<readonly KnownEvent[]> {
  const repairSources = (await repairSourcesOf(services)).filter((each) => originalSource(each) === filter.source);
  const found: KnownEvent[] = [];
  for (const source of [...repairSources, filter.source])
    for await (const page of searchHistory(services, { ...filter, source, isByReceipt: true }))
      found.push(...page.events);
  return found;
}

/** Puts the repairs of the events before them, and lists each event once. */
export async function withTheirRepairs(
  services: HistoryServices,
  events: readonly KnownEvent[],
): Promise<readonly KnownEvent[]> {
  const repairs = (await findRepairs(services, events.flatMap(keysOf))).filter(({ record }) => record !== undefined);
  return [...new Map([...repairs, ...events].map((event) => [summaryOf(event).key, event])).values()];
}
