/** Up to 0.24.0, a redrive had `force` and `onlyAge` in place of the list of what its operator accepted. */
import { describe, expect, it } from 'vitest';
import { days, hours } from '../../../lambda/core/time.ts';
import type { Work } from '../../../lambda/oncehook.ts';
import { SHOP } from '../../support/flows/a-receiver.ts';
import { DEAD_LETTERS, EVENTS } from '../../support/receiver.ts';
import { addTo, twoReleases } from '../../support/releases/two-releases.ts';

async function aLedger() {
  const api = { isDown: false };
  async function pay(account: string, work: Pick<Work, 'step' | 'write'>): Promise<void> {
    await work.step('pay', async (_key) => {
      if (api.isDown) throw new Error('504');
    });
    work.write(addTo(account, 1));
  }
  const stack = await twoReleases({
    sources: ({ defineSources, hmac }) =>
      defineSources({
        ledger: {
          provider: hmac({ ...SHOP, eventTime: { from: '$.at', unit: 'ms' } }),
          on: {
            paid: async ({ body }, work) => pay(Object(body).account, work),
            shipped: async (_event, work) => work.emit('receipt', {}),
          },
        },
      }),
    consumer: ({ onceConsumer }) => onceConsumer((_message, work) => pay('parked', work)),
  });
  const old = stack.earlier('0.24.0');
  const deliver = (more: object) =>
    old.deliver('ledger', { id: 'e1', type: 'paid', account: 'parked', at: stack.clock.now(), ...more });
  async function outlastKey(type: string): Promise<void> {
    api.isDown = true;
    await deliver({ type }).then(old.consume);
    stack.clock.advance(hours(24));
    api.isDown = false;
  }
  return { ...stack, old, deliver, outlastKey, isApplied: async () => (await stack.balances())['parked'] === 1 };
}

type Ledger = Awaited<ReturnType<typeof aLedger>>;

/** Each way to have 0.24.0 park one item, with the queue and the flag that redrive it. */
const PARKS = {
  'an old event': ['events', 'expired', (h: Ledger) => h.deliver({ at: h.clock.now() - days(20) })],
  'a second event': ['events', 'ambiguous', (h: Ledger) => h.deliver({ account: 'first' }).then(() => h.deliver({}))],
  "an event's old call": ['events', 'unconfirmed', (h: Ledger) => h.outlastKey('paid')],
  'an old message': [
    'outbox',
    'expired',
    (h: Ledger) => h.deliver({ type: 'shipped' }).then(() => h.clock.advance(days(20))),
  ],
  "a message's old call": ['outbox', 'unconfirmed', (h: Ledger) => h.outlastKey('shipped')],
} as const;

async function withParked(park: keyof typeof PARKS): Promise<Ledger> {
  const h = await aLedger();
  await PARKS[park][2](h);
  await h.old.pass(60_000);
  expect([h.parked().length + h.inQueue('outboxDlq').length, await h.isApplied()]).toEqual([1, false]);
  return h;
}

const REASONS = [undefined, 'permanent', 'expired', 'ambiguous-id', 'unconfirmed'];
const OVERRIDES = [undefined, true].flatMap((force) =>
  [undefined, true].flatMap((onlyAge) => REASONS.map((reason) => ({ force, onlyAge, reason }))),
);
type Override = (typeof OVERRIDES)[number];

describe.each<[string, keyof typeof PARKS, object, (override: Override) => boolean]>([
  ['an old event', 'an old event', {}, () => true],
  ['a second event', 'a second event', {}, () => true],
  [
    'an event that may have had an earlier ID',
    'a second event',
    { earlierIds: [{ eventId: 'e1', idRule: 3, onOtherBody: 'ambiguous' }] },
    ({ onlyAge, reason }) => !onlyAge && reason !== 'permanent' && reason !== 'expired',
  ],
  ["an event's old call", "an event's old call", {}, ({ reason }) => reason === 'unconfirmed'],
  ['an old message', 'an old message', {}, () => true],
  ["a message's old call", "a message's old call", {}, ({ reason }) => reason === 'unconfirmed'],
])('%s that 0.24.0 has queued', (_name, park, more, isAccepted) => {
  const isEvent = PARKS[park][0] === 'events';

  it.each(OVERRIDES.filter(({ onlyAge }) => isEvent || !onlyAge))('gets the same verdict with %j', async (override) => {
    const verdicts = [];
    for (const release of ['old', 'current'] as const) {
      const h = await withParked(park);
      const { body, attributes } = h.queues.messages(isEvent ? DEAD_LETTERS : h.urls.outboxDlq)[0] ?? expect.fail();
      const given = { ...attributes, force: override.force && 'true', reason: override.reason };
      if (isEvent) h.queues.put(EVENTS, JSON.stringify({ ...JSON.parse(body), ...more, ...override }));
      else h.queues.put(h.urls.outbox, body, JSON.parse(JSON.stringify(given)));
      await h[release].pass(60_000);
      verdicts.push(await h.isApplied());
    }

    expect(verdicts).toEqual(Array(2).fill(override.force === true && isAccepted(override)));
  });
});

describe.each(Object.keys(PARKS) as (keyof typeof PARKS)[])('%s that 0.24.0 has parked', (park) => {
  const [queue, flag] = PARKS[park];
  const redrive = `dlq redrive --queue ${queue} --all --yes`;

  it.each(['old', 'current'] as const)('is applied after the %s CLI redrives it with its flag', async (cli) => {
    const h = await withParked(park);

    expect([await h[cli].run(redrive), await h[cli].run(`${redrive} --process-${flag}`)]).toEqual([2, 0]);
    await h.current.pass(60_000);

    expect(await h.isApplied()).toBe(true);
  });
});

it("repeats no call of another step than the one that the operator's redrive names", async () => {
  const h = await withParked("an event's old call");
  const { body } = h.queues.messages(DEAD_LETTERS)[0] ?? expect.fail();
  const applied = [];

  for (const step of ['refund', 'pay']) {
    h.queues.put(EVENTS, JSON.stringify({ ...JSON.parse(body), accepted: [`call:${step}`] }));
    await h.current.pass(60_000);
    applied.push(await h.isApplied());
  }

  expect(applied).toEqual([false, true]);
});
