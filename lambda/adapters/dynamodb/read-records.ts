import { BatchGetItemCommand, type DynamoDBClient } from '@aws-sdk/client-dynamodb';
import { fullJitter } from '../../core/backoff.ts';
import { encodeItem } from '../../core/encoding/attribute-value.ts';
import { type ListedRow, MAX_KEYS_AT_ONCE } from '../../core/inbox/inbox-record.ts';
import type { Clock } from '../../core/ports.ts';
import { milliseconds, seconds } from '../../core/time.ts';
import { systemChance, systemClock } from '../system.ts';
import { isRow } from './inbox-item.ts';
import { decodeListed } from './inbox-record.ts';
import type { WireItem } from './wire-item.ts';

/** Reads any number of inbox records by key, with strong consistency. Absent records are omitted. */
export type ReadRecords = (keys: readonly string[]) => Promise<ReadonlyMap<string, ListedRow>>;

export const createReadRecords = (...args: Parameters<typeof createReadItems>): ReadRecords => {
  const readItems = createReadItems(...args);
  return async (keys) => new Map([...(await readItems(keys))].map(([key, item]) => [key, decodeListed(item)]));
};

/** Like {@link createReadRecords}, but the items are not decoded. */
export const createReadItems =
  (
    client: Pick<DynamoDBClient, 'send'>,
    table: string,
    clock: Pick<Clock, 'sleep'> = systemClock,
    random: () => number = systemChance.random,
  ): ((keys: readonly string[]) => Promise<ReadonlyMap<string, WireItem>>) =>
  async (keys) => {
    const rows = new Map<string, WireItem>();
    const left = [...new Set(keys)].map((key): WireItem => encodeItem({ id: key }));
    let throttled = 0;
    while (left.length > 0) {
      // Unprocessed keys mean that the table is throttled.
      if (throttled > 0) await clock.sleep(fullJitter(throttled - 1, milliseconds(50), seconds(2), random()));
      const Keys = left.splice(0, MAX_KEYS_AT_ONCE);
      const response = await client.send(
        new BatchGetItemCommand({ RequestItems: { [table]: { Keys, ConsistentRead: true } } }),
      );
      for (const item of response.Responses?.[table]?.filter(isRow) ?? []) rows.set(item['id']?.S ?? '', item);
      // This is paging, not a retry, and needs no deadline, because DynamoDB throws if it can read none of the keys.
      const unprocessed = response.UnprocessedKeys?.[table]?.Keys ?? [];
      left.unshift(...unprocessed);
      throttled = unprocessed.length === 0 ? 0 : throttled + 1;
    }
    return rows;
  };
