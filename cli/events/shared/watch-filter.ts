import { splitTenant } from '../../../lambda/core/inbox/tenant-keys.ts';
import { unavailable } from '../../base/expected-error.ts';
import type { Terminal } from '../../base/ports.ts';
import { createSeenValues } from '../../base/seen-values.ts';
import type { HistoryServices } from '../../records/event-services.ts';
import { type EventStatus, type KnownEvent, splitKey, statusOf, typeOf } from '../../records/event-summary.ts';
import { type EventFilter, isProbe, searchHistory } from '../../records/search-history.ts';
import { shownType } from '../../records/shown-text.ts';
import { createPayloadFindings, type PayloadFindings } from './payload-findings.ts';

export interface WatchedFilter {
  /** The same filter, which also notes the values of the events that a search reads. */
  readonly filter: EventFilter;
  /** Complete once the search has ended. Empty without `payloadValue`. */
  readonly payloads: PayloadFindings;
  /** Says that nothing matched, and which values exist. If the search read no event, it reads the newest page. */
  explainNoMatch(terminal: Pick<Terminal, 'note'>): Promise<void>;
  /** Whether an event that was read has a cleared application whose release was not recorded. */
  hasUnattributedReplay(): boolean;
  /** For each skipped twin that was read, the key of the event that was applied instead. */
  readonly twins: ReadonlyMap<string, string>;
}

export interface WatchOptions {
  /** The status of the events that the command acts on. @default every status */
  readonly status?: EventStatus;
  /** Keeps the tags and tenants of other events, which identify customers, out of the output. */
  readonly hidesCustomers?: true;
}

/** Prepares the explanation that a command prints if its filter selects no event. */
export function watchFilter(
  services: HistoryServices,
  filter: EventFilter,
  { status, hidesCustomers }: WatchOptions = {},
): WatchedFilter {
  const seen = createSeenValues(status === undefined ? 'event' : `${status} event`, {
    source: filter.source,
    tenant: filter.tenant,
    type: filter.type,
    status: status === undefined ? filter.status : undefined,
    'message status': filter.messageStatus,
    tag: filter.tag,
    'payload value': filter.payloadValue,
    release: filter.release,
    'time of receipt': filter.from ?? filter.to,
    'time of application': filter.appliedAfter ?? filter.appliedBefore,
  });

  let hasUnattributedReplay = false;
  const twins = new Map<string, string>();
  function onRead(event: KnownEvent): void {
    if (isProbe(event) || (status !== undefined && statusOf(event) !== status)) return;
    const { record, inbox } = event;
    const { key, receivedAt } = record === undefined ? inbox.row : record;
    const { source, tenant } = splitTenant(splitKey(key).source);
    const cleared = inbox?.history.filter(({ was }) => was === 'processed') ?? [];
    hasUnattributedReplay ||= cleared.length > (inbox?.clearedApplications?.length ?? 0);
    if (inbox?.row.status === 'superseded' && inbox.row.appliedAs !== undefined) twins.set(key, inbox.row.appliedAs);
    seen.add({
      source,
      type: shownType(typeOf(event)),
      status: statusOf(event),
      ...(hidesCustomers === undefined && { tenant, tag: record?.tags }),
      release: inbox?.row.application?.release,
      'time of receipt': receivedAt,
      'time of application': inbox?.row.application?.at,
    });
  }

  const payloads = createPayloadFindings();
  return {
    filter: { ...filter, onRead, ...(filter.payloadValue !== undefined && { onPayload: payloads.add }) },
    payloads,
    twins,
    hasUnattributedReplay: () => hasUnattributedReplay,
    async explainNoMatch(terminal) {
      const isFiltered = Object.values(filter).some((value) => value !== undefined);
      // The values are only a hint, so an error while reading them must not change the exit code.
      if (seen.isEmpty() && isFiltered)
        await searchHistory(services, { status, onRead })[Symbol.asyncIterator]().next().catch(unavailable);
      if (status !== undefined && isFiltered && seen.isEmpty()) terminal.note(`No ${status} events match.`);
      else seen.explain(terminal);
    },
  };
}
