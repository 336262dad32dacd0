import { expect, it } from 'vitest';
import { plus, seconds } from '../../../../lambda/core/time.ts';
import { applyChange } from '../../../../lambda/extensions/history/records/history-change.ts';
import { createTestSystem } from '../../../support/history/test-system.ts';

it("keeps an event's error in history, however often the event then waits for its lock", async () => {
  const h = await createTestSystem();
  await h.deliver('e1', 'broken');
  let record = (await h.services.history?.read('shop#e1')) ?? expect.unreachable();
  const envelope = (await h.services.history?.load(record)) ?? expect.unreachable();
  const first = record.failures?.[0] ?? expect.unreachable();
  const error = { name: 'LockBusy', message: 'busy' };
  const waits = Array.from({ length: 12 }, (_, n) => ({ at: plus(first.at, seconds(n + 1)), attempt: 2, error }));

  for (const failure of waits)
    record = applyChange(record, { envelope, at: failure.at, state: 'queued', tags: [], failure });

  expect(record.failures).toEqual([first, waits.at(-1)]);
});
