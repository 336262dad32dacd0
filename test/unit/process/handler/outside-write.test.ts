import { DynamoDB } from '@aws-sdk/client-dynamodb';
import { expect, it } from 'vitest';
import { type Handler, onceConsumer } from '../../../../lambda/oncehook.ts';
import { testSchedules } from '../../../../packages/local/testing.ts';
import { captureWarnings, EVENT, put, receiverOf } from '../../../support/flows/a-handler-receiver.ts';

const Item = { id: { S: 'private' } };
const ownPut = async () => void (await new DynamoDB().putItem({ TableName: 'accounts', Item }));
const open = (paid: Handler, more: object = {}) => receiverOf(paid, {}, { redirectSdk: true, ...more });

it.each<[string, Handler]>([
  ['a put', ownPut],
  [
    'a transaction',
    async () =>
      void (await new DynamoDB().transactWriteItems({ TransactItems: [{ Put: { TableName: 'accounts', Item } }] })),
  ],
  [
    'a write beside a step',
    async (_event, work) => void (await Promise.all([work.step('a', async () => 1), ownPut()])),
  ],
  ['a write after a step', (_event, work) => work.step('a', async () => 1).then(ownPut)],
])('prints outside-write for %s, and keeps the outcome', async (_write, paid) => {
  const printed = captureWarnings();
  const receiver = await open(paid);

  const { outcome, warnings } = await receiver.send('shop', EVENT);

  expect([outcome, warnings, printed()]).toEqual([
    'processed',
    undefined,
    expect.stringMatching(/outside-write.*shop#evt_1/),
  ]);
  expect(printed()).not.toContain('private');
});

it("prints it for a consumer's write", async () => {
  const printed = captureWarnings();
  const receiver = await open(async (_event, work) => work.emit('mail', {}), { consumer: onceConsumer(ownPut) });
  await receiver.send('shop', EVENT);

  await receiver.drain();

  expect(printed()).toMatch(/outside-write.*outbox:/);
});

it('prints it once for all schedules', async () => {
  const printed = captureWarnings();

  await testSchedules({
    receiver: () => open(ownPut),
    events: [{ source: 'shop', body: EVENT }],
    check: ({ items }) => expect(items('accounts')).toHaveLength(1),
  });

  expect(printed().match(/outside-write/g)).toHaveLength(1);
});

it.each<[string, Handler]>([
  ['a read', async () => void (await new DynamoDB().getItem({ TableName: 'accounts', Key: Item }))],
  ['a write in a step', (_event, work) => work.step('a', ownPut)],
  ['a commit', async (_event, work) => work.write(put('a'))],
])('prints nothing for %s', async (_call, paid) => {
  const printed = captureWarnings();
  const receiver = await open(paid);

  expect([(await receiver.send('shop', EVENT)).outcome, printed()]).toEqual(['processed', '[]']);
});

it("prints nothing for the test's own write while a handler waits", async () => {
  const printed = captureWarnings();
  const started = Promise.withResolvers<void>();
  const written = started.promise.then(ownPut);
  const receiver = await open(async () => {
    started.resolve();
    await written;
  });

  expect([(await receiver.send('shop', EVENT)).outcome, printed()]).toEqual(['processed', '[]']);
});
