/**
 * Searches one source's batches for resent entries. An entry's record refers only to the batch in which it first arrived,
 * and a later batch is stored for its other entries. So every batch must be read.
 */
import { isBodyEventId } from '../../../lambda/core/inbox/inbox-key.ts';
import { withoutDigest } from '../../../lambda/core/inbox/shared-id.ts';
import { objectPrefixOf } from '../../../lambda/core/inbox/tenant-keys.ts';
import { epochMs } from '../../../lambda/core/time.ts';
import type { HistoryRecord } from '../../../lambda/extensions/history/records/history-record.ts';
import type { AnyPreset } from '../../../lambda/providers/engine/preset.ts';
import type { LoadedPayload, StoredEvent } from '../../aws/operator-history.ts';
import { groupBy } from '../../base/group-by.ts';
import { type EntryIdentity, identifyEntries } from '../../records/batch-entries.ts';
import type { HistoryServices } from '../../records/event-services.ts';
import { type KnownEvent, splitKey, summaryOf } from '../../records/event-summary.ts';
import { searchHistory } from '../../records/search-history.ts';
import { listBodies } from './find-orphans.ts';
import { inGroups } from './in-groups.ts';

export interface BatchSearch {
  /** Each other body that contains a selected entry, with that entry's key. */
  readonly found: readonly { readonly bodyId: string; readonly key: string }[];
  /** One event of each batch that could not be searched. */
  readonly unsearched: readonly { readonly key: string; readonly why: string }[];
  /** The positions of selected entries in any body of the source. */
  positionsIn(stored: StoredEvent): Promise<readonly number[]>;
}

/** @param source With its tenant, if it has one. */
export async function searchBatches(
  services: HistoryServices,
  source: string,
  provider: AnyPreset | undefined,
  selected: readonly KnownEvent[],
): Promise<BatchSearch> {
  const entriesIn = async (loaded: LoadedPayload) =>
    typeof loaded === 'string' || provider === undefined ? undefined : identifyEntries(loaded, provider);
  const wanted = await identifySelected(services, selected, entriesIn);
  const [byHash, byId] = [groupBy(wanted, ({ hash }) => hash), groupBy(wanted, ({ id }) => id)];
  /** The hashes of the entries that became other events, although their provider gave them a selected entry's ID. */
  const others = new Set<string | undefined>();
  function keysOf({ id, hash }: EntryIdentity): readonly string[] {
    const equal = hash === undefined ? undefined : byHash.get(hash);
    return (equal ?? (id === undefined || others.has(hash) ? undefined : byId.get(id)) ?? []).map(({ key }) => key);
  }
  const hitsIn = (entries: readonly EntryIdentity[] = []): Map<number, EntryIdentity> =>
    new Map([...entries.entries()].filter(([, entry]) => keysOf(entry).length > 0));

  const hits = new Map<string, Map<number, EntryIdentity>>();
  const unsearched: BatchSearch['unsearched'][number][] = [];
  async function examine(bodyId: string, loaded: LoadedPayload, record?: HistoryRecord): Promise<void> {
    const entries = await entriesIn(loaded);
    const inBody = hitsIn(entries);
    if (inBody.size > 0) hits.set(bodyId, inBody);
    const why = record && whyUnsearched(record, loaded, provider, entries);
    if (record !== undefined && why !== undefined) unsearched.push({ key: record.key, why });
  }

  const seen = new Set(selected.map(({ record }) => record?.bodyId));
  for await (const { events } of searchHistory(services, { source })) {
    const records = events
      .map(({ record }) => record)
      .filter(({ key, itemIndex }) => itemIndex !== undefined && splitKey(key).source === source);
    const unread = records.filter(({ bodyId }) => bodyId !== undefined && !seen.has(bodyId) && seen.add(bodyId));
    const load = await services.history.loadMany(unread);
    for await (const _ of inGroups(unread, async (record) => examine(record.bodyId ?? '', await load(record), record)));
    // An entry that has its own record is not a resend.
    for (const { bodyId = '', itemIndex } of records) {
      const inBody = hits.get(bodyId);
      if (typeof itemIndex !== 'number' || inBody?.has(itemIndex) !== true) continue;
      others.add(inBody.get(itemIndex)?.hash);
      inBody.delete(itemIndex);
    }
  }
  const prefix = objectPrefixOf(source);
  const orphans = await listBodies(services, (id) => id.slice(0, id.lastIndexOf('/')) === prefix && !seen.has(id));
  for await (const _ of inGroups(orphans, async (id) => examine(id, await loadOrphan(services, source, id))));

  return {
    found: [...hits].flatMap(([bodyId, inBody]) =>
      [...inBody.values()].flatMap(keysOf).map((key) => ({ bodyId, key })),
    ),
    unsearched,
    positionsIn: async (stored) => [...hitsIn(await entriesIn(stored)).keys()],
  };
}

/** An erased event has no payload. Its row still has its hash, and its ID is the provider's unless its source changed it. */
async function identifySelected(
  { history }: HistoryServices,
  selected: readonly KnownEvent[],
  entriesIn: (loaded: LoadedPayload) => Promise<readonly EntryIdentity[] | undefined>,
): Promise<readonly (EntryIdentity & { readonly key: string })[]> {
  async function identifyBatch(batch: readonly KnownEvent[]) {
    const first = batch[0]?.record;
    const entries = first?.bodyId && (await entriesIn(await (await history.loadMany([first]))(first)));
    return batch.map((event) => {
      const { key, eventId } = summaryOf(event);
      const position = event.record?.itemIndex;
      const hash = event.inbox?.row.entryHash ?? (isBodyEventId(eventId) ? eventId.slice(5, 21) : undefined);
      const entry = entries && typeof position === 'number' ? entries[position] : undefined;
      return { key, ...(entry ?? { id: withoutDigest(eventId), hash }) };
    });
  }
  const identities: (EntryIdentity & { readonly key: string })[] = [];
  const batches = [...groupBy(selected, ({ record }) => record?.bodyId).values()];
  for await (const batch of inGroups(batches, identifyBatch)) for (const each of batch) identities.push(each);
  return identities;
}

function whyUnsearched(
  { itemIndex }: HistoryRecord,
  loaded: LoadedPayload,
  provider: AnyPreset | undefined,
  entries: readonly EntryIdentity[] | undefined,
): string | undefined {
  if (typeof loaded === 'string') return loaded === 'damaged' ? 'the payload is damaged' : undefined;
  if (provider === undefined) return "the source's definition is not available";
  // A batch that is recorded as a whole may never have had entries.
  const isSplit = typeof itemIndex !== 'number' || entries?.[itemIndex] !== undefined;
  return isSplit ? undefined : 'the source no longer splits it in the same way';
}

/** Only a record has the `Content-Encoding` of its delivery, so an orphan is recognized as gzip by its first byte. */
async function loadOrphan({ history }: HistoryServices, source: string, bodyId: string): Promise<LoadedPayload> {
  const bytes = await history.loadBody(bodyId);
  if (bytes === undefined) return 'missing';
  const envelope = { source, eventId: '', types: [''], receivedAt: epochMs(0), headers: {} } as const;
  return { ...envelope, contentEncoding: bytes[0] === 0x1f ? 'gzip' : undefined, body: { kind: 'inline', bytes } };
}
