/** Decides whether a stored body holds the customer. */
import { mapConcurrently } from '../../../lambda/core/chunks.ts';
import { isBodyEventId, sha256Hex, withoutDigest } from '../../../lambda/core/inbox/inbox-key.ts';
import { withoutTenant } from '../../../lambda/core/inbox/tenant-keys.ts';
import { originalSource } from '../../../lambda/core/repair.ts';
import type { StoredEvent } from '../../aws/operator-history.ts';
import { type ProviderOf, readEntries, readProviders } from '../../records/batch-entries.ts';
import type { HistoryServices } from '../../records/event-services.ts';
import { type KnownEvent, type RecordedEvent, splitKey, summaryOf } from '../../records/event-summary.ts';
import { type EventFilter, matches, searchHistory, tagsIn } from '../../records/search-history.ts';
import { valuesIn } from '../../records/search-payloads.ts';
import { byHash, createEventIndex, type EventIndex, type Identity, shortHash } from './event-index.ts';
import { createHasMention } from './mentions.ts';
import { AT_ONCE } from './select-erasable.ts';

export type BodyMatch = Awaited<ReturnType<Awaited<ReturnType<typeof createMatchBody>>>>;

export async function createMatchBody(services: HistoryServices, selected: readonly KnownEvent[], filter: EventFilter) {
  const providerOf = await readProviders(services);
  const wanted = await identifySelected(services, selected, providerOf);
  const wantedKeys = createEventIndex<string>();
  for (const { source, identities, key } of wanted) wantedKeys.add(source, identities, key);
  const hasValue = createHasMention(valuesIn(filter));
  const hasText = filter.payloadValue === undefined ? createHasMention(tagsIn(filter)) : hasValue;
  const hasId = createHasMention([...new Set(wanted.flatMap(({ id }) => id?.split('|') ?? []))].filter(Boolean));
  const scans = new Map<string, Promise<EventIndex<string>>>();
  /** Reads all records of the source, and so is left to the entries that need it. */
  async function isOfAnother(source: string, identities: readonly Identity[]): Promise<boolean> {
    const scan = (name: string) => indexOthers(services, name, new Set(wanted.map(({ key }) => key)), filter);
    return (await scans.getOrInsertComputed(withoutTenant(source), scan)).find(source, identities).length > 0;
  }

  return async (stored: StoredEvent) => {
    const source = originalSource(stored.source);
    const { value, entries } = await readEntries(stored, providerOf(source));
    const bodyHash = shortHash(sha256Hex(stored.body.bytes));
    const isInBody = hasText(value);
    const hits = [
      {
        position: -1,
        keys: wantedKeys.find(source, byHash(bodyHash)),
        isUnknown: !entries && (isInBody || hasId(value)),
      },
    ];
    for (const { position = 0, ...entry } of entries ?? []) {
      const [id, content] = [{ id: entry.id ?? '' }, [...byHash(entry.hash), { bodyHash, position }]];
      const [sameId, equal] = [wantedKeys.find(source, [id]), wantedKeys.find(source, content)];
      // A provider can change a field in each retry, but can also give one ID to two customers' entries.
      const isRetry = equal.length === 0 && sameId.length > 0 && !(await isOfAnother(source, content));
      const keys = isRetry ? sameId : equal;
      const isUnknown =
        keys.length === 0 && isInBody && hasText(entry.body) && !(await isOfAnother(source, [id, ...content]));
      if (keys.length > 0 || isUnknown) hits.push({ position, keys, isUnknown });
    }
    const outside = (own: readonly unknown[]) => hits.filter(({ position }) => !own.includes(position));
    return {
      value,
      entries,
      hasValue: isInBody && hasText === hasValue,
      /** The selected events that the body contains. @param own The positions that are known to be events of their own. */
      keys: (own: readonly unknown[] = []) => [...new Set(outside(own).flatMap(({ keys }) => keys))],
      /** Whether the tag, the value or a selected ID occurs in a part for which no record speaks. */
      mayHold: (own: readonly unknown[] = []) => outside(own).some(({ isUnknown }) => isUnknown),
    };
  };
}

/**
 * Indexes the other events of a source. A tombstone may be the customer's if it lacks the hashes of its tags, or if only
 * its payload could have shown that it does not match.
 */
async function indexOthers(
  services: HistoryServices,
  source: string,
  selected: ReadonlySet<string>,
  filter: EventFilter,
) {
  const mayMatch = (event: RecordedEvent): boolean =>
    event.record.tagHashes === undefined ||
    (filter.payloadValue !== undefined && matches(event, { ...filter, withErased: true }));
  const others = createEventIndex<string>();
  for await (const { events } of searchHistory(services, { source })) {
    for (const event of events) {
      const { record, inbox } = event;
      if (selected.has(record.key) || (record.erased !== undefined && mayMatch(event))) continue;
      const { source: own, eventId: id } = splitKey(record.key);
      const place = { bodyHash: record.bodyHash, position: record.itemIndex ?? 0 };
      others.add(own, [{ id }, place, ...byHash(inbox?.row.entryHash)], record.key);
    }
  }
  return others;
}

/** An erased event has no payload. Its row still has its hashes, and its ID is the provider's unless its source changed it. */
async function identifySelected(services: HistoryServices, selected: readonly KnownEvent[], providerOf: ProviderOf) {
  const batchOf = ({ record }: KnownEvent) => (typeof record?.itemIndex === 'number' ? record.bodyId : undefined);
  const batches = await mapConcurrently([...Map.groupBy(selected, batchOf)], AT_ONCE, async ([bodyId, batch]) => {
    const first = bodyId === undefined ? undefined : batch[0]?.record;
    const loaded = first && (await (await services.history.loadMany([first]))(first));
    const read = typeof loaded === 'object' ? await readEntries(loaded, providerOf(loaded.source)) : undefined;
    return batch.map((event) => {
      const { record, inbox } = event;
      const { key, eventId } = summaryOf(event);
      const source = originalSource(splitKey(key).source);
      const entry = read?.entries?.[Number(record?.itemIndex)];
      const hash = entry?.hash ?? inbox?.row.entryHash ?? (isBodyEventId(eventId) ? eventId.split('_')[1] : undefined);
      const id = entry === undefined ? withoutDigest(eventId) : entry.id;
      const hashes = byHash(hash, record?.bodyHash, inbox?.row.bodyHash);
      return { key, source, id, identities: id === undefined ? hashes : [...hashes, { id }] };
    });
  });
  return batches.flat();
}
