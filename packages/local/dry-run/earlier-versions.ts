/**
 * The versions of the items that a repair could read if it overlapped the repairs before it.
 *
 * A repair without `serialize` can read before any of them commits. One with a lock can do so too, but no earlier than
 * the last repair that held the same lock.
 */
import type { WireItem } from '../../../lambda/adapters/dynamodb/wire-item.ts';

/** An item as it was before a change. */
export interface Version {
  readonly table: string;
  readonly key: string;
  readonly old: WireItem | undefined;
}

export interface EarlierVersions {
  /** Records an event's changes. */
  add(changes: readonly (Version & { readonly partition: string })[], lock: string | undefined): void;
  /** The oldest version that the holder of a lock could read, of each item in these partitions that has changed since. */
  find(partitions: readonly string[], lock: string | undefined): readonly Version[];
}

export function createEarlierVersions(): EarlierVersions {
  /** The number of planned events that held a lock. Only the first version of an item between two of them is needed. */
  let epoch = 0;
  const releasedAt = new Map<string | undefined, number>();
  const partitions = new Map<string, Map<string, (Version & { readonly epoch: number })[]>>();
  return {
    add(changes, lock) {
      for (const { partition, table, key, old } of changes) {
        const versions = partitions.getOrInsertComputed(partition, () => new Map()).getOrInsert(key, []);
        if (versions.at(-1)?.epoch !== epoch) versions.push({ table, key, old, epoch });
      }
      if (lock !== undefined) releasedAt.set(lock, ++epoch);
    },
    find(names, lock) {
      const since = releasedAt.get(lock) ?? 0;
      const items = [...new Set(names)].flatMap((name) => [...(partitions.get(name)?.values() ?? [])]);
      return items.flatMap((versions) => versions.find((each) => each.epoch >= since) ?? []);
    },
  };
}
