import type { TransactWriteItem as SdkWrite, UpdateItemInput } from '@aws-sdk/client-dynamodb';
import { marshall, NumberValueImpl } from '@aws-sdk/util-dynamodb';
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import type { Work } from '../../../../lambda/oncehook.ts';
import { attempt } from '../../../../lambda/testing.ts';
import { EVENT, put, read, receiverOf } from '../../../support/flows/a-handler-receiver.ts';

const TableName = 'accounts';
const Key = marshall({ id: 'a' });
const run = (use: (work: Work) => unknown) => attempt(async (_event, work) => void (await use(work)), { body: {} });

it("commits every operation in the low-level client's format", async () => {
  const item = {
    id: 'b',
    n: 1.5,
    tags: new Set(['x']),
    ns: new Set([1]),
    list: [null, true, { deep: new Uint8Array([1]) }],
  };
  const update: UpdateItemInput = {
    TableName,
    Key,
    UpdateExpression: 'ADD balance :n',
    ExpressionAttributeValues: marshall({ ':n': 5 }),
  };
  const others: SdkWrite[] = [
    { Put: { TableName, Item: marshall(item) } },
    { Delete: { TableName, Key: marshall({ id: 'c' }) } },
    {
      ConditionCheck: {
        TableName,
        Key: marshall({ id: 'd' }),
        ConditionExpression: 'n = :n',
        ExpressionAttributeValues: marshall({ ':n': 7 }),
      },
    },
  ];
  const receiver = await receiverOf(async (_event, work) => work.write({ Update: update }, ...others));
  receiver.seed('accounts', { id: 'a', balance: 1 }, { id: 'c' }, { id: 'd', n: 7 });

  await receiver.send('shop', EVENT);

  expect(receiver.items('accounts').map(({ id }) => id)).toEqual(['a', 'd', 'b']);
  expect(receiver.get('accounts', { id: 'a' })).toEqual({ id: 'a', balance: 6 });
  expect(receiver.get('accounts', { id: 'b' })).toMatchObject({ ...item, list: [null, true, { deep: { 0: 1 } }] });
});

it('collects the same write for an item and for its marshalled form', async () => {
  const value = fc.jsonValue({ maxDepth: 3 });
  await fc.assert(
    fc.asyncProperty(value, async (data) => {
      const plain = await run((work) => work.write(put('a', { data })));
      fc.pre(plain.outcome === 'committed' && !JSON.stringify(data).includes('"constructor"'));
      const Item = marshall({ id: 'a', data }, { allowImpreciseNumbers: true });

      expect((await run((work) => work.write({ Put: { TableName, Item } }))).writes).toEqual(plain.writes);
    }),
    { numRuns: 50 },
  );
});

it('keeps all digits of a low-level number, and ignores later changes to the request', async () => {
  const ExpressionAttributeValues = { ':rate': { N: '0.12345678901234567890123456789' } };
  const receiver = await receiverOf(async (_event, work) => {
    work.write({ Delete: { TableName, Key, ConditionExpression: 'rate = :rate', ExpressionAttributeValues } });
    ExpressionAttributeValues[':rate'].N = '1';
  });
  receiver.seed('accounts', { id: 'a', rate: NumberValueImpl.from(ExpressionAttributeValues[':rate'].N) });

  await receiver.send('shop', EVENT);

  expect(receiver.items('accounts')).toEqual([]);
});

it('guards an item that was read with a low-level key, and returns plain values', async () => {
  const seen: unknown[] = [];
  const receiver = await receiverOf(async (_event, work) => {
    seen.push(await work.get({ ...read('a'), Key }));
    if (seen.length === 1) receiver.seed('accounts', { id: 'a', balance: 2 });
    work.write({ Delete: { TableName, Key: { id: 'a' } } });
  });
  receiver.seed('accounts', { id: 'a', balance: 1 });

  await receiver.send('shop', EVENT);

  expect([seen, receiver.items('accounts')]).toEqual([[{ balance: 1 }, { balance: 2 }], []]);
});

it('pages through a low-level query from a start key in either format', async () => {
  const pages: unknown[] = [];
  const query = {
    TableName: 'lines',
    KeyConditionExpression: '#o = :o',
    ExpressionAttributeNames: { '#o': 'order' },
    ExpressionAttributeValues: marshall({ ':o': 'o1' }),
    Limit: 1,
  };
  const receiver = await receiverOf(async (_event, work) => {
    const first = await work.query({ ...query, ExclusiveStartKey: marshall({ order: 'o1', n: 1 }) });
    const second = await work.query({ ...query, ExclusiveStartKey: first.LastEvaluatedKey });
    pages.push(first.Items, second.Items);
  });
  receiver.seed('lines', ...[1, 2, 3].map((n) => ({ order: 'o1', n })));

  await receiver.send('shop', EVENT);

  expect(pages).toEqual([[{ order: 'o1', n: 2 }], [{ order: 'o1', n: 3 }]]);
});

it('stores values that only look marshalled as maps if the key is plain', async () => {
  const set = { wrapperName: 'Set', type: 'String', values: ['a'] };
  const receiver = await receiverOf(async (_event, work) =>
    work.write(put('a', { size: { S: '4' }, set }), {
      Update: {
        TableName,
        Key: { id: 'b' },
        UpdateExpression: 'SET n = :n',
        ExpressionAttributeValues: { ':n': { N: '5' } },
      },
    }),
  );

  await receiver.send('shop', EVENT);

  expect(receiver.items('accounts')).toEqual([
    { id: 'a', size: { S: '4' }, set },
    { id: 'b', n: { N: '5' } },
  ]);
});

it('stores the sets of an ElectroDB entity without a client', async () => {
  class DynamoDBSet {
    wrapperName = 'Set';
    values = ['a', 'b'];
  }

  const { writes } = await run((work) => work.write(put('a', { tags: new DynamoDBSet() })));

  expect(writes).toEqual([put('a', { tags: new Set(['a', 'b']) })]);
});

it.each<[string, object, string]>([
  [
    'a plain value',
    { ExpressionAttributeValues: { ':n': 5 } },
    'ExpressionAttributeValues.:n is not an attribute value',
  ],
  ['a number that is not text', { ExpressionAttributeValues: { ':n': { N: 5 } } }, ':n.N must be a number as a string'],
  ['NaN', { ExpressionAttributeValues: { ':n': { N: 'NaN' } } }, ':n.N must be a number as a string'],
  [
    'an undefined string',
    { ExpressionAttributeValues: { ':n': { L: [{ S: undefined }] } } },
    ':n[0].S must be a string',
  ],
  [
    'an empty set',
    { ExpressionAttributeValues: { ':n': { SS: [] } } },
    ':n.SS must be a list with at least one member',
  ],
  ['a legacy condition', { Expected: { n: { Exists: false } } }, 'a transaction does not support Expected'],
])('parks a low-level write with %s, and names it', async (_name, fields, message) => {
  const { outcome, error } = await run((work) =>
    work.write({ Update: { TableName, Key, UpdateExpression: 'SET n = :n', ...fields } }),
  );

  expect([outcome, String(error)]).toEqual(['permanent', expect.stringContaining(message)]);
});

it('detects a second write to an item in the other format', async () => {
  const { error } = await run((work) => work.write(put('a'), { Delete: { TableName, Key } }));

  expect(String(error)).toContain('a second write to one item');
});
