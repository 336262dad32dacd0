import type {
  CreateTableCommandInput,
  DescribeTableCommandInput,
  DescribeTimeToLiveCommandInput,
  TransactWriteItemsCommandInput,
  UpdateTimeToLiveCommandInput,
} from '@aws-sdk/client-dynamodb';
import type {
  DescribeStreamCommandInput,
  GetRecordsCommandInput,
  GetShardIteratorCommandInput,
} from '@aws-sdk/client-dynamodb-streams';
import type { Change } from './change.ts';
import { NotModelled, resourceInUse, resourceNotFound, validationException } from './errors.ts';
import { createIdempotency } from './idempotency.ts';
import { batchGetItem, getItem, query, scan } from './read-commands.ts';
import { readIterator, type Stream } from './stream.ts';
import { createTable, findTable, type Table } from './table.ts';
import { transactWriteItems } from './transaction.ts';
import { deleteItem, putItem, updateItem } from './write-commands.ts';

export interface StoreOptions {
  /** Returns the time in epoch milliseconds, used for client tokens, TTL and stream records. @default Date.now */
  readonly now?: () => number;
  /** Called synchronously for every item change. */
  readonly onChange?: (change: Change) => void;
}

/** In-memory tables and the DynamoDB operations on them. */
export interface Store {
  /**
   * Applies one request in one synchronous step.
   *
   * @param action the API action name, such as `PutItem`
   * @param input the input in the SDK's format, with binary values as bytes
   * @throws the error that DynamoDB would return, or {@link NotModelled} for an unsupported action or parameter
   */
  run(action: string, input: object): object;
  /** @throws DynamoDbError if the table does not exist. */
  table(name: string | undefined): Table;
  /** When each table was created, in epoch milliseconds. A table without an entry reports no creation time. */
  readonly createdAtMs: Map<string, number>;
  /** Deletes the items whose TTL has expired. */
  expire(): void;
}

/**
 * DynamoDB does not delete an item whose TTL is more than five years in the past.
 * @see https://docs.aws.amazon.com/amazondynamodb/latest/developerguide/time-to-live-ttl-before-you-start.html
 */
const MAX_PAST_SECONDS = 5 * 365 * 24 * 60 * 60;

/**
 * Creates an in-memory DynamoDB. It evaluates expressions as the service does, with the same errors and limits, and the
 * contract tests compare it with DynamoDB Local. An unknown parameter is an error, so nothing is silently ignored.
 *
 * Not modelled: capacity, throttling, conflicts and eventual consistency. Every read sees every earlier write.
 */
export function createStore({ now = Date.now, onChange = () => {} }: StoreOptions = {}): Store {
  const tables = new Map<string, Table>();
  const timesToLive = new Map<string, string>();
  const createdAtMs = new Map<string, number>();
  const once = createIdempotency(now);
  let latest = 0;

  const noteChange: Parameters<typeof createTable>[1] = (change, known) => {
    const { n = latest + 1, atMs = now(), isExpiry = false } = known;
    const noted = { ...change, n, atMs, isExpiry };
    latest = n;
    onChange(noted);
    return noted;
  };

  const describe = ({ name, input, rows, stream }: Table): object => ({
    ...input,
    TableStatus: 'ACTIVE',
    ...(createdAtMs.has(name) && { CreationDateTime: Number(createdAtMs.get(name)) / 1000 }),
    ItemCount: rows.size,
    ...(stream !== undefined && { LatestStreamArn: stream.arn }),
  });

  function findStream(arn: string | undefined): Stream {
    const stream = [...tables.values()].find((table) => table.stream?.arn === arn)?.stream;
    if (stream === undefined) throw resourceNotFound();
    return stream;
  }

  const actions = {
    CreateTable(input: CreateTableCommandInput) {
      const table = createTable(input, noteChange);
      if (tables.has(table.name)) throw resourceInUse(table.name);
      tables.set(table.name, table);
      createdAtMs.set(table.name, now());
      return { TableDescription: describe(table) };
    },
    DescribeTable: (input: DescribeTableCommandInput) => ({ Table: describe(findTable(tables, input.TableName)) }),
    ListTables: () => ({ TableNames: [...tables.keys()].sort() }),
    UpdateTimeToLive(input: UpdateTimeToLiveCommandInput) {
      const { name } = findTable(tables, input.TableName);
      const { Enabled: isEnabled, AttributeName: attribute } = input.TimeToLiveSpecification ?? {};
      if (attribute === undefined) throw validationException('AttributeName must not be null');
      if (isEnabled === true) timesToLive.set(name, attribute);
      else timesToLive.delete(name);
      return { TimeToLiveSpecification: input.TimeToLiveSpecification };
    },
    DescribeTimeToLive(input: DescribeTimeToLiveCommandInput) {
      const attribute = timesToLive.get(findTable(tables, input.TableName).name);
      const state = attribute === undefined ? {} : { AttributeName: attribute };
      return {
        TimeToLiveDescription: { TimeToLiveStatus: attribute === undefined ? 'DISABLED' : 'ENABLED', ...state },
      };
    },
    PutItem: putItem.bind(undefined, tables),
    UpdateItem: updateItem.bind(undefined, tables),
    DeleteItem: deleteItem.bind(undefined, tables),
    GetItem: getItem.bind(undefined, tables),
    BatchGetItem: batchGetItem.bind(undefined, tables),
    TransactWriteItems(input: TransactWriteItemsCommandInput) {
      once(input, () => transactWriteItems(tables, input));
      return {};
    },
    Scan: scan.bind(undefined, tables),
    Query: query.bind(undefined, tables),
    DescribeStream: (input: DescribeStreamCommandInput) => findStream(input.StreamArn).describe(),
    GetShardIterator: (input: GetShardIteratorCommandInput) => ({
      ShardIterator: findStream(input.StreamArn).iterator(input),
    }),
    GetRecords(input: GetRecordsCommandInput) {
      const { arn, after } = readIterator(input.ShardIterator);
      return findStream(arn).records(after, input.Limit);
    },
  };
  const byName = new Map(Object.entries(actions));

  return {
    run(name, input) {
      const action = byName.get(name);
      if (action === undefined) throw new NotModelled(`the operation ${name}`);
      // The cast is safe because each action validates its own input.
      return (action as (input: object) => object)(input);
    },
    createdAtMs,
    table: (name) => findTable(tables, name),
    expire() {
      const nowSeconds = now() / 1000;
      for (const [name, attribute] of timesToLive) {
        const table = findTable(tables, name);
        for (const [key, item] of table.rows) {
          const endsAt = Number(item[attribute]?.N ?? Number.NaN);
          if (endsAt > nowSeconds || !(endsAt > nowSeconds - MAX_PAST_SECONDS)) continue;
          table.write(key, undefined, { isExpiry: true });
        }
      }
    },
  };
}
