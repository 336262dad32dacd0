import { type DynamoDBClient, QueryCommand, type QueryCommandInput } from '@aws-sdk/client-dynamodb';
import { INBOX } from '../../contract.ts';
import type { WireItem } from './wire-item.ts';

/**
 * Queries until it has `limit` items or the result ends. A response can be short or empty although more items follow.
 *
 * @returns The items and, unless the result is known to have ended, the start key of the rest.
 * @see https://docs.aws.amazon.com/amazondynamodb/latest/developerguide/Query.Pagination.html
 */
export async function queryItems(
  client: Pick<DynamoDBClient, 'send'>,
  input: Omit<QueryCommandInput, 'Limit' | 'ExclusiveStartKey'>,
  limit: number,
  start?: WireItem,
): Promise<{ readonly items: readonly WireItem[]; readonly next: WireItem | undefined }> {
  const items: WireItem[] = [];
  let next = start;
  do {
    const page = await client.send(
      new QueryCommand({
        ...input,
        Limit: limit - items.length,
        ...(next !== undefined && { ExclusiveStartKey: next }),
      }),
    );
    items.push(...(page.Items ?? []));
    next = page.LastEvaluatedKey;
  } while (next !== undefined && items.length < limit);
  return { items, next };
}

/** Queries one partition of the inbox's attention index, such as `failed#3`. */
export const queryAttention = (
  client: Pick<DynamoDBClient, 'send'>,
  table: string,
  partition: string,
  limit: number,
  start?: WireItem,
): ReturnType<typeof queryItems> =>
  queryItems(
    client,
    {
      TableName: table,
      IndexName: INBOX.attentionIndex,
      KeyConditionExpression: `${INBOX.attentionAttribute} = :attention`,
      ExpressionAttributeValues: { ':attention': { S: partition } },
    },
    limit,
    start,
  );
