import { setImmediate } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { hours } from '../../../../lambda/core/time.ts';
import { createTestClock } from '../../testing/clock.ts';

it('the test clock jumps to the end of the earliest sleep once every invocation is sleeping', async () => {
  const clock = createTestClock(0, () => false);
  const request = Promise.withResolvers<void>();
  const wokenAt: number[] = [];
  const sleep = async (count: number) => {
    await clock.sleep(hours(count));
    wokenAt.push(clock.now());
  };

  const invocations = [() => request.promise, () => sleep(2), () => sleep(1).then(() => sleep(3))].map(clock.track);
  await setImmediate();
  expect(wokenAt).toEqual([]);
  request.resolve();
  await Promise.all(invocations);

  expect(wokenAt).toEqual([1, 2, 4].map(hours));
});
