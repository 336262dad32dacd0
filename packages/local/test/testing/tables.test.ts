import { expect, it } from 'vitest';
import { defineSources, type Handler, standardWebhooks } from '../../../../lambda/oncehook.ts';
import { testReceiver } from '../../testing.ts';

const TableName = 'items';
const BODY = { type: 'changed' };

const open = (handle: Handler<unknown>) =>
  testReceiver({
    sources: defineSources({ shop: { provider: standardWebhooks(), on: { '*': handle } } }),
    tables: { items: { partitionKey: 'id' } },
  });

it('keeps the items and errors of concurrent receivers apart', async () => {
  await using a = await open(async (_, work) => work.write({ Put: { TableName, Item: { id: 'a' } } }));
  await using b = await open(async (_, work) => work.write({ Put: { TableName: 'other', Item: { id: 'b' } } }));
  await using c = await open(async (_, work) => work.write({ Put: { TableName, Item: { id: 'c' } } }));

  const results = await Promise.allSettled([a, b, c].map((receiver) => receiver.send('shop', BODY, { id: 'e1' })));

  expect(results.map(({ status }) => status)).toEqual(['fulfilled', 'rejected', 'fulfilled']);
  expect([a, b, c].map((receiver) => receiver.items('items'))).toEqual([[{ id: 'a' }], [], [{ id: 'c' }]]);
});

it('fails for a read that was not awaited, although the handler then awaits mocks', async () => {
  await using receiver = await open(async (_, work) => {
    void work.get({ TableName, Key: { id: 'a' }, attributes: ['n'] });
    for (let n = 0; n < 50; n += 1) await Promise.resolve();
  });

  await receiver.send('shop', BODY);

  expect(receiver.outcomes[0]?.error?.message).toContain('work.get was still running');
});
