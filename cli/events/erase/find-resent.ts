/**
 * Finds the other batches in which a provider has resent the selected entries. An entry's record refers only to the batch
 * in which it first arrived, and a later batch is stored for its other entries. So the source's batches must be read.
 */
import { inboxKey } from '../../../lambda/core/inbox/inbox-key.ts';
import { withoutDigest } from '../../../lambda/core/inbox/shared-id.ts';
import { originalSource } from '../../../lambda/core/repair.ts';
import type { HistoryRecord } from '../../../lambda/extensions/history/records/history-record.ts';
import { bodyHashOf, type DeadLetter } from '../../../lambda/keep/dead-letter.ts';
import type { AnyPreset } from '../../../lambda/providers/engine/preset.ts';
import type { StoredEvent } from '../../aws/operator-history.ts';
import { groupBy } from '../../base/group-by.ts';
import { printable } from '../../base/printable.ts';
import { namesOfEntries, readProviders } from '../../records/batch-entries.ts';
import type { HistoryServices } from '../../records/event-services.ts';
import { type KnownEvent, splitKey, summaryOf } from '../../records/event-summary.ts';
import { searchHistory } from '../../records/search-history.ts';
import { findOrphans } from './find-orphans.ts';
import { inGroups } from './in-groups.ts';

export interface Resent {
  /** For the key of a selected event, the IDs of the other bodies in history that contain it. */
  readonly bodyIds: ReadonlyMap<string, ReadonlySet<string>>;
  /** What could not be searched. */
  readonly gaps: readonly string[];
  /** Whether the body of a parked batch contains a selected entry. Absent if no entry is selected. */
  readonly isInParked: ((deadLetter: DeadLetter) => Promise<boolean>) | undefined;
}

/** The keys of the selected entries at each position of a body. */
type Positions = Map<number, readonly string[]>;

export const isBatchEntry = ({ record, inbox }: KnownEvent): boolean =>
  (record?.itemIndex ?? inbox?.row.entryHash) !== undefined;

/** The IDs of the separately stored bodies that contain the event. */
export const bodiesOf = (event: KnownEvent, { bodyIds }: Resent): readonly string[] =>
  [event.record?.bodyId ?? [], [...(bodyIds.get(summaryOf(event).key) ?? [])]].flat();

/** @param isWhole Whether the events are all that their source has, so that no other batch is left in history. */
export async function findResent(
  services: HistoryServices,
  events: readonly KnownEvent[],
  isWhole: boolean,
): Promise<Resent> {
  const resent = await findInBatches(services, events.filter(isBatchEntry), isWhole);
  const bodies = events.map((event) => [summaryOf(event).key, bodiesOf(event, resent)] as const);
  const orphansOf = await findOrphans(services, new Set(bodies.flatMap(([, ids]) => ids)));
  const others = bodies.map(
    ([key, ids]) => [key, new Set([...(resent.bodyIds.get(key) ?? []), ...ids.flatMap(orphansOf)])] as const,
  );
  return { ...resent, bodyIds: new Map(others) };
}

async function findInBatches(
  services: HistoryServices,
  entries: readonly KnownEvent[],
  isWhole: boolean,
): Promise<Resent> {
  if (entries.length === 0) return { bodyIds: new Map(), gaps: [], isInParked: undefined };
  const providerOf = await readProviders(services);
  const named = groupBy(isWhole ? [] : await nameEntries(services, entries, providerOf), ({ name }) => name);

  async function positionsIn(stored: StoredEvent): Promise<Positions> {
    const [source, provider] = [originalSource(stored.source), providerOf(stored.source)];
    const names = provider === undefined ? [] : await namesOfEntries(stored, provider);
    const keysOf = (name: string) => named.get(inboxKey(source, name))?.map(({ key }) => key);
    return new Map(names.flatMap((name, position) => (name && keysOf(name) ? [[position, keysOf(name) ?? []]] : [])));
  }

  const sources = new Set([...named.keys()].map((name) => splitKey(name).source));
  const own = new Set(entries.map(({ record }) => record?.bodyId));
  const [bodyIds, gaps] = [new Map<string, Set<string>>(), [] as string[]];
  for (const source of sources) {
    if (providerOf(source) === undefined)
      gaps.push(`Could not search the other batches of ${printable(source)}: its definition is not available.`);
    else
      for (const [bodyId, positions] of await searchBatches(services, source, own, positionsIn))
        for (const key of [...positions.values()].flat()) bodyIds.set(key, (bodyIds.get(key) ?? new Set()).add(bodyId));
  }

  /** The entries of a parked batch share its body, which is read once. */
  const parkedBodies = new Map<string | undefined, boolean>();
  async function isInParked(deadLetter: DeadLetter): Promise<boolean> {
    if (deadLetter.kind !== 'event') return false;
    const { envelope } = deadLetter;
    if (envelope.itemIndex === undefined || !sources.has(originalSource(envelope.source))) return false;
    const id = `${envelope.source}#${bodyHashOf(deadLetter)}`;
    const bytes = parkedBodies.has(id) ? undefined : await (await services.deployment.parked()).readBody(deadLetter);
    if (bytes !== undefined)
      parkedBodies.set(id, (await positionsIn({ ...envelope, body: { kind: 'inline', bytes } })).size > 0);
    return parkedBodies.get(id) === true;
  }
  return { bodyIds, gaps, isInParked };
}

/**
 * Gives each entry the names that it can have in another batch, qualified by its source. The payload is needed only
 * because a source's `id` can change an event's ID. An erased entry has none, and is found by its ID alone.
 */
async function nameEntries(
  { history }: HistoryServices,
  entries: readonly KnownEvent[],
  providerOf: (source: string) => AnyPreset | undefined,
): Promise<readonly { readonly name: string; readonly key: string }[]> {
  const names: { name: string; key: string }[] = [];
  for (const batch of groupBy(entries, ({ record }) => record?.bodyId).values()) {
    const record = batch[0]?.record;
    const provider = record && providerOf(splitKey(record.key).source);
    const stored = provider && record?.bodyId !== undefined ? await history.load(record) : undefined;
    const inBody = stored && provider ? await namesOfEntries(stored, provider) : [];
    for (const event of batch) {
      const { key, source, eventId } = summaryOf(event);
      const position = event.record?.itemIndex;
      const name = (typeof position === 'number' ? inBody[position] : undefined) ?? withoutDigest(eventId);
      names.push({ name: inboxKey(originalSource(source), name), key });
    }
  }
  return names;
}

/** @returns the positions of resent entries, by the ID of their body. */
async function searchBatches(
  services: HistoryServices,
  source: string,
  skipped: ReadonlySet<string | undefined>,
  positionsIn: (stored: StoredEvent) => Promise<Positions>,
): Promise<ReadonlyMap<string, Positions>> {
  const found = new Map<string, Positions>();
  let previous: ReadonlyMap<string, unknown> = new Map();
  for await (const { events } of searchHistory(services, { source })) {
    const records = events.map(({ record }) => record).filter((each) => each.itemIndex !== undefined);
    // A batch's records are adjacent, so its body is usually read once.
    const bodies = new Map(records.flatMap((each) => (each.bodyId === undefined ? [] : [[each.bodyId, each]])));
    const unread = [...bodies].filter(([id]) => !skipped.has(id) && !previous.has(id) && !found.has(id));
    const load = await services.history.loadMany(unread.map(([, record]) => record));
    async function examine([bodyId, record]: readonly [string, HistoryRecord]): Promise<void> {
      const stored = await load(record);
      const positions = typeof stored === 'string' ? undefined : await positionsIn(stored);
      if (positions !== undefined && positions.size > 0) found.set(bodyId, positions);
    }
    for await (const _ of inGroups(unread, examine));
    // An entry with its own record is another event, although its provider gave it the same ID.
    for (const { bodyId = '', itemIndex } of records)
      if (itemIndex !== 'all') found.get(bodyId)?.delete(itemIndex ?? -1);
    previous = bodies;
  }
  return found;
}
