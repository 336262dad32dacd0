/** The defaults that other files test with an event's handler also protect SQL handlers, consumers and repairs. */
import { afterAll, beforeEach, expect, it } from 'vitest';
import { defineSources, hours, onceConsumer, Permanent, stripe, type Work } from '../../../../lambda/oncehook.ts';
import { fromPglite, postgres } from '../../../../lambda/postgres.ts';
import { captureWarnings, EVENT, put, read, receiverOf } from '../../../support/flows/a-handler-receiver.ts';
import { startPglite } from '../../../support/pglite.ts';

const pglite = await startPglite();
const db = postgres(() => Promise.reject(new Error('tests do not connect')));
beforeEach(() => pglite.exec('drop schema if exists oncehook cascade'));
afterAll(() => pglite.close());

type Kind = 'SQL handler' | 'SQL consumer' | 'consumer' | 'repair';
type Code = (work: Work) => Promise<unknown>;

const none = async (): Promise<void> => {};

/** Runs `code` once as that kind of handler, in `prepare` if it is for SQL. */
async function start(kind: Kind, code: Code) {
  captureWarnings();
  const run = async (_input: unknown, work: object) => void (await code(Object(work)));
  const phases = { prepare: run, apply: none };
  const emit = async (_event: unknown, work: Work) => work.emit('paid', {});
  const paid = { 'SQL handler': db.handler(phases), 'SQL consumer': emit, consumer: emit, repair: none }[kind];
  const shop = { provider: stripe(), on: { paid }, repairs: { fix: { paid: run } } };
  const receiver = await receiverOf(
    none,
    {},
    {
      sources: defineSources({ shop }),
      consumer: kind === 'SQL consumer' ? db.consumer(phases) : onceConsumer(run),
      postgres: { db, database: fromPglite(pglite) },
    },
  );
  await receiver.send('shop', EVENT);
  if (kind === 'repair') receiver.repair('fix', 'shop');
  await receiver.advance(1000);
  return { receiver, last: () => receiver.outcomes.at(-1) };
}

/** An API whose first response is lost, and which is then down. It remembers a key for a day. */
function aLossyApi() {
  const api = {
    isUp: false,
    forgetsKey: false,
    payouts: 0,
    pay: (work: Work) =>
      work.step('pay', async (_key) => {
        if (api.payouts === 0 || (api.isUp && api.forgetsKey)) api.payouts += 1;
        if (!api.isUp) throw new Error('socket hang up');
      }),
  };
  return api;
}

const WITH_STEPS = ['SQL handler', 'SQL consumer', 'repair'] as const;

it.each(WITH_STEPS)('a %s outlasts an outage of 19 hours', async (kind) => {
  const api = aLossyApi();
  const { receiver, last } = await start(kind, api.pay);
  await receiver.advance(hours(19));
  api.isUp = true;

  await receiver.advance(hours(1.5));

  expect([last()?.outcome, receiver.parked, api.payouts]).toEqual(['processed', [], 1]);
});

it.each(WITH_STEPS)('a %s that is redriven at hour 21 does not pay again at hour 25', async (kind) => {
  const api = aLossyApi();
  const { receiver } = await start(kind, api.pay);
  await receiver.advance(hours(21));
  receiver.redrive();
  await receiver.advance(hours(4));
  Object.assign(api, { isUp: true, forgetsKey: true });

  await receiver.advance(hours(2));

  expect([receiver.parked.map(({ reason }) => reason), api.payouts]).toEqual([['unconfirmed'], 1]);
});

it("a resend does not repeat a SQL handler's step that threw Permanent, but a redrive does", async () => {
  let calls = 0;
  const refused = async (): Promise<void> => {
    if (++calls === 1) throw new Permanent('refused');
  };
  const { receiver, last } = await start('SQL handler', (work) => work.step('pay', refused));
  await receiver.send('shop', EVENT);
  expect(calls).toBe(1);

  receiver.redrive();
  await receiver.drain();

  expect([calls, receiver.parked, last()?.outcome]).toEqual([2, [], expect.stringMatching(/processed|duplicate/)]);
});

it.each<[Kind, string, Code, RegExp]>([
  [
    'SQL handler',
    'swallows a failed step',
    (work) => work.step('pay', () => Promise.reject(new Error('503'))).catch(none),
    /Rethrow/,
  ],
  ['repair', 'emits NaN', async (work) => work.emit('paid', { amount: Number.NaN }), /NaN/],
])('a %s that %s is parked', async (kind, _what, code, cause) => {
  const { last } = await start(kind, code);

  expect(last()).toMatchObject({ outcome: 'parked', error: { message: expect.stringMatching(cause) } });
});

it('a SQL handler that emits NaN is parked', async () => {
  const handler = db.handler(async (_event, work) => work.emit('paid', { amount: Number.NaN }));
  const receiver = await receiverOf(handler, {}, { postgres: { db, database: fromPglite(pglite) } });

  expect(await receiver.send('shop', EVENT)).toMatchObject({ outcome: 'parked' });
});

it.each(['consumer', 'repair'] as const)('a %s that reads a nested path is parked', async (kind) => {
  let code: Code = async (work) => work.write(put('a', { wallet: { balance: 1000 } }));
  const { receiver } = await start(kind, (work) => code(work));
  code = (work) => work.get({ ...read('a'), attributes: ['wallet.balance'] });

  await receiver.send('shop', { ...EVENT, id: 'evt_2' });
  if (kind === 'repair') receiver.repair('fix', 'shop');
  await receiver.drain();

  expect(receiver.parked).toHaveLength(1);
  expect(receiver.outcomes.find(({ outcome }) => outcome === 'parked')?.error?.message).toMatch(/top-level/);
});

it.each(['consumer', 'SQL consumer'] as const)(
  "a %s's twin is skipped on day 13, and parked on day 15",
  async (kind) => {
    let calls = 0;
    const { receiver, last } = await start(kind, async (work) => {
      work.alsoOnce('mail:1');
      await work.step('mail', async () => ++calls);
    });
    const outcomes = [];

    for (const days of [13, 2]) {
      await receiver.advance(hours(24 * days));
      await receiver.send('shop', { ...EVENT, id: `after ${days}` });
      await receiver.drain();
      outcomes.push(last()?.error?.name ?? last()?.outcome);
    }

    expect([outcomes, calls]).toEqual([['duplicate', 'LateTwin'], 1]);
  },
);
