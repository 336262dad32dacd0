/** A discard withdraws an operator's decision to apply an event again, or to apply one that the inbox has forgotten. */
import { expect, it } from 'vitest';
import { shopPreset } from '../../support/flows/a-receiver.ts';
import { aParkingShop } from '../../support/history/a-parking-shop.ts';
import { broken } from '../../support/history/a-shared-id.ts';

type Shop = Awaited<ReturnType<typeof aParkingShop>>;

const discard = (shop: Shop) => shop.oncehook('dlq', 'discard', '--id', 'evt_1', '--reason', 'a mistake');
const redrive = (shop: Shop) => shop.oncehook('dlq', 'redrive', '--id', 'evt_1');
const force = (shop: Shop) => shop.oncehook('dlq', 'redrive', '--id', 'evt_1', '--process-expired');
const stateOf = async (shop: Shop) => [await shop.balance(), (await shop.json('dlq list')).map(({ reason }) => reason)];

it('the resend of an old event needs a new decision after its redrive with --process-expired was discarded', async () => {
  const shop = await aParkingShop();
  await shop.deploy();
  await shop.send('evt_1');
  await shop.passDays(15);
  await shop.deploy({ on: { paid: broken } });
  await shop.resend('evt_1').then(() => force(shop));
  await discard(shop);
  await shop.deploy();

  await shop.resend('evt_1');

  expect([(await redrive(shop)).code, await stateOf(shop)]).toEqual([2, [100, ['operator']]]);
});

it.each([
  [13, 'park', [100, []]],
  [15, 'park', [0, ['operator']]],
  [15, 'drop', [0, ['operator']]],
] as const)(
  'a discarded event that was never applied can be resent and redriven on day %i with %s',
  async (day, olderThanWindow, state) => {
    const shop = await aParkingShop();
    await shop.deploy({ on: { paid: broken } });
    await shop.send('evt_1');
    await discard(shop);
    await shop.deploy({ olderThanWindow });
    await shop.passDays(day);

    await shop.resend('evt_1').then(() => redrive(shop));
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
])('an applied event whose replay was discarded is a duplicate if it is resent %s', async (_name, day, source) => {
  const shop = await aParkingShop();
  await shop.deploy(source);
  await shop.send('evt_1');
  await shop.deploy({ ...source, on: { paid: broken } });
  await shop.oncehook('events', 'replay', 'ledger', 'evt_1', '--reason', 'test');
  await discard(shop);
  await shop.deploy(source);
  await shop.passDays(day);

  await shop.resend('evt_1');
  expect(await stateOf(shop)).toEqual([100, []]);

  const { output } = await shop.oncehook('events', 'replay', 'ledger', 'evt_1', '--reason', 'again');
  expect(output).toMatch(/was applied.*inbox clear ledger evt_1.*resend/);
  await shop.oncehook('inbox', 'clear', 'ledger', 'evt_1', '--reason', 'again');
  await shop.resend('evt_1');
  expect(await stateOf(shop)).toEqual([200, []]);
});
