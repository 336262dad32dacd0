/** Reads the history records of earlier releases. */
import type { InboundEvent } from '../core/event.ts';
import { inboxKey } from '../core/inbox/inbox-key.ts';
import { isRepairSource } from '../core/repair.ts';
import type { EpochMs } from '../core/time.ts';

/**
 * The timeline in which release 0daabcc kept both queued and parked records. Saving a record moves it to one of today's
 * timelines, so the scheduled cleanup saves each of these.
 */
export const UNSORTED_TIMELINE = 'unfinished';

/** Adds the timeline that can still hold queued or parked records. */
export const withUnsorted = (timelines: readonly string[]): readonly string[] =>
  timelines.includes('queued') || timelines.includes('parked') ? [...timelines, UNSORTED_TIMELINE] : timelines;

/** The fields of a history record that an upgrade needs. */
interface StoredRecord {
  readonly key: string;
  readonly state: string;
  readonly types: readonly [string, ...string[]];
  readonly queuedAt?: EpochMs | undefined;
  readonly redrivenAt?: EpochMs | undefined;
}

/** Returns the record as this release would have stored it. */
export function upgradeHistoryRecord<Stored extends StoredRecord>(record: Stored): Stored {
  const { key, state, types, queuedAt, redrivenAt } = record;
  // Before 0.7.0, the type of `doctor`'s probe of GitHub had only the part before the dot.
  if (state === 'ignored' && types[0] === 'oncehook') return { ...record, types: ['oncehook.doctor'] };
  // 0.4.0 recorded only the last time that an operator queued a repair.
  const lacksQueuedAt = queuedAt === undefined && redrivenAt !== undefined && isRepairSource(key.replace(/#.*/s, ''));
  return lacksQueuedAt ? { ...record, queuedAt: redrivenAt } : record;
}

/**
 * Yields the records that an entry of a batch has under its earlier IDs, because an earlier release parked it. Other
 * entries may share such an ID, so a record counts only if it has the entry's delivery and position.
 */
export async function* recordsUnderEarlierIds<Stored extends Pick<InboundEvent, 'receivedAt' | 'itemIndex'>>(
  read: (key: string) => Promise<Stored | undefined>,
  { source, receivedAt, itemIndex, earlierIds = [] }: InboundEvent,
): AsyncIterable<Stored> {
  for (const { eventId } of earlierIds) {
    const record = await read(inboxKey(source, eventId));
    if (record?.receivedAt === receivedAt && record.itemIndex === itemIndex) yield record;
  }
}

type WithIds = Pick<InboundEvent, 'source' | 'idRule' | 'earlierIds'>;

/** The key that 0.23.1 gave an event, if its ID has changed since. */
export function formerKeyOf({ source, idRule, earlierIds }: WithIds): string | undefined {
  const former = earlierIds?.find((earlier) => earlier.idRule === idRule && earlier.onOtherBody === 'duplicate');
  return former && inboxKey(source, former.eventId);
}

/** The erasure of an event under its former key. Other events cost no read. */
export async function erasureUnderFormerId<Erasure>(
  read: (key: string) => Promise<{ readonly erased?: Erasure | undefined } | undefined>,
  event: WithIds,
): Promise<Erasure | undefined> {
  const key = formerKeyOf(event);
  return key === undefined ? undefined : (await read(key))?.erased;
}

/** Whether an erased record still has responses or effects, which the `events erase` of 0.3.0 did not remove. */
export const isPartlyErased = async (
  { key, responses }: { readonly key: string; readonly responses?: unknown },
  readEffects: (key: string) => Promise<readonly unknown[]>,
): Promise<boolean> => responses !== undefined || (await readEffects(key)).length > 0;
