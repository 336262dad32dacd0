import {
  BatchGetItemCommand,
  type DynamoDBClient,
  GetItemCommand,
  UpdateItemCommand,
  type UpdateItemCommandInput,
} from '@aws-sdk/client-dynamodb';
import { queryItems } from '../../../adapters/dynamodb/query-items.ts';
import { itemOf } from '../../../adapters/dynamodb/send-commit.ts';
import { isConditionFailed } from '../../../adapters/dynamodb/translate-error.ts';
import { HISTORY } from '../../../contract.ts';
import { MAX_KEYS_AT_ONCE } from '../../../core/inbox/inbox-record.ts';
import type { EpochMs } from '../../../core/time.ts';
import type { HistoryRecord } from '../records/history-record.ts';
import type { SlotWrites } from '../records/route-response.ts';
import {
  buildReplace,
  buildSave,
  decodeHistoryRecord,
  decodePayload,
  decodeResponseBodies,
  metadataOnly,
  type StoredPayload,
  withResponseBodies,
} from './history-item.ts';

/** A range of one index partition. */
export interface IndexQuery {
  readonly index: string;
  readonly partition: string;
  /** Inclusive. @default the first position */
  readonly from?: string | undefined;
  /** Inclusive. @default the last position */
  readonly to?: string | undefined;
  readonly newestFirst?: boolean;
  readonly limit: number;
}

export interface IndexEntry {
  readonly key: string;
  readonly position: string;
}

/** The history table. Errors are the SDK's: functions retry all of them, and the CLI explains them. */
export interface HistoryTable {
  /** Strongly consistent. */
  read(key: string): Promise<HistoryRecord | undefined>;
  /** Strongly consistent. */
  readMany(keys: readonly string[]): Promise<ReadonlyMap<string, HistoryRecord>>;
  readPayload(key: string): Promise<StoredPayload | undefined>;
  /** Returns the response bodies, keyed by the time of each response. */
  readResponseBodies(key: string): Promise<ReadonlyMap<EpochMs, Uint8Array>>;
  /** @returns `false` if the stored revision is no longer the record's. */
  save(record: HistoryRecord, payload?: StoredPayload | 'erase', slots?: SlotWrites): Promise<boolean>;
  /** Saves a change without a read, if the stored record is `expected`. Otherwise it returns that, as `create` does. */
  replace(expected: HistoryRecord, record: HistoryRecord): Promise<'saved' | HistoryRecord | undefined>;
  /**
   * Saves a record's first revision. If the record exists, returns it instead, which needs permission to read payloads.
   */
  create(record: HistoryRecord, payload: StoredPayload | undefined): Promise<'saved' | HistoryRecord | undefined>;
  /** Eventually consistent. It returns fewer than `limit` entries only if the range has no more. */
  query(query: IndexQuery): Promise<readonly IndexEntry[]>;
}

/** How many unprocessed keys are read singly. Reading all of them would make a throttled search twice as slow. */
const SINGLE_READS = 5;

export function createHistoryTable(client: Pick<DynamoDBClient, 'send'>, table: string): HistoryTable {
  const itemAt = (key: string) => ({ TableName: table, Key: { id: { S: key } }, ConsistentRead: true });

  async function read(key: string): Promise<HistoryRecord | undefined> {
    const { Item } = await client.send(new GetItemCommand({ ...itemAt(key), ...metadataOnly() }));
    return Item === undefined ? undefined : decodeHistoryRecord(Item);
  }

  async function updateOrReturn(input: UpdateItemCommandInput): Promise<'saved' | HistoryRecord | undefined> {
    try {
      await client.send(new UpdateItemCommand({ ...input, ReturnValuesOnConditionCheckFailure: 'ALL_OLD' }));
      return 'saved';
    } catch (error) {
      if (!isConditionFailed(error)) throw error;
      const item = itemOf(error);
      return item && decodeHistoryRecord(item);
    }
  }

  return {
    read,
    async readMany(keys) {
      const left = [...new Set(keys)].map((key) => ({ id: { S: key } }));
      const records: HistoryRecord[] = [];
      while (left.length > 0) {
        const Keys = left.splice(0, MAX_KEYS_AT_ONCE);
        const { Responses, UnprocessedKeys } = await client.send(
          new BatchGetItemCommand({ RequestItems: { [table]: { Keys, ConsistentRead: true, ...metadataOnly() } } }),
        );
        records.push(...(Responses?.[table] ?? []).map(decodeHistoryRecord));
        // Unprocessed keys mean that the table is throttled. Read a few one at a time, which is slower and uses the
        // SDK's backoff.
        const unprocessed = (UnprocessedKeys?.[table]?.Keys ?? []).map(({ id }) => id?.S ?? '');
        left.unshift(...unprocessed.splice(SINGLE_READS).map((key) => ({ id: { S: key } })));
        for (const key of unprocessed) {
          const record = await read(key);
          if (record !== undefined) records.push(record);
        }
      }
      return new Map(records.map((record) => [record.key, record]));
    },
    async readPayload(key) {
      const { Item } = await client.send(new GetItemCommand(itemAt(key)));
      return Item === undefined ? undefined : decodePayload(Item);
    },
    async readResponseBodies(key) {
      // The record is read again together with the bodies, because a later attempt may have overwritten one of the body
      // attributes.
      const { Item } = await client.send(new GetItemCommand({ ...itemAt(key), ...withResponseBodies() }));
      return Item === undefined ? new Map() : decodeResponseBodies(Item);
    },
    async save(record, payload, slots) {
      try {
        await client.send(new UpdateItemCommand(buildSave(table, record, payload, slots)));
        return true;
      } catch (error) {
        if (isConditionFailed(error)) return false;
        throw error;
      }
    },
    replace: (expected, record) => updateOrReturn(buildReplace(table, expected, record)),
    create: async (record, payload) => (await updateOrReturn(buildSave(table, record, payload))) ?? read(record.key),
    async query({ index, partition, from = '0', to = 'z', newestFirst = false, limit }) {
      if (from > to) return [];
      const input = {
        TableName: table,
        IndexName: index,
        KeyConditionExpression: '#partition = :partition AND #position BETWEEN :from AND :to',
        ExpressionAttributeNames: { '#partition': index, '#position': HISTORY.indexSortKey },
        ExpressionAttributeValues: { ':partition': { S: partition }, ':from': { S: from }, ':to': { S: to } },
        ScanIndexForward: !newestFirst,
      };
      const { items } = await queryItems(client, input, limit);
      return items.map((item) => ({ key: item['id']?.S ?? '', position: item[HISTORY.indexSortKey]?.S ?? '' }));
    },
  };
}
