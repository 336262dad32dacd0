/**
 * Finds the copies of a body that no record refers to. A body is stored before its record, under the time of its receipt.
 * A delivery therefore leaves a copy if it crashes in between, or if a duplicate creates the record first.
 */
import { HISTORY } from '../../../lambda/contract.ts';
import { partitionsOf } from '../../../lambda/extensions/history/records/timeline.ts';
import { groupBy } from '../../base/group-by.ts';
import type { HistoryServices } from '../../records/event-services.ts';

const KEYS_PER_QUERY = 1000;

/** Equal for all copies of a body. */
const withoutReceipt = (bodyId: string): string => bodyId.replace(/\/\d+-(\w+)$/, '/$1');

/** @returns the function that gives the orphaned copies of one of the bodies. */
export async function findOrphans(
  { history }: HistoryServices,
  bodyIds: ReadonlySet<string>,
): Promise<(bodyId: string) => readonly string[]> {
  const names = new Set([...bodyIds].map(withoutReceipt));
  const orphans: string[] = [];
  async function search(partition: string): Promise<void> {
    for (let from: string | undefined = '0'; from !== undefined; ) {
      const page = await history.query({ index: HISTORY.timeIndex, partition, from, limit: KEYS_PER_QUERY });
      for (const { key } of page) {
        if (bodyIds.has(key) || !names.has(withoutReceipt(key))) continue;
        const references = await history.query({ index: HISTORY.bodyIndex, partition: key, limit: 1 });
        if (references.length === 0) orphans.push(key);
      }
      from = page.length < KEYS_PER_QUERY ? undefined : `${page.at(-1)?.position}0`;
    }
  }
  if (names.size > 0) await Promise.all(partitionsOf('bodies').map(search));
  const byName = groupBy(orphans, withoutReceipt);
  return (bodyId) => byName.get(withoutReceipt(bodyId)) ?? [];
}
