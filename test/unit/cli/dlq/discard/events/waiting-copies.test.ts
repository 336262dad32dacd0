import { describe, expect, it } from 'vitest';
import { discardEvents } from '../../../../../../cli/console/server/resolve-parked.ts';
import { listParked } from '../../../../../../cli/records/list-events.ts';
import { isPossiblyApplied } from '../../../../../../lambda/core/inbox/generation.ts';
import { seconds } from '../../../../../../lambda/core/time.ts';
import { outcomeOfRow } from '../../../../../../lambda/extensions/reconcile/event-status.ts';
import { Permanent } from '../../../../../../lambda/oncehook.ts';
import { aBadRelease, credit } from '../../../../../support/history/a-bad-release.ts';
import { aParkedEvent, DISCARD } from '../../../../../support/history/a-parked-event.ts';
import { anOutage } from '../../../../../support/history/an-outage.ts';
import { createTestSystem } from '../../../../../support/history/test-system.ts';
import type { Call } from '../../../../../support/memory-dynamodb/interception.ts';
import { DEAD_LETTERS, EVENTS } from '../../../../../support/receiver.ts';

const REPLAY = 'events replay app e1 --reason again --yes';

const isInboxUpdate = ({ input }: Call): boolean => 'UpdateExpression' in input && Object(input).TableName === 'inbox';

describe.each([false, true])('a discard (history off: %s)', (isOff) => {
  it("stops a provider's resend that waits for a slot", async () => {
    const stack = await aParkedEvent({ isOff, type: 'limited' });
    await stack.resend();
    await stack.workAll();
    expect(stack.queues.messages(EVENTS)[0]?.body).toContain('"slot"');

    const { code } = await stack.run(DISCARD);
    await stack.drain();

    expect([code, await stack.applied(), stack.parked()]).toEqual([0, {}, []]);
    expect(stack.outcomes.at(-1)).toMatchObject({ kind: 'already-parked', isDiscarded: true });
    expect(await stack.json('events show app e1')).toMatchObject([
      { status: 'discarded', actions: [{ action: 'discarded', by: 'ada', reason: 'unwanted' }] },
    ]);
    expect((await listParked(stack.services)).events).toEqual([]);
  });

  it("stops a waiting redrive, even if the operator's clock is slow", async () => {
    const stack = await aParkedEvent({ isOff });
    await stack.run('dlq redrive --all');
    stack.putSpare();
    const clock = { ...stack.clock, now: () => (stack.clock.now() - seconds(300)) as never };

    await discardEvents({ ...stack.services, clock }, ['app#e1'], { by: 'ada', reason: 'unwanted' });
    await stack.drain();

    expect(await stack.applied()).toEqual({});
  });

  it.each([
    ['another payload leaves', true, { e1: 1 }],
    ['the same payload stops', false, {}],
  ])('of a dead letter with %s a waiting redrive', async (_, isOther, applied) => {
    const stack = await aParkedEvent({ isOff });
    if (isOther) stack.putSpare('{"note":"resent"}');
    await stack.run('dlq redrive --all --max 1');
    if (!isOther) stack.putSpare();

    const { code, notes } = await stack.run(DISCARD);
    await stack.drain();

    expect([code, await stack.applied(), stack.parked()]).toEqual([0, applied, []]);
    expect(notes.includes('its redrive was not stopped')).toBe(isOther);
    expect((await stack.row('e1')).lastRedrive).toBeUndefined();
  });

  it('of a spare dead letter also ends a parked resend once its redrive has been discarded', async () => {
    const stack = await aParkedEvent({ isOff });
    await stack.run('dlq redrive --all');
    stack.putSpare();
    await stack.run(`${DISCARD} --stop-replays`);
    await stack.drain();
    stack.putSpare();
    stack.clock.advance(seconds(60));
    stack.route.error = new Error('down');
    await stack.fail(['e1']);
    stack.route.error = undefined;

    await stack.run(DISCARD);
    await stack.drain();

    expect([await stack.applied(), stack.parked()]).toEqual([{}, []]);
  });

  it('makes a later redrive skip a spare dead letter', async () => {
    const stack = await aParkedEvent({ isOff });
    await stack.run(DISCARD);
    stack.putSpare();

    expect(await stack.json('dlq redrive --id e1')).toMatchObject([{ kind: 'discarded' }]);
  });

  it('does not stop the redrive of a later delivery', async () => {
    const stack = await aParkedEvent({ isOff });
    await stack.run(DISCARD);

    await stack.resend();
    await stack.drain();
    expect(await stack.applied()).toEqual({});
    await stack.run('dlq redrive --id e1 --yes');
    await stack.drain();

    expect(await stack.applied()).toEqual({ e1: 1 });
    expect(await stack.json('events show app e1')).toMatchObject([{ status: 'processed' }]);
  });
});

describe('dlq discard', () => {
  it('warns before it stops the retries of a failed event', async () => {
    const stack = await aParkedEvent();
    stack.route.error = new Error('down');
    await stack.fail(['e1']);
    stack.route.error = undefined;

    const { code, notes } = await stack.run(DISCARD);
    await stack.drain();

    expect([code, await stack.applied()]).toEqual([0, {}]);
    expect(notes).toContain('Warning: app#e1 is waiting for another attempt. The discard stops that too.');
    expect(await stack.row('e1')).toMatchObject({ status: 'parked', nextAttemptAt: undefined });
  });

  it.each(['queued', 'failed', 'running'])('leaves a newer replay that is %s, and says so', async (state) => {
    const stack = await aParkedEvent();
    await stack.run(REPLAY);
    const results: unknown[] = [];
    const discard = async () => void results.push(await stack.run(DISCARD));
    if (state === 'failed') {
      stack.route.error = new Error('down');
      await stack.workAll();
      stack.route.error = undefined;
    }

    if (state === 'running') stack.route.during = discard;
    else await discard();
    await stack.drain();

    const notes = expect.stringMatching(/add --stop-replays.*replay was not stopped.*events park app e1/s);
    expect(results).toMatchObject([{ code: 0, notes }]);
    expect([await stack.applied(), stack.parked()]).toEqual([{ e1: 1 }, []]);
  });

  it('leaves a replay that starts just before its write, which can be redriven if it is parked', async () => {
    const stack = await aParkedEvent();
    const { inbox } = stack.services;
    const discard: typeof inbox.discard = async (...args) => {
      await stack.run(REPLAY);
      return inbox.discard(...args);
    };

    await discardEvents({ ...stack.services, inbox: { ...inbox, discard } }, ['app#e1'], { by: 'ada', reason: 'old' });
    stack.route.error = new Permanent('no such plan');
    await stack.workAll();
    stack.route.error = undefined;
    stack.clock.advance(1000);
    await stack.run('dlq redrive --all');
    await stack.drain();

    expect(await stack.applied()).toEqual({ e1: 1 });
  });

  it('discards an event whose replay was parked too', async () => {
    const stack = await aParkedEvent();
    await stack.run(REPLAY);
    stack.route.error = new Permanent('no such plan');
    await stack.workAll();

    expect((await stack.run(DISCARD)).notes).not.toMatch(/not stop/);
    expect(await stack.row('e1')).toMatchObject({ discard: { isCurrent: true } });
  });

  it('stops a replay with --stop-replays', async () => {
    const stack = await aParkedEvent();
    await stack.run(REPLAY);
    expect((await stack.row('e1')).status).toBe('cleared');

    await stack.run(DISCARD, '--stop-replays');
    await stack.drain();

    expect(await stack.applied()).toEqual({});
  });

  it('keeps the message of an event whose attempt is running, and exits with 2', async () => {
    const stack = await aParkedEvent();
    const results: unknown[] = [];
    stack.route.during = async () => {
      results.push(await stack.run(DISCARD, '--json'));
      results.push(await discardEvents(stack.services, ['app#e1'], { by: 'ada', reason: 'unwanted' }));
    };

    await stack.fail(['e1']);

    expect(results).toMatchObject([
      { code: 2, printed: [], notes: expect.stringContaining('app e1  skipped: an attempt is running') },
      [{ ok: false, message: expect.stringContaining('an attempt is running') }],
    ]);
    expect([await stack.applied(), stack.parked().length]).toEqual([{ e1: 1 }, 1]);
    expect(await stack.json('events show app e1')).toMatchObject([{ status: 'processed', actions: [] }]);
  });

  it('fences an attempt whose lease has ended, and removes the TTL of its row', async () => {
    const stack = await aParkedEvent();
    stack.route.during = async () => {
      stack.route.during = async () => {};
      stack.queues.put(DEAD_LETTERS, stack.queues.messages(DEAD_LETTERS)[0]?.body.replace('"e1"', '"e2"') ?? '');
      expect(await stack.row('e2')).toMatchObject({ expiresAt: expect.any(Number), lastError: undefined });
      const clock = { ...stack.clock, now: () => (stack.clock.now() + seconds(1200)) as never };
      await discardEvents({ ...stack.services, clock }, ['app#e2'], { by: 'ada', reason: 'unwanted' });
    };

    await stack.fail(['e2']);
    await stack.drain();

    expect(await stack.applied()).toEqual({});
    expect(await stack.row('e2')).toMatchObject({ status: 'parked', expiresAt: undefined, leaseUntil: undefined });
  });

  it('leaves the row of an applied event alone, and says that it was applied', async () => {
    const stack = await aParkedEvent();
    await stack.fail(['e1']);
    const row = await stack.row('e1');

    const { code, notes } = await stack.run(DISCARD);

    expect([code, await stack.row('e1'), stack.parked()]).toEqual([2, row, []]);
    expect(notes).toContain('app e1 had already finished');
  });

  it('creates no row, and then says that waiting copies were not stopped', async () => {
    const h = await createTestSystem();
    await h.deliver('e1', 'new', {}, 'keeping');
    await h.workAll();

    const { code, notes } = await h.run(DISCARD);

    expect([code, await h.items('inbox')]).toEqual([0, []]);
    expect(notes).toContain('keeping e1 has no inbox row, so any copies that wait in the queue were not stopped');
  });

  it("leaves a whole batch's row alone", async () => {
    const h = await createTestSystem();
    await h.sendSigned('batch', { body: '[{"id":"e1"},7]' });
    await h.workAll();
    const rows = await h.items('inbox');
    expect(rows.map(({ status }) => status?.S)).toContain('parked');

    const { code } = await h.run('dlq discard --all --reason unwanted --yes');

    expect([code, await h.items('inbox')]).toEqual([0, rows]);
  });

  it('still deletes the message if the policy denies the write to the inbox, and says what it could not do', async () => {
    const stack = await aParkedEvent();
    const denied = Object.assign(new Error('denied'), { name: 'AccessDeniedException' });
    stack.stage.intercept((call) => (isInboxUpdate(call) ? { before: denied } : undefined));

    const { code, notes } = await stack.run(DISCARD);

    expect([code, stack.parked()]).toEqual([0, []]);
    expect(notes).toMatch(/were not stopped.*Access denied: dynamodb:UpdateItem/);
  });

  it('stops an event whose redrive has been parked again, whatever the payload', async () => {
    const stack = await aParkedEvent();
    stack.route.error = new Permanent('no such plan');
    await stack.deliver('e1', 'paid', { note: 'resent' }, 'app');
    await stack.workAll();
    await stack.run('dlq redrive --all');
    await stack.workAll();

    expect((await stack.run(DISCARD)).notes).not.toContain('not stopped');
    expect(await stack.row('e1')).toMatchObject({ discard: { isCurrent: true } });
  });

  it('keeps the message if the inbox is unavailable', async () => {
    const stack = await aParkedEvent();
    stack.stage.intercept((call) => (isInboxUpdate(call) ? { before: new Error('unavailable') } : undefined));

    expect([(await stack.run(DISCARD)).code, stack.parked().length]).toEqual([1, 1]);
  });

  it('makes reconciliation report the event as discarded without history', async () => {
    const stack = await aParkedEvent({ isOff: true });

    await stack.run(DISCARD);

    const rows = [...(await stack.services.inbox.readMany(['app#e1'])).values()];
    expect(rows.map((row) => outcomeOfRow(row, stack.clock.now()).is)).toEqual(['discarded']);
  });

  it('keeps the mark that an event was never sent to its route', async () => {
    const stack = await aParkedEvent();
    const [row] = await stack.stage.items('inbox');
    await stack.stage.put('inbox', { ...row, store: 'forward', unsentBy: row?.['claimToken'] });

    await stack.run(DISCARD);

    expect(await stack.row('e1')).toMatchObject({ discard: { isCurrent: true }, isUnsent: true });
  });

  it("keeps an earlier events park in the event's actions, also when it is repeated", async () => {
    const stack = await anOutage();
    await stack.fail(['e1']);
    await stack.run('events park app e1 --reason poison --yes');
    stack.queues.put(DEAD_LETTERS, stack.queues.messages(DEAD_LETTERS)[0]?.body ?? '');
    stack.clock.advance(1000);

    await stack.run(DISCARD);

    expect((await stack.json('events show app e1'))[0].actions).toMatchObject([
      { action: 'parked', reason: 'poison' },
      { action: 'discarded', reason: 'unwanted' },
    ]);
  });

  it.each([
    [new Permanent('no such plan'), false],
    [new Error('down'), true],
  ])('does not change whether a SQL event may have been applied (after %s)', async (error, isPossible) => {
    const stack = await aParkedEvent();
    stack.route.error = error;
    await stack.fail(['e1']);
    stack.putSpare();

    await stack.run(DISCARD);

    expect(isPossiblyApplied({ ...(await stack.row('e1')), store: 'postgres' })).toBe(isPossible);
  });
});

describe('a parked repair', () => {
  const REPAIRS = 'repair:tenfold:ledger';

  /** The repairs of `b1` and `b2` are parked, and the repair's code has been fixed. */
  async function parkedRepairs() {
    const h = await aBadRelease({ repairs: { tenfold: { paid: () => Promise.reject(new Permanent('typo')) } } });
    await h.run('events repair tenfold --release bad --yes');
    await h.workAll();
    h.release('mended', { repairs: { tenfold: { paid: credit(-9) } } });
    h.clock.advance(seconds(60));
    return h;
  }

  it("is listed under its event's source", async () => {
    const h = await parkedRepairs();
    await h.deliver('e1', 'broken');

    expect(await h.json('dlq list --source ledger')).toMatchObject([{ source: REPAIRS }, { source: REPAIRS }]);
  });

  it.each([
    ['redrive', '', 0, '2 parked repairs', ''],
    ['redrive', ' --id b1', 1, '1 parked repair', ' --id b1'],
    [
      'discard',
      ' --reason wrong --because permanent --yes',
      0,
      '2 parked repairs',
      ' --because permanent --reason wrong',
    ],
  ])(
    "is left by dlq %s%s for its event's source, which prints the command for it",
    async (verb, more, exit, count, kept) => {
      const h = await parkedRepairs();

      const { code, notes } = await h.run(`dlq ${verb} --source ledger${more}`);

      const command = `dlq ${verb} --source ${REPAIRS}${kept}`;
      expect([code, h.parked().length]).toEqual([exit, 2]);
      expect(notes).toContain(`Left out: ${count}. To include repairs, run: npx oncehook ${command}`);
      expect((await h.run(command, '--yes')).code).toBe(0);
      expect(h.parked()).toHaveLength(kept.includes('--id') ? 1 : 0);
    },
  );

  it('is not applied by a waiting redrive once it is discarded, and the command says how to run it after all', async () => {
    const h = await parkedRepairs();
    const spare = h.queues.messages(DEAD_LETTERS)[0]?.body ?? '';
    await h.run('dlq redrive --all');
    h.queues.put(DEAD_LETTERS, spare);

    const { notes } = await h.run('dlq discard --all --reason wrong --yes');
    await h.workAll();

    expect(await h.balances()).toMatchObject({ b1: 10, b2: 1 });
    expect(notes).toContain(`\`npx oncehook inbox clear ${REPAIRS} b1 --reason TEXT`);
    expect(notes).not.toContain('provider');

    await h.run(`inbox clear ${REPAIRS} b1 --reason TEXT --yes`);
    await h.run('events repair tenfold --release bad --yes');
    await h.workAll();

    expect(await h.balances()).toMatchObject({ b1: 1, b2: 1 });
  });
});
