/** Two events with one ID stay apart although one of them has no handler, and so never claims the ID. */

import { describe, expect, it } from 'vitest';
import { HISTORY } from '../../../lambda/contract.ts';
import { toIso } from '../../../lambda/core/time.ts';
import { timeOf } from '../../../lambda/extensions/history/records/timeline.ts';
import type { Handler } from '../../../lambda/oncehook.ts';
import { SHOP } from '../../support/flows/a-receiver.ts';
import { aSharedId } from '../../support/history/a-shared-id.ts';
import { noise } from '../../support/history/test-system.ts';
import { createManualClock } from '../../support/manual-clock.ts';
import { applied, count, oneSource, SECOND_PARKED, type Sent } from '../../support/releases/one-source.ts';
import { addTo } from '../../support/releases/two-releases.ts';

const AT = toIso(createManualClock().now());
const order = (type: string): Sent => ({ body: { id: 1001, type } });
const deletion = (id: number): Sent => ({
  body: { id },
  headers: { 'x-shopify-topic': 'products/delete', 'x-shopify-event-id': 'e', 'x-shopify-triggered-at': AT },
});
const add =
  (amount: number): Handler<{ id: number }> =>
  async ({ body }, work) =>
    work.write(addTo(String(body.id), amount));

async function anOrderBook(options: object = {}) {
  const h = await oneSource((r) => ({ provider: r.hmac(SHOP) }));
  const paidOnly = h.redefine((r) => ({ provider: r.hmac(SHOP), on: { paid: count }, ...options }));
  const withPayload = async () => (await h.items()).flatMap(({ id, payload }) => (payload === undefined ? [] : id?.S));
  return { ...h, withPayload, paidOnly };
}

/** Two deletions with one ID were ignored, and now have a handler. */
async function afterTwoDeletions() {
  const h = await oneSource((r) => ({
    provider: r.shopify(),
    on: { '*': add(1) },
    repairs: { more: { '*': add(10) } },
  }));
  const before = h.redefine((r) => ({ provider: r.shopify(), on: { 'orders/paid': count } }));
  await h.send(before, deletion(1), deletion(2));
  return h;
}

describe('an ignored event whose ID another event has', () => {
  const BACKFILL = 'events backfill --source shop --yes';

  it.each([
    ['paid', 'refunded'],
    ['refunded', 'paid'],
  ])('is compared by a backfill after %s and %s', async (...types) => {
    const h = await anOrderBook();
    await h.send(h.paidOnly, ...types.map(order), ...types.map(order));
    expect(await h.json('events list --status ignored')).toMatchObject([{ type: 'refunded' }]);

    await h.run(BACKFILL);
    expect(await h.result()).toEqual(SECOND_PARKED);
    await h.run('dlq redrive --all --process-ambiguous --yes');

    expect(await h.result()).toEqual(applied(2));
    expect(await h.json('events list')).toMatchObject([{ status: 'processed' }, { status: 'processed' }]);
  });

  it.each(['0.23.1', 'no history'])("is kept if the first one's record is from: %s", async (kind) => {
    const h = await anOrderBook();
    const first = kind === 'no history' ? h.redefine((r) => ({ provider: r.hmac(SHOP), history: false })) : h.earlier();
    await h.send(first, order('paid'));

    await h.send(h.paidOnly, order('refunded'));

    expect(await h.json('events list --status ignored')).toMatchObject([{ type: 'refunded' }]);
  });

  it.each([
    ['a backfill', []],
    ["the second one's resend and a backfill", [deletion(2)]],
  ])('is applied once by %s, and then repaired alone', async (_how, resent) => {
    const h = await afterTwoDeletions();

    await h.send(h.current, ...resent);
    await h.run(BACKFILL).then(() => h.result());
    await h.send(h.current, deletion(1), deletion(2));
    const events = await h.json('events list');
    for (const { eventId } of events) await h.run('events repair more', eventId, '--yes').then(() => h.result());

    expect(events).toMatchObject([{ status: 'processed' }, { status: 'processed' }]);
    expect(await h.balances()).toEqual({ 1: 11, 2: 11 });
  });

  it('is replayed without the first one', async () => {
    const h = await afterTwoDeletions();
    await h.send(h.current, deletion(1));
    const [{ eventId }] = await h.json('events list --status ignored');

    await h.run('events replay shop', eventId, '--reason', 'test', '--yes');
    expect(await h.result()).toEqual(applied(2));
    await h.send(h.current, deletion(2));

    expect(await h.balances()).toEqual({ 1: 1, 2: 1 });
  });

  it('keeps its erasure, which the other event does not inherit', async () => {
    const h = await anOrderBook();
    await h.send(h.paidOnly, order('refunded'));
    await h.run('events erase shop 1001 --reason test --yes');

    await h.send(h.paidOnly, order('paid'), order('refunded'));
    await h.send(h.current, order('refunded'));

    expect(await h.withPayload()).toEqual(['shop#1001']);
  });

  it('leaves its spare large body to the next cleanup if it later takes the ID', async () => {
    const h = await anOrderBook();
    const large = { body: { id: 1001, type: 'refunded', note: noise(30_000) } };
    await h.send(h.paidOnly, order('shipped'), large);

    await h.send(h.current, large);

    const checks = (await h.items()).filter((item) => item[HISTORY.timeIndex]?.S?.startsWith('bodies'));
    const isDue = checks.map((item) => timeOf(item[HISTORY.indexSortKey]?.S ?? '') <= h.clock.now());
    expect(isDue.toSorted()).toEqual([false, true]);
  });

  it('keeps its erasure if it later takes the ID', async () => {
    const h = await anOrderBook();
    await h.send(h.paidOnly, order('shipped'), order('refunded'));
    const [{ eventId }] = await h.json('events list --type refunded');
    await h.run('events erase shop', eventId, '--reason', 'test', '--yes');

    await h.send(h.current, order('refunded'));

    const [shipped] = await h.json('events list --type shipped');
    expect(await h.withPayload()).toEqual([`shop#${shipped.eventId}`]);
  });
});

describe.each(['inline', 'queued'])('with process: %s, a second event that is parked without a handler', (process) => {
  async function whileFirstFails() {
    const h = await anOrderBook({
      on: { paid: () => Promise.reject(new Error('unavailable')) },
      unhandled: 'park',
      process,
    });
    await h.send(h.paidOnly, order('paid'), order('refunded'));
    return h;
  }

  it('is discarded without the first one', async () => {
    const h = await whileFirstFails();

    expect((await h.run('dlq discard --all --reason test --yes')).code).toBe(0);

    expect([await h.result(), await h.balances()]).toEqual([applied(1), { 1001: 1 }]);
    expect(await h.json('events list --status discarded')).toMatchObject([{ type: 'refunded' }]);
  });

  it('is applied once by a forced redrive, although it is resent', async () => {
    const h = await whileFirstFails();
    await h.result();

    await h.run('dlq redrive --all --yes');
    expect(await h.result()).toEqual(SECOND_PARKED);
    await h.run('dlq redrive --all --process-ambiguous --yes').then(h.current.work);
    await h.send(h.current, order('refunded'));

    expect(await h.result()).toEqual(applied(2));
  });

  it("is not what the first one's own retry is", async () => {
    const h = await whileFirstFails();

    await h.send(
      h.redefine((r) => ({ provider: r.hmac(SHOP), on: { other: count }, unhandled: 'park' })),
      order('paid'),
    );

    expect(h.parked().map(({ eventId }) => eventId)).toContain('1001');
  });
});

describe('an event that was parked without a handler before another took its ID', () => {
  const ERASE = 'events erase --source shop --payload-value ann@example.com --reason test --yes';

  async function parkedFirst(paid: Handler = count) {
    const h = await anOrderBook({ on: { paid }, unhandled: 'park' });
    await h.send(h.paidOnly, { body: { id: 1001, type: 'refunded', who: 'ann@example.com' } }, order('paid'));
    return h;
  }

  it('is reported as unfinished by an erasure', async () => {
    const h = await parkedFirst();

    expect((await h.run(ERASE)).code).toBe(2);
    expect(await h.json('events list --status parked')).toMatchObject([{ type: 'refunded' }]);
  });

  it.each(['by value', 'by ID'])('loses its dead letter to a complete erasure %s', async (how) => {
    const h = await parkedFirst();
    const [{ eventId }] = await h.json('events list --type refunded');

    const erase = how === 'by ID' ? `events erase shop ${eventId} --reason test --yes` : ERASE;
    const { code } = await h.run(`${erase} --complete`);

    expect([code, h.parked(), await h.withPayload()]).toEqual([0, [], ['shop#1001']]);
  });

  it('keeps its dead letter in a complete erasure of the other', async () => {
    const h = await parkedFirst();

    const { code } = await h.run('events erase shop 1001 --complete --reason test --yes');

    expect([code, h.parked().length]).toEqual([0, 1]);
  });

  it('is discarded without the other', async () => {
    const h = await parkedFirst(() => Promise.reject(new Error('unavailable')));

    expect((await h.run('dlq discard --all --reason test --yes')).code).toBe(0);

    expect(await h.result()).toEqual(applied(1));
    expect(await h.json('events list --status discarded')).toMatchObject([{ type: 'refunded' }]);
  });

  it('is applied once by a forced redrive, and keeps one record', async () => {
    const h = await parkedFirst();

    await h.run('dlq redrive --all --yes');
    expect(await h.result()).toEqual(SECOND_PARKED);
    await h.run('dlq redrive --all --process-ambiguous --yes');

    expect(await h.result()).toEqual(applied(2));
    expect(await h.json('events list')).toMatchObject([{ status: 'processed' }, { status: 'processed' }]);
  });
});

it.each(['first', 'second'])(
  'history lists nothing as parked once an event is redriven after 40 days, if an ignored one with its ID came %s',
  async (position) => {
    const k = await aSharedId();
    k.handle({ Paid: k.ok });
    for (const type of position === 'first' ? ['shipped', 'paid'] : ['paid', 'shipped']) await k.send(1, {}, type);
    await k.passDays(40);
    k.handle({ paid: k.ok });

    await k.redrive('--process-expired');

    const { code, printed } = await k.run('events list --status parked --json');
    expect([k.seen, await k.parked(), code, printed]).toEqual([[1], [], 0, []]);
  },
);
