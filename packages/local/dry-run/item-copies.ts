/**
 * In-memory copies of the deployed tables. Each item is copied once, before the first request that touches it, so an
 * event sees the writes of the events before it.
 */
import type {
  DescribeTableCommandOutput,
  GetItemCommandOutput,
  QueryCommandInput,
  QueryCommandOutput,
} from '@aws-sdk/client-dynamodb';
import type { TableRead } from '../../../cli/base/dry-run-protocol.ts';
import type { WireItem } from '../../../lambda/adapters/dynamodb/wire-item.ts';
import type { Change } from '../services/dynamodb/embedded/change.ts';
import { parseDecimal } from '../services/dynamodb/embedded/decimal.ts';
import { NotModelled } from '../services/dynamodb/embedded/errors.ts';
import { attributesOfKey, encodeKeyValue } from '../services/dynamodb/embedded/key-schema.ts';
import { createStore, type Store } from '../services/dynamodb/embedded/store.ts';
import type { TestTable } from '../testing/api.ts';
import { buildCreateTable } from '../testing/tables.ts';
import type { Version } from './earlier-versions.ts';
import type { Refusals } from './guards.ts';

export interface CopyOptions {
  /** The names of the deployed tables, by their keys in the `tables` prop. */
  readonly tables: Readonly<Record<string, string>>;
  /** Oncehook's tables, by name. They are empty for each attempt. */
  readonly own: Readonly<Record<string, TestTable>>;
  readonly read: (read: TableRead) => Promise<object>;
  readonly refusals: Refusals;
}

export interface ItemCopies {
  readonly store: Store;
  /** The current event's net changes to the application's tables. */
  readonly changes: Map<string, Change>;
  /** Copies what a request needs. It tries each read on the copy first, so that no invalid request is sent to AWS. */
  prepare(action: string, request: Request): Promise<unknown>;
  /** Runs a request on the copies, and notes a refusal if they do not support it. */
  run(action: string, input: object): object;
  keyOf(table: string, item: WireItem): WireItem;
  /** Runs a synchronous task whose writes are not changes of the event. */
  unrecorded<Result>(task: () => Result): Result;
  /** Puts back these versions without noting a change, and returns the versions that they replace. */
  restore(versions: readonly Version[]): readonly Version[];
}

/** DynamoDB takes 1.0 and 1 for the same key. */
export const idOf = (value: WireItem[string]): string =>
  value.N ? parseDecimal(value.N).toFixed() : encodeKeyValue(value);

/** The parts of any request that say which items it touches. */
export interface Request extends Partial<QueryCommandInput> {
  readonly Key?: WireItem;
  readonly Item?: WireItem;
  readonly ConditionExpression?: string;
  readonly TransactItems?: readonly Readonly<Record<string, Request>>[];
}

export function createItemCopies({ tables, own, read, refusals }: CopyOptions): ItemCopies {
  const names = new Set(Object.values(tables));
  const changes = new Map<string, Change>();
  let isRecording = true;
  const store = createStore({
    onChange(change) {
      const id = `${change.table} ${change.key}`;
      if (isRecording && names.has(change.table)) changes.set(id, { ...change, old: (changes.get(id) ?? change).old });
    },
  });
  for (const [name, table] of Object.entries(own)) store.run('CreateTable', buildCreateTable(name, table));

  function unrecorded<Result>(task: () => Result): Result {
    isRecording = false;
    try {
      return task();
    } finally {
      isRecording = true;
    }
  }

  function run(action: string, input: object): object {
    try {
      return store.run(action, input);
    } catch (error) {
      if (error instanceof NotModelled) refusals.note(`calls ${action} in a way that the copies do not support`);
      throw error;
    }
  }

  const started = new Map<string, Promise<void>>();
  const onceFor = (what: readonly unknown[], task: () => Promise<void>): Promise<void> =>
    started.getOrInsertComputed(JSON.stringify(what), () => task());

  const keyOf = (table: string, item: WireItem): WireItem =>
    Object.fromEntries(
      attributesOfKey(store.table(table).schema).flatMap(({ name }) => (item[name] ? [[name, item[name]]] : [])),
    );

  async function createTable(TableName: string): Promise<void> {
    const { Table }: Partial<DescribeTableCommandOutput> = await read({
      action: 'DescribeTable',
      input: { TableName },
    });
    const { KeySchema = [], AttributeDefinitions = [] } = Table ?? {};
    // No index is queried. These only reject a write that gives a key of any deployed index an invalid value.
    const GlobalSecondaryIndexes = AttributeDefinitions.filter(
      ({ AttributeName }) => !KeySchema.some((key) => key.AttributeName === AttributeName),
    ).map(({ AttributeName }) => ({
      IndexName: `(an index on ${AttributeName})`,
      KeySchema: [{ AttributeName, KeyType: 'HASH' }],
      Projection: { ProjectionType: 'KEYS_ONLY' },
    }));
    store.run('CreateTable', { TableName, KeySchema, AttributeDefinitions, GlobalSecondaryIndexes });
  }

  /** @param found The deployed item, if a query has already read it. */
  function copyItem(TableName: string, Key: WireItem, found?: WireItem): Promise<void> {
    return onceFor(['item', TableName, Object.values(Key).map(idOf)], async () => {
      const input = { TableName, Key, ConsistentRead: true };
      const { Item }: Partial<GetItemCommandOutput> = found
        ? { Item: found }
        : await read({ action: 'GetItem', input });
      try {
        if (Item !== undefined) unrecorded(() => store.run('PutItem', { TableName, Item }));
      } catch (error) {
        refusals.note(`reads an item that cannot be copied: ${error}`);
      }
    });
  }

  /** Copies everything that the key condition matches, so that the copy can apply the filter and the limit. */
  function copyQuery(TableName: string, request: Request): Promise<void> {
    const words = new Set(request.KeyConditionExpression?.match(/[#:]\w+/g));
    const used = (all: object = {}): object | undefined => {
      const entries = Object.entries(all).filter(([word]) => words.has(word));
      return entries.length === 0 ? undefined : Object.fromEntries(entries);
    };
    const query = {
      TableName,
      KeyConditionExpression: request.KeyConditionExpression,
      ExpressionAttributeNames: used(request.ExpressionAttributeNames),
      ExpressionAttributeValues: used(request.ExpressionAttributeValues),
      ConsistentRead: true,
    };
    return onceFor(['query', query], async () => {
      let from: WireItem | undefined;
      do {
        const input = { ...query, ExclusiveStartKey: from };
        const page: Partial<QueryCommandOutput> = await read({ action: 'Query', input });
        for (const item of page.Items ?? []) await copyItem(TableName, keyOf(TableName, item), item);
        from = page.LastEvaluatedKey;
      } while (from !== undefined);
    });
  }

  async function prepare(action: string, request: Request): Promise<unknown> {
    const { TableName = '', TransactItems = [] } = request;
    if (action === 'TransactWriteItems')
      return Promise.all(TransactItems.flatMap(Object.values).map((each) => prepare('PutItem', each)));
    if (Object.hasOwn(own, TableName)) return;
    if (!/^((Get|Put|Update|Delete)Item|Query)$/.test(action)) refusals.refuse(`calls DynamoDB's ${action}`);
    if (!names.has(TableName)) refusals.refuse(`uses the table ${TableName}, which is not in the deployed tables prop`);
    if (request.IndexName !== undefined) refusals.refuse('queries an index');
    await onceFor(['table', TableName], () => createTable(TableName));
    if (action === 'Query') {
      run('Query', request);
      return copyQuery(TableName, request);
    }
    const Key = keyOf(TableName, request.Key ?? request.Item ?? {});
    run('GetItem', { TableName, Key });
    return copyItem(TableName, Key);
  }

  function restore(versions: readonly Version[]): readonly Version[] {
    const replaced = versions.map(({ table, key }) => ({ table, key, old: store.table(table).rows.get(key) }));
    for (const { table, key, old } of versions) unrecorded(() => store.table(table).write(key, old));
    return replaced;
  }

  return { store, changes, prepare, run, keyOf, unrecorded, restore };
}
