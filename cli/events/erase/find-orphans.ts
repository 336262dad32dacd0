/**
 * Finds the bodies that no record refers to. A body is stored before its record, under the time of its receipt. A delivery
 * therefore leaves one behind if it crashes in between, or if a duplicate creates the record first.
 */
import { HISTORY } from '../../../lambda/contract.ts';
import { partitionsOf } from '../../../lambda/extensions/history/records/timeline.ts';
import { groupBy } from '../../base/group-by.ts';
import type { HistoryServices } from '../../records/event-services.ts';

const KEYS_PER_QUERY = 1000;

/** The wanted IDs of separately stored bodies and their tombstones. It reads the keys of all of them. */
export async function listBodies(
  { history }: HistoryServices,
  isWanted: (bodyId: string) => boolean,
): Promise<readonly string[]> {
  const bodyIds: string[] = [];
  async function read(partition: string): Promise<void> {
    for (let from: string | undefined = '0'; from !== undefined; ) {
      const page = await history.query({ index: HISTORY.timeIndex, partition, from, limit: KEYS_PER_QUERY });
      bodyIds.push(...page.map(({ key }) => key).filter(isWanted));
      from = page.length < KEYS_PER_QUERY ? undefined : `${page.at(-1)?.position}0`;
    }
  }
  await Promise.all(partitionsOf('bodies').map(read));
  return bodyIds;
}

/** Equal for all copies of a body. */
const withoutReceipt = (bodyId: string): string => bodyId.replace(/\/\d+-(\w+)$/, '/$1');

/** @returns the function that gives the orphaned copies of one of the bodies. */
export async function findOrphanedCopies(
  services: HistoryServices,
  bodyIds: ReadonlySet<string>,
): Promise<(bodyId: string) => readonly string[]> {
  const names = new Set([...bodyIds].map(withoutReceipt));
  const isCopy = (bodyId: string): boolean => !bodyIds.has(bodyId) && names.has(withoutReceipt(bodyId));
  const orphans: string[] = [];
  for (const copy of names.size === 0 ? [] : await listBodies(services, isCopy)) {
    const references = await services.history.query({ index: HISTORY.bodyIndex, partition: copy, limit: 1 });
    if (references.length === 0) orphans.push(copy);
  }
  const byName = groupBy(orphans, withoutReceipt);
  return (bodyId) => byName.get(withoutReceipt(bodyId)) ?? [];
}
