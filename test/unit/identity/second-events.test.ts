/** An event that moved to a second ID is an ordinary event, and leaves the first one as it was. */
import { describe, expect, it } from 'vitest';
import { type DurationMs, toIso } from '../../../lambda/core/time.ts';
import { type Handler, hours, Permanent } from '../../../lambda/oncehook.ts';
import { SHOP } from '../../support/flows/a-receiver.ts';
import { noise } from '../../support/history/test-system.ts';
import { createManualClock } from '../../support/manual-clock.ts';
import { EVENTS } from '../../support/receiver.ts';
import { loadEarlierRuntime } from '../../support/releases/bundles.ts';
import { applied, count, oneSource, SECOND_PARKED, SECRET, type Sent } from '../../support/releases/one-source.ts';
import { addTo } from '../../support/releases/two-releases.ts';

const NOW = createManualClock().now();
const FIRST_ID = 'e|products/delete';

const deletion = (id: number, more: object = {}, at = NOW): Sent => ({
  body: { id, ...more },
  headers: { 'x-shopify-topic': 'products/delete', 'x-shopify-event-id': 'e', 'x-shopify-triggered-at': toIso(at) },
});
const [A, B] = [deletion(1), deletion(2)];

/** Each deletion makes a call, and then adds to the balance of its product, unless that is `failing`. */
async function aShop(options: object = {}, system?: Parameters<typeof oneSource>[1]) {
  const failing = new Set<number>();
  const calls: { readonly id: number; readonly key: string }[] = [];
  const handle: Handler<{ id: number }> = async ({ body: { id } }, work) => {
    await work.step('call', async (key) => void calls.push({ id, key }));
    if (failing.has(id)) throw new Error('unavailable');
    work.write(addTo(String(id), 1));
  };
  const h = await oneSource(
    (r) => ({ provider: r.shopify(), retryFor: hours(20), on: { '*': handle }, ...options }),
    system,
  );
  const take = () => {
    const messages = [];
    for (let next = h.queues.receive(EVENTS, 720_000); next; next = h.queues.receive(EVENTS, 720_000))
      messages.push(next);
    return messages;
  };
  const deliver = ({ body, ...sending }: Sent, release = h.current, name = 'shop') =>
    release.deliver(name, body, sending);
  /** The one event that history lists under a product's tag. */
  async function eventOf(id: number) {
    const [found, ...others] = await h.json(`events list --tag ${id}`);
    expect(others).toEqual([]);
    return { ...found, body: JSON.parse((await h.run('events show shop', found.eventId, '--body')).body) };
  }
  return { ...h, failing, calls, take, deliver, eventOf };
}

describe.each(['queued', 'inline'])('with process: %s, a second event', (process) => {
  it('makes its own call while the first is failing', async () => {
    const h = await aShop({ process });
    h.failing.add(1);

    await h.send(h.current, A, B);
    h.failing.clear();
    await h.result();

    expect(await h.balances()).toEqual({ 1: 1, 2: 1 });
    expect(h.calls.map(({ id }) => id)).toEqual([1, 2]);
    expect(new Set(h.calls.map(({ key }) => key)).size).toBe(2);
  });

  it('is applied once from concurrent deliveries', async () => {
    const h = await aShop({ process });

    await Promise.all([A, B, A, B, deletion(3), A, B].map((each) => h.deliver(each)));
    await h.result();

    expect([await h.balances(), h.calls.length]).toEqual([{ 1: 1, 2: 1, 3: 1 }, 3]);
  });

  it('has its own record, payload and tags in history', async () => {
    const h = await aShop({ process });

    await h.send(h.current, A, B, A, B);

    expect(await h.eventOf(1)).toMatchObject({ eventId: FIRST_ID, status: 'processed', body: { id: 1 } });
    expect(await h.eventOf(2)).toMatchObject({ status: 'processed', body: { id: 2 } });
    expect((await h.items()).map(({ expiresAt }) => expiresAt?.N)).toEqual([expect.any(String), expect.any(String)]);
  });

  it("leaves nothing under the first one's ID if history has no record of that", async () => {
    const h = await aShop({ process });
    await h.send(
      h.redefine((r) => ({ provider: r.shopify(), history: false })),
      A,
    );

    await h.send(h.current, B);

    expect((await h.eventOf(2)).eventId).not.toBe(FIRST_ID);
    expect((await h.items()).filter(({ payload }) => payload !== undefined)).toHaveLength(1);
  });

  it("is a duplicate after the first one's dedup window", async () => {
    const h = await aShop({ process });
    await h.send(h.current, A);
    await h.passDays(13);
    const later = deletion(2, {}, h.clock.now());

    await h.send(h.current, later);
    await h.passDays(2);
    await h.send(h.current, later);

    expect(await h.balances()).toEqual({ 1: 1, 2: 1 });
  });

  it('is applied although the first one was discarded', async () => {
    const h = await aShop({ process });
    const broken = h.redefine((r) => ({
      provider: r.shopify(),
      on: { '*': () => Promise.reject(new Permanent('no')) },
    }));
    await h.send(broken, A);
    await h.run('dlq discard --all --reason test --yes');

    await h.send(h.current, B);

    expect((await h.eventOf(1)).status).toBe('discarded');
    expect(await h.eventOf(2)).toMatchObject({ status: 'processed', body: { id: 2 } });
  });
});

describe('a second event', () => {
  it.each([
    ['small', {}],
    ['large', { note: noise(30_000) }],
  ])('is erased alone and whole, although it reached history first with a %s body', async (_size, more) => {
    const h = await aShop();
    for (const each of [deletion(2, more), A]) await h.deliver(each);
    for (const message of h.take().toReversed()) await h.current.workOn(message);
    await h.current.work();

    expect(await h.eventOf(2)).toMatchObject({ status: 'processed', body: { id: 2 } });
    expect((await h.run('events erase --tag 2 --reason test --yes')).code).toBe(0);

    expect(await h.eventOf(1)).toMatchObject({ eventId: FIRST_ID, status: 'processed', body: { id: 1 } });
    const withPayload = (await h.items()).filter(({ payload }) => payload !== undefined);
    expect(withPayload.map(({ id }) => id?.S)).toEqual([`shop#${FIRST_ID}`]);
    expect([...h.stored.keys()].filter((key) => key.includes('-'))).toEqual([]);
  });

  it("leaves 0.23.1's record of the first one finished", async () => {
    const h = await oneSource((r) => ({ provider: r.hmac(SHOP), process: 'queued' }));
    const inline = h.on(loadEarlierRuntime(), {
      sources: (r) => r.defineSources({ shop: { provider: r.hmac(SHOP), on: { paid: count } } }),
    });
    await h.send(inline, { body: { id: 1, type: 'paid' } });

    await h.send(h.current, { body: { id: 1, type: 'refunded' } });

    const first = (await h.items()).find(({ id }) => id?.S === 'shop#1');
    expect(first?.['expiresAt']).toBeDefined();
  });

  it.each([1, 2])('is replayed alone, as is the first: product %i', async (id) => {
    const h = await aShop();
    await h.send(h.current, A, B);

    await h.run('events replay shop', (await h.eventOf(id)).eventId, '--reason', 'test', '--yes');
    await h.current.work();

    expect(await h.balances()).toEqual({ 1: 1, 2: 1, [id]: 2 });
  });

  it('is repaired once, as is the first', async () => {
    const undo: Handler<{ id: number }> = async ({ body }, work) => work.write(addTo(String(body.id), 10));
    const h = await aShop({ repairs: { undo: { '*': undo } } });
    await h.send(h.current, A, B);

    const ids = [(await h.eventOf(1)).eventId, (await h.eventOf(2)).eventId];

    for (const id of [...ids, ...ids]) await h.run('events repair undo', id, '--yes').then(() => h.result());

    expect(await h.balances()).toEqual({ 1: 11, 2: 11 });
  });

  it('stays with its tenant', async () => {
    const h = await aShop({ findTenant: (id: string) => ({ id, secrets: SECRET }) });

    for (const tenant of ['ada', 'bo']) for (const each of [A, B]) await h.deliver(each, h.current, `shop/${tenant}`);
    await h.result();

    const keys = (await h.stage.items('inbox')).map(({ id }) => String(id)).filter((id) => id.startsWith('shop'));
    expect(keys.map((key) => key.split('#')[0]).sort()).toEqual(['shop/ada', 'shop/ada', 'shop/bo', 'shop/bo']);
    expect(await h.balances()).toEqual({ 1: 2, 2: 2 });
  });

  it('is applied under a rate limit with a key', async () => {
    const h = await aShop({ rateLimit: { perSecond: 1, key: () => 'one shop' } });

    await h.send(h.current, A, B, deletion(3));

    expect(await h.result()).toEqual(applied(3));
  });

  it("is not applied to the first one's failed row by the previous release", async () => {
    const h = await aShop();
    h.failing.add(1);
    await h.send(h.current, A, B);

    await h.send(h.previous, B);
    h.failing.clear();

    expect(await h.result()).toEqual(applied(2));
    expect([await h.balances(), h.calls.length]).toEqual([{ 1: 1, 2: 1 }, 2]);
  });

  it("is not applied again after 0.23.1 applied it to the first one's failed row", async () => {
    const h = await aShop();
    h.failing.add(1);
    await h.send(h.current, A);

    await h.send(h.earlier(), B);
    await h.send(h.current, B);

    expect(await h.balances()).toEqual({ 2: 1 });
  });

  it.each(['queued', 'inline'])('is never committed twice in 40 random histories with process: %s', async (process) => {
    for (let seed = 1; seed <= 40; seed += 1) {
      let state = seed * 7919;
      const random = (n: number): number => {
        state = (state * 48_271) % 2_147_483_647;
        return state % n;
      };
      const h = await aShop({ process });
      const hasPrevious = seed % 4 !== 0;
      const pick = () => (hasPrevious && random(2) === 0 ? h.previous : h.current);
      const either = () => (random(2) === 0 ? A : B);
      for (const sent of [A, B, ...Array.from({ length: 6 }, either)]) {
        h.failing.clear();
        for (const id of [1, 2]) if (random(2) === 0) h.failing.add(id);
        await Promise.all([sent, either()].slice(0, 1 + random(2)).map((each) => h.deliver(each, pick())));
        h.clock.advance(random(40_000));
        const due = random(2) === 0 ? h.take() : [];
        await Promise.all((random(2) === 0 ? due : due.toReversed()).map((message) => pick().workOn(message)));
      }
      h.failing.clear();
      const { parked } = await h.result();

      const commits = Object.values(await h.balances());
      expect(new Set(commits), `seed ${seed}`).toEqual(new Set([1]));
      expect([commits, h.calls.length, parked], `seed ${seed}`).toEqual([[1, 1], 2, []]);
    }
  });
});

describe('a doubtful second event', () => {
  const order = (type: string, attempt = 1): Sent => ({ body: { id: 1001, type, attempt } });
  const FORCE = 'dlq redrive --all --process-ambiguous --yes';

  async function anOrderBook(options: object = {}) {
    const api = { error: undefined as Error | undefined, calls: 0 };
    const handle: Handler = async (event, work) => {
      await work.step('call', async () => void api.calls++);
      if (api.error !== undefined) throw api.error;
      return count(event, work);
    };
    return { ...(await oneSource((r) => ({ provider: r.hmac(SHOP), on: { '*': handle }, ...options }))), api };
  }

  it('stays parked in a plain redrive, and is applied once by a forced one', async () => {
    const h = await anOrderBook();
    await h.send(h.current, order('paid'), order('refunded'));

    await h.run('dlq redrive --all --yes');
    expect(await h.result()).toEqual(SECOND_PARKED);
    await h.run(FORCE).then(h.current.work);
    await h.send(h.current, order('refunded'));

    expect([await h.result(), h.api.calls]).toEqual([applied(2), 2]);
  });

  it.each([0, 60_000])(
    'is skipped by the forced redrive of the parked first one, with a clock %i ms ahead',
    async (ahead) => {
      const h = await anOrderBook();
      h.api.error = new Permanent('no such plan');
      await h.send(h.current, order('paid', 1), order('paid', 2));
      h.api.error = undefined;
      h.clock.advance(1000);
      // The worker finishes the first event while the command waits to send the second.
      const operator = h.operate();
      const sleep = (ms: DurationMs) => h.clock.sleep(ms).then(h.current.work);
      Object.assign(operator.context, { clock: { now: () => h.clock.now() + ahead, sleep } });

      await operator.run(...`${FORCE} --rate 5`.split(' '));

      expect(await h.result()).toEqual(SECOND_PARKED);
      expect(operator.printed.join('\n')).toContain('may be a retry of the first event');
    },
  );

  it('is applied by a forced redrive once the first one is discarded', async () => {
    const h = await anOrderBook();
    h.api.error = new Permanent('no such plan');
    await h.send(h.current, order('paid', 1), order('paid', 2));
    h.api.error = undefined;

    await h.run('dlq discard --because permanent --reason test --yes');
    await h.run(FORCE);

    expect(await h.result()).toEqual(applied(1));
  });

  it('is discarded without the first one, once that has finished', async () => {
    const h = await anOrderBook();
    h.api.error = new Error('unavailable');
    await h.send(h.current, order('paid', 1), order('paid', 2));
    h.api.error = undefined;

    expect((await h.run('dlq discard --all --reason test --yes')).code).toBe(1);
    await h.current.pass(hours(1));
    expect((await h.run('dlq discard --all --reason test --yes')).code).toBe(0);

    expect([await h.result(), await h.balances()]).toEqual([applied(1), { 1001: 1 }]);
  });

  it('does not continue the steps of a row that only the provider can finish', async () => {
    const h = await anOrderBook({ onFailure: 'ask-provider' });
    h.api.error = new Error('unavailable');
    await h.current.deliver('shop', order('paid', 1).body);
    h.api.error = undefined;

    await h.send(h.current, order('refunded'), order('paid', 2));

    expect(await h.result()).toEqual({ applied: 0, parked: ['ambiguous-id', 'ambiguous-id'] });
  });

  it('is not what the resend of a cleared event is, although it now has the right type', async () => {
    const h = await anOrderBook();
    await h.send(
      h.redefine((r) => ({ provider: r.hmac({ ...SHOP, type: '$.kind' }), on: { '*': async () => {} } })),
      order('paid'),
    );
    await h.run('inbox clear shop 1001 --reason test --yes');

    await h.send(h.current, order('paid'), order('paid'));

    expect(await h.result()).toEqual(applied(1));
    expect(await h.json('events list --type event')).toMatchObject([{ eventId: '1001', status: 'processed' }]);
  });

  it("leaves the first one's record finished if it is parked without a handler", async () => {
    const h = await anOrderBook({ on: { paid: count }, unhandled: 'park' });

    await h.send(h.current, order('paid'), order('refunded'));

    expect(await h.json('events list --status parked')).toMatchObject([{ type: 'refunded' }]);
    expect((await h.items()).find(({ id }) => id?.S === 'shop#1001')?.['expiresAt']).toBeDefined();
  });
});
