import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { openPersistentStore } from '../../../../services/dynamodb/embedded/persistent-store.ts';

const DAY_MS = 24 * 60 * 60 * 1000;
const TableName = 'rows';

let folder: string;
let file: string;
let now = 0;
const open = () => openPersistentStore(file, () => now);

beforeEach(() => {
  now = Date.parse('2026-01-01T00:00:00Z');
  folder = mkdtempSync(join(tmpdir(), 'oncehook-test-'));
  file = join(folder, 'dynamodb.jsonl');
});
afterEach(() => rmSync(folder, { recursive: true }));

function createTable(store: ReturnType<typeof open>): string {
  store.run('CreateTable', {
    TableName,
    KeySchema: [{ AttributeName: 'id', KeyType: 'HASH' }],
    AttributeDefinitions: [{ AttributeName: 'id', AttributeType: 'S' }],
    StreamSpecification: { StreamEnabled: true, StreamViewType: 'NEW_AND_OLD_IMAGES' },
  });
  const { Table } = store.run('DescribeTable', { TableName }) as { Table: { LatestStreamArn: string } };
  return Table.LatestStreamArn;
}

const put = (store: ReturnType<typeof open>, n: number, id = 'a') =>
  store.run('PutItem', { TableName, Item: { id: { S: id }, n: { N: String(n) } } });

interface StreamRecord {
  readonly eventName: string;
  readonly dynamodb: {
    readonly SequenceNumber: string;
    readonly NewImage?: { readonly n: { readonly N: string } };
    readonly OldImage?: { readonly n: { readonly N: string } };
  };
  readonly userIdentity?: object;
}

/** Reads the stream after a sequence number, or from the start. */
function read(store: ReturnType<typeof open>, StreamArn: string, after?: string): readonly StreamRecord[] {
  const start =
    after === undefined
      ? { ShardIteratorType: 'TRIM_HORIZON' }
      : { ShardIteratorType: 'AFTER_SEQUENCE_NUMBER', SequenceNumber: after };
  const iterator = store.run('GetShardIterator', { StreamArn, ...start });
  return (store.run('GetRecords', iterator) as { Records: readonly StreamRecord[] }).Records;
}

const imagesOf = (records: readonly StreamRecord[]) =>
  records.map(({ dynamodb: { OldImage, NewImage } }) => [OldImage?.n.N, NewImage?.n.N]);

describe('a persistent store', () => {
  it('reads and updates an item with an empty map key, which an earlier release accepted', () => {
    const Key = { id: { S: 'a' } };
    const first = open();
    createTable(first);
    first.run('PutItem', { TableName, Item: { ...Key, doc: { M: { unnamed: { N: '1' } } } } });
    writeFileSync(file, readFileSync(file, 'utf8').replace('unnamed', ''));
    const Item = { ...Key, doc: { M: { '': { N: '1' } } }, n: { N: '2' } };

    open().run('UpdateItem', {
      TableName,
      Key,
      UpdateExpression: 'SET n = :n',
      ExpressionAttributeValues: { ':n': Item.n },
    });

    expect(open().run('GetItem', { TableName, Key })).toEqual({ Item });
    expect(() => open().run('PutItem', { TableName, Item })).toThrow('Empty attribute name');
  });

  it("keeps a table's creation time when reopened, and invents none for a table of an earlier release", () => {
    const describeTable = () => Object(open().run('DescribeTable', { TableName })).Table;
    const createdAtSeconds = now / 1000;
    createTable(open());
    now += DAY_MS;

    expect(describeTable().CreationDateTime).toBe(createdAtSeconds);
    writeFileSync(file, readFileSync(file, 'utf8').replace(/,"atMs":\d+/, ''));
    expect(describeTable()).not.toHaveProperty('CreationDateTime');
  });

  it('restores the last 24 hours of the stream when reopened, including old images', () => {
    const store = open();
    const arn = createTable(store);
    put(store, 1);
    now += DAY_MS;
    put(store, 2);
    put(store, 3);

    now += 1000;
    const records = read(open(), arn);

    expect(imagesOf(records)).toEqual([
      ['1', '2'],
      ['2', '3'],
    ]);
    expect(records).toEqual(read(store, arn));
  });

  it('compacts away changes that are in neither a stream nor a table', () => {
    const store = open();
    createTable(store);
    for (const n of Array(100).keys()) put(store, n);
    store.run('DeleteItem', { TableName, Key: { id: { S: 'a' } } });
    put(store, 7, 'b');
    now += DAY_MS;

    open();

    expect(readFileSync(file, 'utf8').trimEnd().split('\n').slice(1)).toHaveLength(2);
  });

  it("continues the stream's sequence numbers after reopening, even if the last change was a deletion two days ago", () => {
    const store = open();
    const arn = createTable(store);
    put(store, 1);
    store.run('DeleteItem', { TableName, Key: { id: { S: 'a' } } });
    const last = read(store, arn).at(-1)?.dynamodb.SequenceNumber;
    now += 2 * DAY_MS;

    const later = open();
    put(later, 2);

    expect(imagesOf(read(later, arn, last))).toEqual([[undefined, '2']]);
  });
});

it('a journal with a damaged line is rejected without quoting the line', () => {
  writeFileSync(file, '{"kind":"change","item":{"hush\n{}\n');

  expect(open).toThrow(`${file} cannot be read. Restore it, or choose another folder: npx oncehook start --data DIR`);
});

describe('TTL expiry', () => {
  it.each([
    { endsIn: -1, left: 0 },
    { endsIn: 1, left: 1 },
    { endsIn: -5 * 365 * 24 * 60 * 60 - 1, left: 1 },
  ])('leaves $left item(s) when the TTL is $endsIn s from now', ({ endsIn, left }) => {
    const store = open();
    const arn = createTable(store);
    const TimeToLiveSpecification = { Enabled: true, AttributeName: 'endsAt' };
    store.run('UpdateTimeToLive', { TableName, TimeToLiveSpecification });
    const endsAt = { N: String(now / 1000 + endsIn) };
    store.run('PutItem', { TableName, Item: { id: { S: 'a' }, n: { N: '1' }, endsAt } });

    store.expire();

    expect(store.run('Scan', { TableName })).toMatchObject({ Count: left });
    const byService = { userIdentity: { PrincipalId: 'dynamodb.amazonaws.com', Type: 'Service' } };
    expect(read(open(), arn).slice(1)).toMatchObject(left === 1 ? [] : [{ eventName: 'REMOVE', ...byService }]);
  });
});
