/** Reads the history records of earlier releases. */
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

/** Whether an erased record still has responses or effects, which the `events erase` of 0.3.0 did not remove. */
export const isPartlyErased = async (
  { key, responses }: { readonly key: string; readonly responses?: unknown },
  readEffects: (key: string) => Promise<readonly unknown[]>,
): Promise<boolean> => responses !== undefined || (await readEffects(key)).length > 0;
