/** Finishes replays, corrected messages and operators' decisions, in the shapes that 0.25.0 added. */
import { describe, expect, it } from 'vitest';
import { days, hours, toIso } from '../../../lambda/core/time.ts';
import type { Handler } from '../../../lambda/oncehook.ts';
import { SHOP } from '../../support/flows/a-receiver.ts';
import { aMailer } from '../../support/history/a-mailer.ts';
import { createManualClock } from '../../support/manual-clock.ts';
import { addTo, CURRENT, type Runtime, releaseOn } from '../../support/releases/two-releases.ts';
import { storedStates } from './stored-states.ts';

const { shapes, open } = storedStates('decisions');

const PAID = { id: 'e1', type: 'paid', at: toIso(createManualClock().now()) };
const REPLAY = 'events replay ledger e1 --reason test --yes';
const CLEAR = 'inbox clear ledger e1 --reason test --yes';
const MINUTES = hours(0.1);

/** Each event adds 1 to the balance that is named after its `note` or ID. A payment also emits a receipt. */
async function aShop() {
  const stack = await aMailer({ hasSteps: true });
  const code = { failure: undefined as 'down' | 'broken' | undefined, to: 'right@example.com' };
  const sources = ({ defineSources, hmac, Permanent }: Runtime) => {
    const count: Handler<{ id: string; note?: string }> = async ({ body }, work) => {
      if (code.failure !== undefined) throw code.failure === 'down' ? new Error('down') : new Permanent('broken');
      work.write(addTo(body.note ?? body.id, 1));
    };
    const paid: typeof count = async (event, work) => {
      await count(event, work);
      work.emit('receipt', { to: code.to });
    };
    const order = { resource: () => 'plan', sequence: () => 1_800_000_000 };
    const provider = hmac({ ...SHOP, eventTime: { from: '$.at', unit: 'iso8601' } });
    const named: typeof count = async (event, work) => {
      work.alsoOnce('invoice-1', { amount: 1 });
      await count(event, work);
    };
    const on = { paid, named, edited: { handle: count, order } };
    return defineSources({ ledger: { provider, retryFor: hours(20), on } });
  };
  stack.deploySources(sources(CURRENT));
  // The CLI of 0.27.0 pauses a topic only if the worker has ONCEHOOK_WORKER_PROTOCOL.
  stack.inspection.workEnvironment = async () => ({ ONCEHOOK_WORKER_PROTOCOL: '5' });
  const on = (runtime: Runtime) => releaseOn(stack, runtime, { sources });
  return {
    ...stack,
    code,
    sources,
    current: on(CURRENT),
    on,
    /** Runs a command and lets the current release finish. Returns the balances, its own mails and the parked items. */
    async finish(command?: string) {
      if (command !== undefined) await on(CURRENT).run(`${command} --yes`);
      await on(CURRENT).pass(hours(3));
      expect([stack.queued(), stack.inQueue('outbox')]).toEqual([[], []]);
      const parked = [...(await stack.json('dlq list')), ...(await stack.json('dlq list --queue outbox'))];
      return { balances: await stack.balances(), mailed: stack.api.mailed, parked: parked.length };
    },
  };
}

type Shop = Awaited<ReturnType<typeof aShop>>;
type Release = Shop['current'];

describe.each(shapes)('in the shape %s', (shape) => {
  const inState = (state: string, write: (shop: Shop, release: Release) => Promise<unknown>) =>
    open([shape, state], aShop, (shop, runtime) => write(shop, shop.on(runtime)));

  async function pay(release: Release, body: object = PAID): Promise<void> {
    await release.deliver('ledger', body);
    await release.pass(MINUTES);
  }
  const run = (release: Release, command: string) => release.run(command).then(() => release.pass(MINUTES));

  it('a queued replay writes once more, and its receipt is not mailed again', async () => {
    const h = await inState('queued replay', (_shop, old) => pay(old).then(() => old.run(REPLAY)));

    expect(await h.finish()).toEqual({ balances: { e1: 2 }, mailed: [], parked: 0 });
  });

  it('a replay that is parked as MessagesForgotten writes once more, and its receipt is not mailed again', async () => {
    const h = await inState('MessagesForgotten', async (shop, old) => {
      await pay(old);
      shop.clock.advance(days(13));
      await old.run(CLEAR);
      shop.clock.advance(days(2));
      await pay(old);
    });
    expect(await h.json('dlq list')).toMatchObject([{ reason: 'expired', lastError: { name: 'MessagesForgotten' } }]);

    expect(await h.finish('dlq redrive --id e1 --process-expired')).toEqual({
      balances: { e1: 2 },
      mailed: [],
      parked: 0,
    });
  });

  it('a failing replay with --repeat-messages writes once more, and its receipt is not mailed again', async () => {
    const h = await inState('mayRepeatMessages', async (shop, old) => {
      await pay(old);
      shop.clock.advance(days(13));
      shop.code.failure = 'down';
      await run(old, `${REPLAY} --repeat-messages`);
    });
    expect(await h.stage.items('inbox')).toContainEqual(expect.objectContaining({ mayRepeatMessages: true }));
    h.clock.advance(days(2));

    await h.finish();

    expect(await h.finish('dlq redrive --all')).toEqual({ balances: { e1: 2 }, mailed: [], parked: 0 });
  });

  describe('a resend that is parked as ReplayDiscarded', () => {
    const parked = () =>
      inState('ReplayDiscarded', async (shop, old) => {
        await pay(old);
        shop.code.failure = 'broken';
        await run(old, REPLAY);
        await run(old, 'dlq discard --id e1 --reason test --yes');
        await pay(old);
      });

    it.each([
      ['dlq redrive --all', 1, 1],
      ['dlq discard --id e1 --reason test', 1, 0],
      ['dlq redrive --id e1 --process-expired', 2, 0],
    ])('after `%s`, has been applied %i times, with %i parked', async (command, applied, left) => {
      const h = await parked();
      expect(await h.json('dlq list')).toMatchObject([{ lastError: { name: 'ReplayDiscarded' } }]);

      expect(await h.finish(command)).toEqual({ balances: { e1: applied }, mailed: [], parked: left });
    });
  });

  describe('a parked message, whose correction is still queued,', () => {
    const corrected = () =>
      inState('queued correction', async (shop, old) => {
        shop.code.to = 'wrong@example.com';
        shop.api.fail();
        await old.deliver('ledger', PAID);
        await old.pass(hours(21));
        shop.code.to = 'right@example.com';
        await old.run(REPLAY).then(old.work).then(shop.dispatch);
      });
    const DISCARD = 'dlq discard --queue outbox --all --reason test';

    it('is replaced by the correction after a discard, which also forgets its steps', async () => {
      const h = await corrected();

      expect(await h.finish(DISCARD)).toEqual({ balances: { e1: 2 }, mailed: ['right@example.com'], parked: 0 });
    });

    it('is stopped with its correction by --stop-replays', async () => {
      const h = await corrected();

      expect(await h.finish(`${DISCARD} --stop-replays`)).toMatchObject({ mailed: [], parked: 0 });
    });

    it('is not redriven, also after another replay', async () => {
      const h = await corrected();
      await h.current.run(REPLAY).then(h.current.work);

      expect((await h.run('dlq redrive --queue outbox --all --yes')).notes).toContain('1 skipped as replaced');
    });
  });

  describe.each([
    ['tie', { ...PAID, type: 'edited' }, { ...PAID, type: 'edited', id: 'e2' }, '--id e2'],
    ['second event', PAID, { ...PAID, note: 'e2' }, '--all'],
  ])('a decided %s', (name, first, second, selection) => {
    it.each(['queued', 'failing'])('that is %s is applied once', async (state) => {
      const h = await inState(`${state} ${name}`, async (shop, old) => {
        for (const body of [first, second]) await pay(old, body);
        await old.run(`dlq redrive ${selection} --process-ambiguous --yes`);
        shop.code.failure = 'down';
        if (state === 'failing') await old.pass(hours(1));
      });

      expect(await h.finish()).toMatchObject({ balances: { e1: 1, e2: 1 }, parked: 0 });
    });
  });

  it('a late twin that was redriven stays parked', async () => {
    const h = await inState('wasLateTwin', async (shop, old) => {
      await pay(old, { ...PAID, type: 'named' });
      shop.clock.advance(days(20));
      await pay(old, { id: 'e2', type: 'named', at: toIso(shop.clock.now()) });
      await run(old, 'dlq redrive --id e2 --yes');
    });
    expect(await h.stage.items('inbox')).toContainEqual(expect.objectContaining({ wasLateTwin: true }));

    expect(await h.finish('dlq redrive --id e2')).toMatchObject({ balances: { e1: 1 }, parked: 1 });
  });

  it('a second event without a time is a duplicate long after the dedup window', async () => {
    const undated = { id: 'e1', type: 'paid', note: 'e2' };
    const h = await inState('keptUntil', async (_shop, old) => {
      for (const body of [PAID, undated]) await pay(old, body);
      await run(old, 'dlq redrive --all --process-ambiguous --yes');
    });
    expect(await h.stage.items('inbox')).toContainEqual(expect.objectContaining({ keptUntil: expect.any(Number) }));
    await h.passDays(30);

    await pay(h.current, undated);

    expect(await h.finish()).toEqual({ balances: { e1: 1, e2: 1 }, mailed: [], parked: 0 });
  });

  it('a confirmed call whose topic is paused is made once after the pause', async () => {
    const withCall = (shop: Shop, runtime: Runtime) =>
      releaseOn(shop, runtime, {
        sources: shop.sources,
        consumer: ({ onceConsumer }) =>
          onceConsumer(async (_message, work) => {
            await work.step('mail', (_key) => shop.api.before('').then(() => shop.api.mailed.push('ann')));
          }),
      });
    const h = await open([shape, 'confirmed'], aShop, async (shop, runtime) => {
      const old = withCall(shop, runtime);
      shop.api.fail();
      await pay(old);
      shop.clock.advance(hours(24));
      await old.pass(MINUTES);
      await old.run('pause --topic receipt --reason test');
      await run(old, 'dlq redrive --queue outbox --all --process-unconfirmed --yes');
    });
    expect(JSON.stringify(await h.stage.items('inbox'))).toContain('"confirmed"');

    await h.current.run('resume --topic receipt');
    await withCall(h, CURRENT).pass(hours(1));

    expect(await h.finish()).toMatchObject({ mailed: ['ann'], parked: 0 });
  });
});
