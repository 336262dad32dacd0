import { describe, expect, it } from 'vitest';
import { hours } from '../../../../../lambda/core/time.ts';
import { EVENTS } from '../../../../support/receiver.ts';
import { aHistory, noise } from '../../../history/a-history.ts';

describe('events backfill', () => {
  it('applies 500 ignored events once, with two concurrent backfills and provider retries', async () => {
    const h = await aHistory();
    for (let n = 0; n < 500; n += 1) await h.deliver(`e${n}`, 'new');
    h.deploy('new');
    const retries = async (): Promise<void> => {
      for (let n = 0; n < 500; n += 5) await Promise.all([h.deliver(`e${(n * 7) % 500}`, 'new'), h.work()]);
    };

    const [one, other] = await Promise.all([h.run('events backfill --yes'), h.run('events backfill --yes'), retries()]);
    await Promise.all([h.workAll(), h.workAll()]);
    h.clock.advance(hours(1));
    await h.workAll();

    expect(one.printed.length + other.printed.length).toBeGreaterThan(800);
    expect([one.code, other.code, await h.effects(), h.queued()]).toEqual([0, 0, 500, []]);
    expect((await h.run('events backfill --yes')).notes).toContain('0 events to backfill.');
  });

  it('shows the number of events before confirmation, queues the oldest first, and continues after an interruption', async () => {
    const h = await aHistory();
    for (const id of ['c', 'a', 'b']) await h.deliver(id, 'new');
    await h.deliver('parked', 'broken');
    await h.deliver('probe', 'oncehook.doctor');
    h.deploy('*');
    expect(await h.run('events backfill')).toMatchObject({
      code: 1,
      printed: [],
      notes: expect.stringContaining('3 events'),
    });

    const first = h.operate();
    h.queues.before = () => first.interruption.abort();
    expect(await first.run('events', 'backfill', '--yes')).toBe(2);
    await h.workAll();
    await h.run('events backfill --yes');

    expect(h.queued().map(({ eventId }) => eventId)).toEqual(['a', 'b']);
    expect(h.queues.messages(EVENTS).map(({ groupId }) => groupId)).toEqual(['shop', 'shop']);
  });

  it.each([
    ['90', 14],
    ['2', 3],
  ])(
    'skips an event that was received under a 14-day window, if the window is now %s days and the event is %i days old',
    async (window, age) => {
      const h = await aHistory();
      await h.deliver('e1', 'new', {}, 'lenient');
      h.deploy('new');
      h.inspection.workEnvironment = async () => ({ ONCEHOOK_DEDUP_WINDOW_DAYS: window });
      await h.passDays(age);

      expect(await h.run('events backfill --yes')).toMatchObject({ code: 2, printed: [] });
    },
  );

  it('leaves an event ignored if its handler is missing or rolled back', async () => {
    const h = await aHistory();
    await h.deliver('e1', 'new');
    expect((await h.run('events backfill --yes')).notes).toContain('no handler');
    h.deploy('new');
    await h.run('events backfill --yes');
    h.deploy();
    await h.workAll();

    expect([h.parked(), await h.json('events list')]).toMatchObject([[], [{ status: 'ignored' }]]);
  });

  it('parks an event if a deployment removes its handler after a failed attempt', async () => {
    const h = await aHistory();
    await h.deliver('e1', 'new');
    h.deployFailing('new');
    await h.run('events backfill --yes');
    expect(await h.work()).toBe('keep');

    h.deploy();
    h.clock.advance(hours(1));
    await h.workAll();

    expect(await h.json('dlq list')).toMatchObject([{ eventId: 'e1', reason: 'no-handler' }]);
  });

  it.each([false, true])(
    'skips an applied event whose redelivery was ignored while it had no handler (first history write lost: %s)',
    async (isLost) => {
      const h = await aHistory();
      h.deploy('new');
      h.setOutage(isLost);
      await h.deliver('e1', 'new');
      h.setOutage(false);
      h.deploy();
      await h.passDays(13);
      await h.deliver('e1', 'new');
      await h.passDays(2);
      h.deploy('new');

      expect(await h.run('events backfill --yes')).toMatchObject({ code: 0, printed: [] });
    },
  );
});

describe('events replay', () => {
  const REPLAY = 'events replay shop e1 --reason fixed';

  it.each([
    [0, 9],
    [20, 1_000_000],
  ])(
    'applies an event one more time after %i days, even if the command runs twice (body: %i bytes)',
    async (age, bytes) => {
      const h = await aHistory();
      await h.deliver('e1', 'paid', { text: noise(bytes) });
      await h.passDays(age);
      expect([(await h.run(REPLAY)).code, h.queued()]).toEqual([1, []]);

      await h.run(REPLAY, '--yes');
      await h.run(REPLAY, '--yes');
      expect((await h.stage.items('inbox'))[0]?.['generation']).toBe(h.clock.now() + (age === 0 ? 1 : 0));
      await h.workAll();

      expect(await h.effects()).toBe(2);
      expect(await h.json('events show shop e1')).toMatchObject([
        { status: 'processed', actions: [{ action: 'cleared', reason: 'fixed' }], expiresAt: expect.any(String) },
      ]);
    },
  );

  it('does nothing if the provider delivers the event during the confirmation', async () => {
    const h = await aHistory();
    await h.deliver('e1', 'new');
    h.deploy('new');
    const operator = h.operate();
    Object.assign(operator.context.terminal, {
      isInteractive: true,
      ask: () => h.deliver('e1', 'new').then(() => 'y'),
    });

    const code = await operator.run(...REPLAY.split(' '));
    await h.workAll();

    expect([code, await h.effects()]).toEqual([1, 1]);
  });
});
