/**
 * Searches history for resent entries. An entry's record refers only to the batch in which it first arrived, and a later
 * batch is stored for its other entries. So every batch of its source must be read.
 */
import { objectPrefixOf, withoutTenant } from '../../../lambda/core/inbox/tenant-keys.ts';
import { epochMs } from '../../../lambda/core/time.ts';
import type { HistoryRecord } from '../../../lambda/extensions/history/records/history-record.ts';
import type { LoadedPayload } from '../../aws/operator-history.ts';
import type { EntryIdentity } from '../../records/batch-entries.ts';
import type { HistoryServices } from '../../records/event-services.ts';
import { type KnownEvent, type RecordedEvent, splitKey, summaryOf } from '../../records/event-summary.ts';
import { searchHistory } from '../../records/search-history.ts';
import { prefixOf } from './find-orphans.ts';
import { inGroups } from './in-groups.ts';
import type { EntryMatcher } from './match-entries.ts';

export interface BatchSearch {
  /** Each other body that contains a selected entry, with that entry's key. */
  readonly found: readonly { readonly bodyId: string; readonly key: string; readonly isOrphan: boolean }[];
  /** One event of each batch that could not be searched. */
  readonly unsearched: readonly { readonly key: string; readonly why: string }[];
}

/** The entries of one body that may be copies of selected ones, by position. */
interface Hits {
  readonly matcher: EntryMatcher;
  readonly entries: Map<number, EntryIdentity>;
  isOrphan: boolean;
}

/**
 * @param matchers By source, with its tenant if it has one.
 * @param stored The IDs of those sources' bodies, including any without a record.
 */
export async function searchBatches(
  services: HistoryServices,
  matchers: ReadonlyMap<string, EntryMatcher>,
  selected: readonly KnownEvent[],
  stored: readonly string[],
): Promise<BatchSearch> {
  const hits = new Map<string, Hits>();
  const unsearched: BatchSearch['unsearched'][number][] = [];
  const selectedKeys = new Set(selected.map((event) => summaryOf(event).key));
  const seen = new Set(selected.map(({ record }) => record?.bodyId));

  async function examine(source: string, bodyId: string, loaded: LoadedPayload, record?: HistoryRecord): Promise<void> {
    const matcher = matchers.get(source);
    if (matcher === undefined) return;
    const all = await matcher.entriesIn(loaded);
    const entries = new Map([...(all ?? []).entries()].filter(([, entry]) => matcher.keysOf(entry).length > 0));
    if (entries.size > 0) hits.set(bodyId, { matcher, entries, isOrphan: true });
    const why = record && whyUnsearched(record, loaded, matcher, all);
    if (record !== undefined && why !== undefined) unsearched.push({ key: record.key, why });
  }

  /** An entry that has its own record is not a resend. */
  function excludeOwn({ record: { key, bodyId = '', itemIndex, erased }, inbox }: RecordedEvent): void {
    if (erased !== undefined && !selectedKeys.has(key))
      matchers.get(splitKey(key).source)?.exclude(inbox?.row.entryHash);
    const inBody = hits.get(bodyId);
    if (inBody === undefined) return;
    inBody.isOrphan = false;
    if (typeof itemIndex !== 'number' || !inBody.entries.has(itemIndex)) return;
    inBody.matcher.exclude(inBody.entries.get(itemIndex)?.hash);
    inBody.entries.delete(itemIndex);
  }

  // One search covers all tenants of a source, because each search reads the keys of all events.
  const sources = [...matchers.keys()];
  for (const source of sources.length === 1 ? sources : new Set<string>(sources.map(withoutTenant))) {
    for await (const page of searchHistory(services, { source })) {
      const events = page.events.filter(
        ({ record }) => record.itemIndex !== undefined && matchers.has(splitKey(record.key).source),
      );
      const unread = events
        .map(({ record }) => record)
        .filter(({ bodyId }) => bodyId !== undefined && !seen.has(bodyId) && seen.add(bodyId));
      const load = await services.history.loadMany(unread);
      const examineRecord = async (record: HistoryRecord): Promise<void> =>
        examine(splitKey(record.key).source, record.bodyId ?? '', await load(record), record);
      for await (const _ of inGroups(unread, examineRecord));
      for (const event of events) excludeOwn(event);
    }
  }

  const sourceOf = new Map(sources.map((source) => [objectPrefixOf(source), source]));
  async function examineUnseen(bodyId: string): Promise<void> {
    const source = sourceOf.get(prefixOf(bodyId));
    if (source === undefined || seen.has(bodyId)) return;
    await examine(source, bodyId, await loadOrphan(services, source, bodyId));
    // Its records may have been written during the search.
    if (hits.has(bodyId))
      for await (const { events } of searchHistory(services, { bodyId })) events.forEach(excludeOwn);
  }
  for await (const _ of inGroups(stored, examineUnseen));

  const found = [...hits].flatMap(([bodyId, { matcher, entries, isOrphan }]) =>
    [...entries.values()].flatMap(matcher.keysOf).map((key) => ({ bodyId, key, isOrphan })),
  );
  return { found, unsearched };
}

function whyUnsearched(
  { itemIndex }: HistoryRecord,
  loaded: LoadedPayload,
  { hasDefinition }: EntryMatcher,
  entries: readonly EntryIdentity[] | undefined,
): string | undefined {
  if (typeof loaded === 'string') return loaded === 'damaged' ? 'the payload is damaged' : undefined;
  if (!hasDefinition) return "the source's definition is not available";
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
