/** Code that awaited each SDK call could safely reuse its request objects, so every `work` call copies its arguments. */
import { expect, it } from 'vitest';
import { attempt } from '../../../../lambda/testing.ts';
import { EVENT, receiverOf } from '../../../support/flows/a-handler-receiver.ts';

it('books each currency under the name that work.write was given', async () => {
  const receiver = await receiverOf(async (_event, work) => {
    const names = { '#b': '' };
    for (const [id, amount] of Object.entries({ eur: 100, jpy: 900 })) {
      names['#b'] = id;
      work.write({
        Update: {
          TableName: 'accounts',
          Key: { id },
          UpdateExpression: 'ADD #b :n',
          ExpressionAttributeNames: names,
          ExpressionAttributeValues: { ':n': amount },
        },
      });
    }
  });

  await receiver.send('shop', EVENT);

  expect(receiver.items('accounts')).toContainEqual({ id: 'eur', eur: 100 });
});

it('still accepts a name that is filled in after work.write', async () => {
  const receiver = await receiverOf(async (_event, work) => {
    const names: Record<string, string> = {};
    const add = { UpdateExpression: 'ADD #b :n', ExpressionAttributeValues: { ':n': 100 } };
    work.write({ Update: { TableName: 'accounts', Key: { id: 'a' }, ...add, ExpressionAttributeNames: names } });
    names['#b'] = 'eur';
  });

  await receiver.send('shop', EVENT);

  expect(receiver.items('accounts')).toEqual([{ id: 'a', eur: 100 }]);
});

it.each([
  ['plain', (bytes: Uint8Array) => ({ id: bytes, set: new Set([bytes]) })],
  ['low-level', (bytes: Uint8Array) => ({ id: { B: bytes }, set: { BS: [bytes] } })],
])('writes the bytes that a %s item had at the call', async (_format, itemOf) => {
  const bytes = Buffer.from('a');

  const { writes } = await attempt(
    async (_event, work) => {
      work.write({ Put: { TableName: 'accounts', Item: itemOf(bytes) } });
      bytes.fill('b');
    },
    { body: {} },
  );

  expect(writes[0]?.Put?.Item).toEqual({ id: Buffer.from('a'), set: new Set([Buffer.from('a')]) });
});

it('queries with the names that work.query was given', async () => {
  const receiver = await receiverOf(async (_event, work) => {
    const names = { '#k': 'id' };
    const page = work.query({
      TableName: 'accounts',
      KeyConditionExpression: '#k = :id',
      ExpressionAttributeNames: names,
      ExpressionAttributeValues: { ':id': 'a' },
    });
    names['#k'] = 'other';
    await page;
  });

  await receiver.send('shop', EVENT);

  expect(receiver.outcomes).toMatchObject([{ outcome: 'processed' }]);
});

it('copies bytes whose class has its own constructor', async () => {
  class Id extends Uint8Array {
    constructor(hex: string) {
      super(Buffer.from(hex, 'hex'));
    }
  }

  const { writes } = await attempt(
    async (_event, work) => {
      const recorded = await work.step('create', async () => new Id('bb'));
      work.write({ Put: { TableName: 'accounts', Item: { id: new Id('aa'), recorded } } });
    },
    { body: {} },
  );

  expect(writes[0]?.Put?.Item).toEqual({ id: new Id('aa'), recorded: Buffer.of(0xbb) });
});

const QUERY = { TableName: 'accounts', KeyConditionExpression: 'id = :id' };

it('queries with values that the input inherits', async () => {
  const input = Object.assign(Object.create({ ExpressionAttributeValues: { ':id': 'a' } }), QUERY);
  const receiver = await receiverOf(async (_event, work) => void (await work.query(input)));

  expect(await receiver.send('shop', EVENT)).toMatchObject({ outcome: 'processed' });
});

it.each([{}, {}])('parks a query with a cyclic value, given %j', async (options) => {
  const values: Record<string, unknown> = {};
  values[':id'] = values;
  const input = { ...QUERY, ExpressionAttributeValues: values };
  const receiver = await receiverOf(async (_event, work) => void (await work.query(input)), options);

  const { outcome, error } = await receiver.send('shop', EVENT);

  expect([outcome, error?.message]).toEqual(['parked', expect.stringContaining('nested deeper')]);
});

it('runs a step with the options that work.step was given', async () => {
  const { steps } = await attempt(
    async (_event, work) => {
      const options = { alreadyDone: async (): Promise<string | undefined> => 'found' };
      const first = work.step('first', async () => 'paid', options);
      options.alreadyDone = async () => undefined;
      await Promise.all([first, work.step('second', async () => 'paid', options)]);
    },
    { body: {} },
  );

  expect(steps).toEqual({ first: 'found', second: 'paid' });
});

it('keeps the payload and the facts that work.emit and work.alsoOnce were given', async () => {
  const attempted = await attempt(
    async (_event, work) => {
      const payment = { amount: 1 };
      work.alsoOnce('paid', payment);
      work.emit('paid', payment);
      payment.amount = 2;
    },
    { body: {} },
  );

  expect(attempted).toMatchObject({ facts: { amount: 1 }, messages: [{ payload: { amount: 1 } }] });
});
