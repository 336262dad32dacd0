/** Recognizes the selected entries of one source in any of its batches. */
import { isBodyEventId, withoutDigest } from '../../../lambda/core/inbox/inbox-key.ts';
import type { AnyPreset } from '../../../lambda/providers/engine/preset.ts';
import type { LoadedPayload } from '../../aws/operator-history.ts';
import { groupBy } from '../../base/group-by.ts';
import { type EntryIdentity, identifyEntries } from '../../records/batch-entries.ts';
import type { HistoryServices } from '../../records/event-services.ts';
import { type KnownEvent, summaryOf } from '../../records/event-summary.ts';
import { inGroups } from './in-groups.ts';

export interface EntryMatcher {
  readonly hasDefinition: boolean;
  /** @returns `undefined` if the body cannot be split. */
  entriesIn(loaded: LoadedPayload): Promise<readonly EntryIdentity[] | undefined>;
  /** The keys of the selected events of which the entry is a copy. */
  keysOf(entry: EntryIdentity): readonly string[];
  /** Notes that an entry became another event, even if its provider gave it a selected entry's ID. */
  exclude(hash: string | undefined): void;
}

export async function createEntryMatcher(
  services: HistoryServices,
  provider: AnyPreset | undefined,
  selected: readonly KnownEvent[],
): Promise<EntryMatcher> {
  const entriesIn: EntryMatcher['entriesIn'] = async (loaded) =>
    typeof loaded === 'string' || provider === undefined ? undefined : identifyEntries(loaded, provider);
  const wanted = await identifySelected(services, selected, entriesIn);
  const [byHash, byId] = [groupBy(wanted, ({ hash }) => hash), groupBy(wanted, ({ id }) => id)];
  const others = new Set<string | undefined>();
  return {
    hasDefinition: provider !== undefined,
    entriesIn,
    keysOf({ id, hash }) {
      const equal = hash === undefined ? undefined : byHash.get(hash);
      return (equal ?? (id === undefined || others.has(hash) ? undefined : byId.get(id)) ?? []).map(({ key }) => key);
    },
    exclude: (hash) => void others.add(hash),
  };
}

/** An erased event has no payload. Its row still has its hash, and its ID is the provider's unless its source changed it. */
async function identifySelected(
  { history }: HistoryServices,
  selected: readonly KnownEvent[],
  entriesIn: EntryMatcher['entriesIn'],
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
