/** Finishes events that share an ID, are parked in the bucket, or were redriven, in the shapes that 0.24.0 added. */
import { describe, expect, it } from 'vitest';
import { days, hours, plus, toIso } from '../../../lambda/core/time.ts';
import type { createKeepFunction } from '../../../lambda/entry/keep-function.ts';
import type { Handler } from '../../../lambda/oncehook.ts';
import { CONFIG } from '../../support/config.ts';
import { SHOP } from '../../support/flows/a-receiver.ts';
import { aKeeper } from '../../support/history/a-keeper.ts';
import { isHistoryCall } from '../../support/history/test-system.ts';
import { createManualClock } from '../../support/manual-clock.ts';
import { type Application, addTo, CURRENT, type Runtime, releaseOn } from '../../support/releases/two-releases.ts';
import { storedStates } from './stored-states.ts';

const { shapes, open } = storedStates('events');

const START = createManualClock().now();
const PAID = { id: 'e1', type: 'paid', at: toIso(START) };
const deletion = { 'x-shopify-topic': 'products/delete', 'x-shopify-event-id': 'e', 'x-shopify-triggered-at': PAID.at };
const DROPS = { subscription: { type: 'drop.entitlement.grant' }, events: [{ id: 'd1' }, { id: 'd2' }] };

/** Each event calls an API in a step, and then adds 1 to the balance that is named after its body's `id`, or its own. */
async function aShop() {
  const stack = await aKeeper();
  const api = { calls: 0, failure: undefined as 'in the step' | 'after the step' | undefined };
  const sources = ({ defineSources, hmac, Permanent, shopify, twitch }: Runtime) => {
    const handle: Handler<{ id?: string }> = async ({ id, body }, work) => {
      await work.step('call', async () => {
        if (api.failure === 'in the step') throw new Permanent('refused');
        api.calls += 1;
      });
      if (api.failure === 'after the step') throw new Error('down');
      work.write(addTo(body.id ?? id, 1));
    };
    const provider = hmac({ ...SHOP, eventTime: { from: '$.at', unit: 'iso8601' } });
    return defineSources({
      ledger: { provider, on: { '*': { handle, retryFor: hours(20) } } },
      shop: { provider: shopify(), on: { '*': handle } },
      twitch: { provider: twitch(), on: { '*': handle }, process: 'queued' },
    });
  };
  stack.deploySources(sources(CURRENT));
  const on = (runtime: Runtime, own: Application['sources'] = sources) => releaseOn(stack, runtime, { sources: own });

  /** Moves the parked events into the bucket with a release's keeper. */
  async function keepWith(runtime: Runtime): Promise<void> {
    const { clock, queues, objects, stage } = stack;
    // The recorded bundle exports it, although no other test needs it in a `Runtime`.
    const create: typeof createKeepFunction = Reflect.get(runtime, 'createKeepFunction');
    const keeper = create(CONFIG, { objects, clock, dynamodb: stage.client, log: { write() {}, measure() {} } });
    const message = queues.receive(CONFIG.eventsDlqUrl, 300_000) ?? expect.fail();
    await keeper({ Records: [message] }, { endsAt: plus(clock.now(), 50_000), signal: new AbortController().signal });
    queues.delete(CONFIG.eventsDlqUrl, message.messageId);
  }

  return {
    ...stack,
    api,
    on,
    keepWith,
    current: on(CURRENT),
    /** Lets the current release finish, and returns the balances, its own calls and the number of parked events. */
    async finish() {
      await on(CURRENT).pass(hours(3));
      expect(stack.queued()).toEqual([]);
      return { balances: await stack.balances(), calls: api.calls, parked: (await stack.json('dlq list')).length };
    },
  };
}

describe.each(shapes)('in the shape %s', (shape) => {
  const inState = (
    state: string,
    write: (shop: Awaited<ReturnType<typeof aShop>>, runtime: Runtime) => Promise<unknown>,
  ) => open([shape, state], aShop, write);

  it('two failed events with one ID are each applied once, also if they are resent', async () => {
    const h = await inState('shared row', async ({ api, on }, runtime) => {
      api.failure = 'after the step';
      for (const id of ['1', '2']) await on(runtime).deliver('shop', { id }, { headers: deletion });
      await on(runtime).work();
    });
    expect(await h.stage.items('inbox')).toContainEqual(expect.objectContaining({ v: 2 }));

    await h.finish();
    for (const id of ['1', '2']) await h.current.deliver('shop', { id }, { headers: deletion });

    expect(await h.finish()).toEqual({ balances: { 1: 1, 2: 1 }, calls: 0, parked: 0 });
  });

  it('a doubtful second event is applied only once an operator accepts it', async () => {
    const h = await inState('second event', async ({ on, keepWith }, runtime) => {
      for (const type of ['paid', 'refunded']) await on(runtime).deliver('ledger', { ...PAID, type });
      await on(runtime).work();
      await keepWith(runtime);
    });

    await h.run('dlq redrive --all --yes');
    expect(await h.finish()).toEqual({ balances: { e1: 1 }, calls: 0, parked: 1 });
    await h.run('dlq redrive --all --process-ambiguous --yes');

    expect(await h.finish()).toEqual({ balances: { e1: 2 }, calls: 1, parked: 0 });
  });

  it('the queued entries of one delivery are each applied once, also if it is resent', async () => {
    const h = await inState('queued entries', ({ on }, runtime) => on(runtime).deliver('twitch', DROPS));
    expect(h.queues.messages(CONFIG.eventsQueueUrl).map(({ body }) => JSON.parse(body).v)).toEqual([4, 4]);

    await h.current.deliver('twitch', DROPS);

    expect(await h.finish()).toEqual({ balances: { d1: 1, d2: 1 }, calls: 2, parked: 0 });
  });

  it('an event whose step was refused ignores a resend, and is redriven from the bucket', async () => {
    const h = await inState('refused step', async ({ api, on, keepWith }, runtime) => {
      api.failure = 'in the step';
      await on(runtime).deliver('ledger', PAID).then(on(runtime).work);
      await keepWith(runtime);
    });
    expect(await h.stage.items('inbox')).toContainEqual(expect.objectContaining({ awaitsRedrive: true }));

    await h.current.deliver('ledger', PAID);
    expect(await h.finish()).toEqual({ balances: {}, calls: 0, parked: 1 });
    await h.run('dlq redrive --all --yes');

    expect(await h.finish()).toEqual({ balances: { e1: 1 }, calls: 1, parked: 0 });
  });

  it('an event whose body has expired is redriven from the copy in the bucket', async () => {
    const h = await inState('copied body', async ({ api, on, keepWith, stored }, runtime) => {
      api.failure = 'in the step';
      await on(runtime).deliver('twitch', { ...DROPS, note: 'x'.repeat(10_500) });
      await on(runtime).work();
      for (const _entry of DROPS.events) await keepWith(runtime);
      stored.clear();
    });
    expect([...h.kept.keys()]).toContainEqual(expect.stringMatching(/^bodies\//));

    await h.run('dlq redrive --all --yes');

    expect(await h.finish()).toEqual({ balances: { d1: 1, d2: 1 }, calls: 2, parked: 0 });
  });

  it('an ignored event whose history record was set aside is applied once by a backfill', async () => {
    const h = await inState('record set aside', async ({ on }, runtime) => {
      const sources = ({ defineSources, shopify }: Runtime) =>
        defineSources({ shop: { provider: shopify(), on: { 'orders/paid': async () => {} } } });
      for (const id of ['1', '2']) await on(runtime, sources).deliver('shop', { id }, { headers: deletion });
      await on(runtime, sources).work();
    });
    expect(JSON.stringify(await h.items())).toContain('isAside');

    await h.run('events backfill --source shop --yes');

    expect(await h.finish()).toEqual({ balances: { 1: 1, 2: 1 }, calls: 2, parked: 0 });
  });

  it('the retry of a redrive that accepted only its age is applied without repeating its step', async () => {
    const h = await inState('only age', async ({ api, clock, on }, runtime) => {
      clock.advance(days(15));
      await on(runtime).deliver('ledger', PAID).then(on(runtime).work);
      await on(runtime).run('dlq redrive --all --process-expired --yes');
      api.failure = 'after the step';
      await on(runtime).pass(hours(1));
    });
    expect(h.queues.messages(CONFIG.eventsQueueUrl)[0]?.body).toContain('"onlyAge":true');

    expect(await h.finish()).toEqual({ balances: { e1: 1 }, calls: 0, parked: 0 });
  });

  it('an event that has an early history record but no claim is applied once when it is resent', async () => {
    const h = await inState('early record', async ({ on, stage }, runtime) => {
      stage.intercept((call) => (isHistoryCall(call) ? undefined : { before: new Error('unavailable') }));
      await on(runtime).deliver('ledger', PAID);
      stage.intercept(undefined);
    });
    expect(JSON.stringify(await h.items())).toContain('earlyUntil');

    await h.current.deliver('ledger', PAID);

    expect(await h.finish()).toEqual({ balances: { e1: 1 }, calls: 1, parked: 0 });
    expect(await h.json('events list')).toMatchObject([{ status: 'processed' }]);
  });
});
