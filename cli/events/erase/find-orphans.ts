/**
 * Finds the bodies that no record refers to. A body is stored before its record, under the time of its receipt. A delivery
 * therefore leaves one behind if it crashes in between, or if a duplicate creates the record first.
 */
import { HISTORY } from '../../../lambda/contract.ts';
import { type EpochMs, seconds } from '../../../lambda/core/time.ts';
import type { HistoryRecord } from '../../../lambda/extensions/history/records/history-record.ts';
import { partitionsOf } from '../../../lambda/extensions/history/records/timeline.ts';
import { groupBy } from '../../base/group-by.ts';
import type { HistoryServices } from '../../records/event-services.ts';

const KEYS_PER_QUERY = 1000;

/** See `objectPrefixOf`. */
export const prefixOf = (bodyId: string): string => bodyId.slice(0, bodyId.lastIndexOf('/'));

/** Equal for all copies of a body. */
const withoutReceipt = (bodyId: string): string => bodyId.replace(/\/\d+-(\w+)$/, '/$1');

/** Whether the delivery of a body may still be running, and about to write its records. A request lasts 30 s at most. */
export const isInFlight = (bodyId: string, now: EpochMs): boolean =>
  now - Number.parseInt(bodyId.slice(bodyId.lastIndexOf('/') + 1), 10) < seconds(60);

/** The IDs of the separately stored bodies and tombstones with these prefixes. It reads the keys of all bodies. */
export async function listBodies(
  { history }: HistoryServices,
  prefixes: ReadonlySet<string>,
): Promise<readonly string[]> {
  const bodyIds: string[] = [];
  async function read(partition: string): Promise<void> {
    for (let from: string | undefined = '0'; from !== undefined; ) {
      const page = await history.query({ index: HISTORY.timeIndex, partition, from, limit: KEYS_PER_QUERY });
      bodyIds.push(...page.map(({ key }) => key).filter((key) => prefixes.has(prefixOf(key))));
      from = page.length < KEYS_PER_QUERY ? undefined : `${page.at(-1)?.position}0`;
    }
  }
  if (prefixes.size > 0) await Promise.all(partitionsOf('bodies').map(read));
  return bodyIds;
}

/** The stored bodies without a record that equal the body of an event, each with that event's key. */
export async function findOrphanedCopies(
  { history }: HistoryServices,
  records: readonly HistoryRecord[],
  stored: readonly string[],
): Promise<readonly { readonly bodyId: string; readonly key: string }[]> {
  const byName = groupBy(records, ({ bodyId = '' }) => withoutReceipt(bodyId));
  const copies: { readonly bodyId: string; readonly key: string }[] = [];
  for (const bodyId of stored) {
    const owners = byName.get(withoutReceipt(bodyId))?.filter((record) => record.bodyId !== bodyId) ?? [];
    if (owners.length === 0) continue;
    const references = await history.query({ index: HISTORY.bodyIndex, partition: bodyId, limit: 1 });
    if (references.length === 0) copies.push(...owners.map(({ key }) => ({ bodyId, key })));
  }
  return copies;
}
