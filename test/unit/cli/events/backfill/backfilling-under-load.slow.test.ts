import { expect, it } from 'vitest';
import { hours } from '../../../../../lambda/core/time.ts';
import { createTestSystem } from '../../../../support/history/test-system.ts';

it('events backfill applies 500 ignored events once, with two concurrent backfills and provider retries', async () => {
  const h = await createTestSystem();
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
