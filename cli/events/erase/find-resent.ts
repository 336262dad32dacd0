/** Finds the other stored bodies that contain the selected events, because their provider has resent them. */
import { originalSource } from '../../../lambda/core/repair.ts';
import { bodyHashOf, type DeadLetter } from '../../../lambda/keep/dead-letter.ts';
import { groupBy } from '../../base/group-by.ts';
import { readProviders } from '../../records/batch-entries.ts';
import type { HistoryServices } from '../../records/event-services.ts';
import { type KnownEvent, splitKey, summaryOf } from '../../records/event-summary.ts';
import { nameOf } from '../../records/report.ts';
import { findOrphanedCopies } from './find-orphans.ts';
import { type BatchSearch, searchBatches } from './search-batches.ts';

export interface Resent {
  /** For the key of a selected event, the IDs of the other bodies in history that contain it. */
  readonly bodyIds: ReadonlyMap<string, readonly string[]>;
  /** What could not be searched. */
  readonly gaps: readonly string[];
  /** Whether another event's parked batch contains a selected entry. Absent if no entry is selected. */
  readonly isInParked: ((deadLetter: DeadLetter) => Promise<boolean>) | undefined;
}

export const isBatchEntry = ({ record, inbox }: KnownEvent): boolean =>
  (record?.itemIndex ?? inbox?.row.entryHash) !== undefined;

/** The IDs of the separately stored bodies that contain the event. */
export const bodiesOf = (event: KnownEvent, { bodyIds }: Pick<Resent, 'bodyIds'>): readonly string[] =>
  [event.record?.bodyId ?? [], bodyIds.get(summaryOf(event).key) ?? []].flat();

export async function findResent(services: HistoryServices, events: readonly KnownEvent[]): Promise<Resent> {
  const searches = new Map<string, BatchSearch>();
  const bySource = groupBy(events.filter(isBatchEntry), (event) => originalSource(summaryOf(event).source));
  for (const [source, entries] of bySource)
    searches.set(source, await searchBatches(services, source, (await readProviders(services))(source), entries));

  const found = groupBy(
    [...searches.values()].flatMap(({ found }) => found),
    ({ key }) => key,
  );
  const bodies = events.map((event) => {
    const { key } = summaryOf(event);
    const resent = (found.get(key) ?? []).map(({ bodyId }) => bodyId);
    return { key, resent, all: resent.concat(event.record?.bodyId ?? []) };
  });
  const copiesOf = await findOrphanedCopies(services, new Set(bodies.flatMap(({ all }) => all)));
  return {
    bodyIds: new Map(bodies.map(({ key, resent, all }) => [key, [...new Set([...resent, ...all.flatMap(copiesOf)])]])),
    gaps: describeGaps([...searches.values()].flatMap(({ unsearched }) => unsearched)),
    isInParked: searches.size === 0 ? undefined : createIsInParked(services, searches),
  };
}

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
  searches: ReadonlyMap<string, BatchSearch>,
): NonNullable<Resent['isInParked']> {
  /** The entries of a parked batch share its body, which is read once. */
  const positions = new Map<string, readonly number[]>();
  return async (deadLetter) => {
    if (deadLetter.kind !== 'event') return false;
    const { envelope } = deadLetter;
    const search = envelope.itemIndex === undefined ? undefined : searches.get(originalSource(envelope.source));
    if (search === undefined) return false;
    const id = `${envelope.source}#${bodyHashOf(deadLetter)}`;
    const bytes = positions.has(id) ? undefined : await (await deployment.parked()).readBody(deadLetter);
    if (bytes !== undefined)
      positions.set(id, await search.positionsIn({ ...envelope, body: { kind: 'inline', bytes } }));
    // The parked entry itself is an event of its own, whatever ID its provider gave it.
    return positions.get(id)?.some((position) => position !== envelope.itemIndex) === true;
  };
}
