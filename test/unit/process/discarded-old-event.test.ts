/** An operator lets an event run that the inbox has forgotten, and then discards it. Its new row proves nothing about the past. */
import { expect, it } from 'vitest';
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
  [13, [100, []]],
  [15, [0, ['expired']]],
])('a discarded event that was never applied can be resent on day %i, and is applied once', async (day, state) => {
  const shop = await aParkingShop();
  await shop.deploy({ on: { paid: broken } });
  await shop.send('evt_1');
  await discard(shop);
  await shop.deploy();
  await shop.passDays(day);

  await shop.resend('evt_1');
  expect(await stateOf(shop)).toEqual(state);
  await force(shop);

  expect(await stateOf(shop)).toEqual([100, []]);
});
