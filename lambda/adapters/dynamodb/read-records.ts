import { BatchGetItemCommand, type DynamoDBClient } from '@aws-sdk/client-dynamodb';
import { fullJitter } from '../../core/backoff.ts';
import { encodeItem } from '../../core/encoding/attribute-value.ts';
import type { ListedRow } from '../../core/inbox/inbox-record.ts';
import type { Clock } from '../../core/ports.ts';
import { milliseconds, seconds } from '../../core/time.ts';
import { systemChance, systemClock } from '../system.ts';
import { decodeListed } from './inbox-record.ts';
import type { WireItem } from './wire-item.ts';

/**
 * Reads inbox records by key with strong consistency. Absent records are omitted.
 *
 * @param keys At most `MAX_KEYS_AT_ONCE`.
 */
export type ReadRecords = (keys: readonly string[]) => Promise<ReadonlyMap<string, ListedRow>>;

export const createReadRecords =
  (
    client: Pick<DynamoDBClient, 'send'>,
    table: string,
    clock: Pick<Clock, 'sleep'> = systemClock,
    random: () => number = systemChance.random,
  ): ReadRecords =>
  async (keys) => {
    const rows = new Map<string, ListedRow>();
    let left = [...new Set(keys)].map((key): WireItem => encodeItem({ id: key }));
    for (let round = 0; left.length > 0; round += 1) {
      // Unprocessed keys mean that the table is throttled.
      if (round > 0) await clock.sleep(fullJitter(round - 1, milliseconds(50), seconds(2), random()));
      const response = await client.send(
        new BatchGetItemCommand({ RequestItems: { [table]: { Keys: left, ConsistentRead: true } } }),
      );
      for (const item of response.Responses?.[table] ?? []) rows.set(item['id']?.S ?? '', decodeListed(item));
      // The loop terminates, because DynamoDB throws if it can read none of the keys.
      left = response.UnprocessedKeys?.[table]?.Keys ?? [];
    }
    return rows;
  };
