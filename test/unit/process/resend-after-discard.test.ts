/** A discard withdraws an operator's decision to apply an event again, or to apply one that the inbox has forgotten. */
import { expect, it } from 'vitest';
import { Permanent } from '../../../lambda/oncehook.ts';
import { shopPreset } from '../../support/flows/a-receiver.ts';
import { mail } from '../../support/history/a-mailer.ts';
import { aParkingShop } from '../../support/history/a-parking-shop.ts';
import { broken } from '../../support/history/a-shared-id.ts';

type Shop = Awaited<ReturnType<typeof aParkingShop>>;

const discard = (shop: Shop) => shop.oncehook('dlq', 'discard', '--id', 'evt_1', '--reason', 'a mistake');
const force = (shop: Shop) => shop.oncehook('dlq', 'redrive', '--id', 'evt_1', '--process-expired');
const stateOf = async (shop: Shop) => [await shop.balance(), (await shop.json('dlq list')).map(({ reason }) => reason)];

it.each<[string, (shop: Shop) => Promise<unknown>]>([
  ['a replay', (shop) => shop.oncehook('events', 'replay', 'ledger', 'evt_1', '--reason', 'test')],
  ['--process-expired', (shop) => shop.resend('evt_1').then(() => force(shop))],
])('a resend is not applied again after %s was discarded', async (_name, decide) => {
  const shop = await aParkingShop();
  await shop.deploy();
  await shop.send('evt_1');
  await shop.passDays(15);
  await shop.deploy({ on: { paid: broken } });
  await decide(shop);
  await discard(shop);
  await shop.deploy();

  await shop.resend('evt_1');

  expect(await stateOf(shop)).toEqual([100, ['expired']]);
});

it.each([
  [13, 'park', [100, []]],
  [15, 'park', [0, ['expired']]],
  [15, 'drop', [0, ['expired']]],
] as const)(
  'a discarded event that was never applied can be resent on day %i with %s',
  async (day, olderThanWindow, state) => {
    const shop = await aParkingShop();
    await shop.deploy({ on: { paid: broken } });
    await shop.send('evt_1');
    await discard(shop);
    await shop.deploy({ olderThanWindow });
    await shop.passDays(day);

    await shop.resend('evt_1');
    expect(await stateOf(shop)).toEqual(state);
    await force(shop);

    expect(await stateOf(shop)).toEqual([100, []]);
  },
);

it.each<[string, number, Parameters<Shop['deploy']>[0]]>([
  ['within the dedup window', 2, {}],
  ['after the dedup window', 15, {}],
  ['from a queued source', 2, { process: 'queued' }],
  ['without a time', 15, { provider: shopPreset({ id: '$.id' }) }],
  ["with olderThanWindow: 'process'", 15, { olderThanWindow: 'process' }],
])('an applied event whose replay was discarded is parked if it is resent %s', async (_name, day, source) => {
  const shop = await aParkingShop();
  await shop.deploy(source);
  await shop.send('evt_1');
  await shop.deploy({ ...source, on: { paid: broken } });
  await shop.oncehook('events', 'replay', 'ledger', 'evt_1', '--reason', 'test');
  await discard(shop);
  await shop.deploy(source);
  await shop.passDays(day);

  await shop.resend('evt_1');
  await shop.oncehook('dlq', 'redrive', '--all');
  expect([await shop.balance(), (await shop.oncehook('dlq', 'list')).output]).toEqual([
    100,
    expect.stringContaining('ReplayDiscarded'),
  ]);

  await force(shop);
  expect(await stateOf(shop)).toEqual([200, []]);
});

it('a consumed message that was cleared and discarded is still sent by the next replay of its event', async () => {
  const shop = await aParkingShop();
  const replay = (reason: string) => shop.oncehook('events', 'replay', 'ledger', 'evt_1', '--reason', reason);
  await shop.deploy({ on: { paid: mail('receipt') } });
  await shop.send('evt_1');
  await shop.oncehook('inbox', 'clear', 'outbox:', 'ledger#evt_1#1', '--reason', 'send it again');
  shop.api.fail(() => new Permanent('400'));
  await replay('first');
  expect((await shop.oncehook('dlq', 'discard', '--id', 'ledger#evt_1#1', '--reason', 'wrong')).code).toBe(0);
  shop.api.recover();

  await replay('second');

  expect(shop.api.sent).toHaveLength(2);
});
