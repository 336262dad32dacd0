import { describe, expect, it } from 'vitest';
import { hours } from '../../../../../lambda/core/time.ts';
import { createTestSystem } from '../../../../support/history/test-system.ts';
import { EVENTS } from '../../../../support/receiver.ts';

describe('events backfill', () => {
  it('shows the number of events before confirmation, queues the oldest first, and continues after an interruption', async () => {
    const h = await createTestSystem();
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
      const h = await createTestSystem();
      await h.deliver('e1', 'new', {}, 'lenient');
      h.deploy('new');
      h.inspection.workEnvironment = async () => ({ ONCEHOOK_DEDUP_WINDOW_DAYS: window });
      await h.passDays(age);

      expect(await h.run('events backfill --yes')).toMatchObject({ code: 2, printed: [] });
    },
  );

  it('leaves an event ignored if its handler is missing or rolled back', async () => {
    const h = await createTestSystem();
    await h.deliver('e1', 'new');
    expect((await h.run('events backfill --yes')).notes).toContain('no handler');
    h.deploy('new');
    await h.run('events backfill --yes');
    h.deploy();
    await h.workAll();

    expect([h.parked(), await h.json('events list')]).toMatchObject([[], [{ status: 'ignored' }]]);
  });

  it('parks an event if a deployment removes its handler after a failed attempt', async () => {
    const h = await createTestSystem();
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
      const h = await createTestSystem();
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
