import { BatchGetItemCommand, type DynamoDBClient } from '@aws-sdk/client-dynamodb';
import { encodeItem } from '../../core/encoding/attribute-value.ts';
import type { ListedRow } from '../../core/inbox/inbox-record.ts';
import { decodeListed } from './inbox-record.ts';
import type { WireItem } from './wire-item.ts';

/**
 * Rows of the inbox by their keys, strongly consistent; what there is not is left out. One request, but where DynamoDB answers a
 * part.
 *
 * @param keys At most `MAX_KEYS_AT_ONCE`.
 */
export type ReadRecords = (keys: readonly string[]) => Promise<ReadonlyMap<string, ListedRow>>;

export const createReadRecords =
  (client: Pick<DynamoDBClient, 'send'>, table: string): ReadRecords =>
  async (keys) => {
    const rows = new Map<string, ListedRow>();
    let left = [...new Set(keys)].map((key): WireItem => encodeItem({ id: key }));
    while (left.length > 0) {
      const answer = await client.send(
        new BatchGetItemCommand({ RequestItems: { [table]: { Keys: left, ConsistentRead: true } } }),
      );
      for (const item of answer.Responses?.[table] ?? []) rows.set(item['id']?.S ?? '', decodeListed(item));
      // At least one was read: where none can be, DynamoDB refuses the request, and the SDK waits.
      left = answer.UnprocessedKeys?.[table]?.Keys ?? [];
    }
    return rows;
  };
