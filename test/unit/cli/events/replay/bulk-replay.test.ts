import { describe, expect, it, onTestFinished } from 'vitest';
import { days, toIso } from '../../../../../lambda/core/time.ts';
import { UserError } from '../../../../../lambda/core/user-error.ts';
import { forward } from '../../../../../lambda/extensions/forward/forward.ts';
import { type Handler, type OrderRule, Permanent } from '../../../../../lambda/oncehook.ts';
import { aBadRelease, aLedger, credit, TENFOLD } from '../../../../support/history/a-bad-release.ts';
import { isHistoryCall } from '../../../../support/history/test-system.ts';
import { sdkError } from '../../../../support/protocol.ts';
import { startRoute } from '../../../../support/route-server.ts';

const REPLAY = 'events replay --source ledger --release bad --reason again --yes';
const ONCE_MORE = { before: 1, b1: 11, b2: 11, after: 1 };

describe('events replay with filters', () => {
  it('says that writes repeat and points to repairs, and changes nothing without confirmation', async () => {
    const h = await aBadRelease();
    const rows = await h.stage.items('inbox');

    const { code, notes } = await h.run(REPLAY.replace(' --yes', ''));

    expect(notes).toMatch(/ledger b1.*ledger b2.*2 events to replay.*made AGAIN.*oncehook events repair/s);
    expect([code, h.queued(), await h.stage.items('inbox')]).toEqual([1, [], rows]);
  });

  it('applies the events of one release once more, however often it runs', async () => {
    const h = await aBadRelease();

    const { code, printed } = await h.run(REPLAY);
    await Promise.all([h.run(REPLAY), h.run(REPLAY), h.pay('b1'), h.workAll()]);
    await h.workAll();

    expect([code, printed]).toEqual([0, ['ledger b1  queued for replay', 'ledger b2  queued for replay']]);
    expect((await h.run(REPLAY)).notes).toContain('0 events to replay.');
    expect(await h.balances()).toEqual(ONCE_MORE);
    expect((await h.json('events show b2'))[0].actions).toMatchObject([{ action: 'cleared', reason: 'again' }]);
  });

  it("parks the second run's messages if they wait in the queue for longer than the dedup window", async () => {
    const h = await aBadRelease();
    // Without the marks, the second run sends both events again.
    h.stage.intercept((call) =>
      isHistoryCall(call) && call.name.startsWith('UpdateItem')
        ? { before: sdkError('ConditionalCheckFailedException') }
        : undefined,
    );
    await h.run(REPLAY);
    h.stage.intercept(() => undefined);
    await h.run(REPLAY);
    await h.work();
    await h.work();

    h.clock.advance(days(15));
    await h.workAll();

    expect(await h.balances()).toEqual(ONCE_MORE);
    expect(h.parked().map(({ parked }) => parked?.reason)).toEqual(['expired', 'expired']);
  });

  it('reports replays that failed or were parked, and so does events repair', async () => {
    const paid: Handler = ({ id }) => Promise.reject(id === 'b1' ? new Permanent('no such plan') : new Error('down'));
    const h = await aBadRelease({ ...TENFOLD, on: { paid } });
    await h.run(REPLAY);
    await h.workAll();

    const [replay, repair] = [await h.run(REPLAY), await h.run('events repair tenfold --release bad --yes')];

    expect(replay.notes).toMatch(/1 event: the replay is parked.*1 event: the replay is running, or waiting/s);
    expect(repair.notes).toContain('Skipping 2 events: cleared for a replay');
    expect([replay.code, replay.printed, repair.code, repair.printed]).toEqual([2, [], 2, []]);
  });

  it('clears each event once when two copies start together', async () => {
    const h = await aBadRelease();

    await Promise.all([h.run(REPLAY), h.run(REPLAY), h.workAll()]);
    await h.workAll();

    expect(await h.balances()).toEqual(ONCE_MORE);
  });

  it('sends a route the events of a period once more, if it is killed at any request and repeated', async () => {
    const route = await startRoute();
    onTestFinished(route.close);
    let step = 0;
    for (let ended = 'killed'; ended === 'killed';) {
      const h = await aLedger();
      h.release('v1', { on: { paid: forward(route.url, { secret: 'app' }) } });
      const times: string[] = [];
      for (const id of ['before', 'b1', 'b2', 'after']) {
        await h.pay(id);
        await h.workAll();
        times.push(toIso(h.clock.now()));
      }
      const line = `events replay --source ledger --applied-after ${times[1]} --applied-before ${times[2]} --reason again --yes`;
      route.requests.length = 0;
      step += 1;

      ended = await h.runKilledAt(step, line);
      if (step % 2 === 0) await h.workAll();
      await h.run(line);
      await h.workAll();

      expect(route.requests.map(({ body }) => JSON.parse(String(body)).id).toSorted(), `step ${step}`).toEqual([
        'b1',
        'b2',
      ]);
    }
    expect(step).toBeGreaterThan(8);
  });

  it("does not select its own replays when the operator's clock is ahead", async () => {
    const h = await aLedger();
    await h.pay('e1');
    const ahead = { ...h.clock, now: () => (h.clock.now() + 60_000) as ReturnType<typeof h.clock.now> };
    const period = `--applied-after 2020-01-01 --applied-before ${toIso(ahead.now())}`;

    for (let run = 0; run < 2; run += 1) {
      const operator = h.operate();
      Object.assign(operator.context, { clock: ahead });
      await operator.run(...`events replay --source ledger ${period} --reason again --yes`.split(' '));
      await h.workAll();
    }

    expect(await h.balances()).toEqual({ e1: 2 });
  });

  it('skips events that have a repair, even one that has not started or whose code was removed', async () => {
    const h = await aBadRelease();
    await h.run('events repair tenfold --release bad --limit 1 --yes');
    h.release('next');

    const { code, notes, printed } = await h.run(REPLAY);

    expect([code, printed]).toEqual([0, ['ledger b2  queued for replay']]);
    expect(notes).toContain('Skipping 1 event: a repair exists');
  });

  it('queues an event that an interrupted run cleared, although a repair was queued meanwhile', async () => {
    const h = await aBadRelease();
    await h.run('events repair tenfold --release bad --limit 1 --yes');
    await h.run('inbox clear b1 --reason again --yes');

    await h.run(REPLAY);
    await h.workAll();

    expect(await h.balances()).toEqual(ONCE_MORE);
  });

  it('does not clear an event whose handler was removed', async () => {
    const h = await aBadRelease({ on: { refunded: credit(1) } });

    const { code, notes, printed } = await h.run(REPLAY);

    expect([code, printed, notes]).toEqual([2, [], expect.stringContaining('no handler for the event type')]);
  });

  describe('of ordered events', () => {
    async function twoVersions() {
      const h = await aLedger();
      const order: OrderRule = { resource: () => 'cus_7', sequence: ({ body }) => Object(body).version };
      const definition = { on: { paid: { handle: credit(1), order } } };
      h.release('bad', definition);
      for (const version of [1, 2]) await h.deliver(`v${version}`, 'paid', { version }, 'ledger');
      h.release('fixed', definition);
      return h;
    }

    it('skips those that a newer one would supersede', async () => {
      const h = await twoVersions();

      const { code, notes, printed } = await h.runInProject(REPLAY);

      expect([code, printed]).toEqual([0, ['ledger v2  queued for replay']]);
      expect(notes).toContain('Skipping 1 event: a newer event');
    });

    it("leaves the check to the worker without the project's code, and says so", async () => {
      const h = await twoVersions();
      const operator = h.operate();
      Object.assign(operator.context, { loadSources: () => Promise.reject(new UserError('no project')) });

      await operator.run(...REPLAY.split(' '));
      await h.workAll();

      expect(operator.noted.filter((line) => line.includes('order of some events was not checked'))).toHaveLength(1);
      expect(await h.balances()).toEqual({ v1: 1, v2: 2 });
    });
  });

  it.each([
    ['for the deployed release', '--release fixed', 'Release fixed is deployed'],
    ['for a period of receipt', '--source ledger --last 1h', 'or with both --applied-after'],
    ['for a period that has not ended', '--applied-after 2020-01-01 --applied-before 2099-01-01', 'future'],
    ['for an ID together with a filter', 'b1 --release bad', 'either an event ID or filters'],
    ['without an ID or a filter', '--limit 1', 'either an event ID or filters'],
  ])('changes nothing %s', async (_name, args, message) => {
    const h = await aBadRelease();
    const rows = await h.stage.items('inbox');

    const { code, notes } = await h.run(`events replay ${args} --reason again --yes`);

    expect([code, notes]).toEqual([1, expect.stringContaining(message)]);
    expect([h.queued(), await h.stage.items('inbox')]).toEqual([[], rows]);
  });
});
