import type { DynamoDBClient } from '@aws-sdk/client-dynamodb';
import { queryAttention } from '../../../adapters/dynamodb/query-items.ts';
import type { WireItem } from '../../../adapters/dynamodb/wire-item.ts';
import { ATTENTION_SHARDS } from '../../../contract.ts';

/** Few enough to review within the two seconds that the cleanup reserves for a page. */
const PAGE_KEYS = 120;

/** Lists the inbox keys of the events and messages in the attention index, a page at a time. */
export async function* listUnfinished(
  client: Pick<DynamoDBClient, 'send'>,
  table: string,
): AsyncIterable<readonly string[]> {
  for (const status of ['parked', 'failed', 'waiting']) {
    for (let shard = 0; shard < ATTENTION_SHARDS; shard += 1) {
      let from: WireItem | undefined;
      do {
        const { items, next } = await queryAttention(client, table, `${status}#${shard}`, PAGE_KEYS, from);
        yield items.flatMap(({ id }) => id?.S ?? []);
        from = next;
      } while (from !== undefined);
    }
  }
}
