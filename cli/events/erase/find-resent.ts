/** Finds the other stored bodies that contain the selected events, because their provider has resent them. */
import { objectPrefixOf } from '../../../lambda/core/inbox/tenant-keys.ts';
import { originalSource } from '../../../lambda/core/repair.ts';
import { bodyHashOf, type DeadLetter } from '../../../lambda/keep/dead-letter.ts';
import { groupBy } from '../../base/group-by.ts';
import { readProviders } from '../../records/batch-entries.ts';
import type { HistoryServices } from '../../records/event-services.ts';
import { type KnownEvent, splitKey, summaryOf } from '../../records/event-summary.ts';
import { nameOf } from '../../records/report.ts';
import { findOrphanedCopies, isInFlight, listBodies, prefixOf } from './find-orphans.ts';
import { createEntryMatcher, type EntryMatcher } from './match-entries.ts';
import { type BatchSearch, searchBatches } from './search-batches.ts';

export interface Resent {
  /** For the key of a selected event, the IDs of the other bodies in history that contain it. */
  readonly bodyIds: ReadonlyMap<string, readonly string[]>;
  /** What could not be searched. */
  readonly gaps: readonly string[];
  /** Whether another event's parked batch contains an entry with one of the keys. Absent if no entry is selected. */
  readonly isInParked: ((deadLetter: DeadLetter, keys: ReadonlySet<string>) => Promise<boolean>) | undefined;
}

export const isBatchEntry = ({ record, inbox }: KnownEvent): boolean =>
  (record?.itemIndex ?? inbox?.row.entryHash) !== undefined;

/** The IDs of the separately stored bodies that contain the event. */
export const bodiesOf = (event: KnownEvent, { bodyIds }: Pick<Resent, 'bodyIds'>): readonly string[] =>
  [event.record?.bodyId ?? [], bodyIds.get(summaryOf(event).key) ?? []].flat();

/** @param isBehind Whether history may lack recent records. */
export async function findResent(
  services: HistoryServices,
  events: readonly KnownEvent[],
  isBehind: boolean,
): Promise<Resent> {
  const entries = events.filter(isBatchEntry);
  const matchers = new Map<string, EntryMatcher>();
  for (const [source, own] of groupBy(entries, (event) => originalSource(summaryOf(event).source)))
    matchers.set(source, await createEntryMatcher(services, (await readProviders(services))(source), own));

  // The search of batches also finds the copies of an entry's own batch.
  const others = events.flatMap(({ record }) =>
    record?.bodyId === undefined || typeof record.itemIndex === 'number' ? [] : record,
  );
  const prefixes = [...[...matchers.keys()].map(objectPrefixOf), ...others.map(({ bodyId = '' }) => prefixOf(bodyId))];
  const listedAt = services.clock.now();
  const stored = await listBodies(services, new Set(prefixes));
  const { found, unsearched } = await searchBatches(services, matchers, entries, stored);
  const copies = await findOrphanedCopies(services, others, stored);

  // A batch without a record may be about to get those of other customers' events.
  const isPending = ({ isOrphan, bodyId }: BatchSearch['found'][number]): boolean =>
    isOrphan && (isBehind || isInFlight(bodyId, listedAt));
  const byKey = groupBy([...found.filter((each) => !isPending(each)), ...copies], ({ key }) => key);
  return {
    bodyIds: new Map([...byKey].map(([key, bodies]) => [key, [...new Set(bodies.map(({ bodyId }) => bodyId))]])),
    gaps: [...describeGaps(unsearched), ...(found.some(isPending) ? [PENDING] : [])],
    isInParked: matchers.size === 0 ? undefined : createIsInParked(services, matchers),
  };
}

const PENDING =
  'A batch that repeats a selected event is not erased, because history has not recorded its other events yet. ' +
  "In a few minutes, repeat this command with the erased events' IDs.";

const describeGaps = (unsearched: BatchSearch['unsearched']): readonly string[] =>
  [...groupBy(unsearched, ({ why }) => why)].map(([why, same]) => {
    const more = same.length > 1 ? ` and ${same.length - 1} more` : '';
    return (
      `Could not search the batch of ${nameOf(splitKey(same[0]?.key ?? ''))}${more} for resent entries: ${why}. ` +
      "Erase that event with --whole-batch, or correct the cause and repeat this command with the erased events' IDs."
    );
  });

function createIsInParked(
  { deployment }: HistoryServices,
  matchers: ReadonlyMap<string, EntryMatcher>,
): NonNullable<Resent['isInParked']> {
  /** The selected keys in each body, with their positions. The entries of a parked batch share its body, which is read once. */
  const bodies = new Map<string, readonly { readonly key: string; readonly position: number }[]>();
  return async (deadLetter, keys) => {
    if (deadLetter.kind !== 'event') return false;
    const { envelope } = deadLetter;
    const matcher = envelope.itemIndex === undefined ? undefined : matchers.get(originalSource(envelope.source));
    if (matcher === undefined) return false;
    const id = `${envelope.source}#${bodyHashOf(deadLetter)}`;
    const bytes = bodies.has(id) ? undefined : await (await deployment.parked()).readBody(deadLetter);
    if (bytes !== undefined) {
      const entries = (await matcher.entriesIn({ ...envelope, body: { kind: 'inline', bytes } })) ?? [];
      bodies.set(
        id,
        entries.flatMap((entry, position) => matcher.keysOf(entry).map((key) => ({ key, position }))),
      );
    }
    // The parked entry itself is an event of its own, whatever ID its provider gave it.
    return bodies.get(id)?.some(({ key, position }) => keys.has(key) && position !== envelope.itemIndex) === true;
  };
}
