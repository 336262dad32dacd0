import { expect, it } from 'vitest';
import { nextReturn } from '../../../lambda/consume/next-return.ts';
import { days, hours, milliseconds, seconds } from '../../../lambda/core/time.ts';
import { seededRandom } from '../../support/simulated-time.ts';

/** The times of a message's returns during a pause, up to the first one after it. */
function returnsDuring(pauseMs: number, random: () => number): readonly number[] {
  const returns: number[] = [];
  for (let atMs = 0; atMs < pauseMs; returns.push(atMs)) {
    const receives = returns.length + 1;
    const message = { messageId: '1', receipt: '1', body: '{}', attributes: {}, receives } as never;
    const wait = { message, batch: [message], retryFor: hours(20), left: days(1), isFirst: receives === 1 };
    atMs += nextReturn({ random }, { ...wait, pausedFor: milliseconds(atMs) });
  }
  return returns;
}

it.each([
  [60, 50],
  [20 * 60, 15],
])('after a pause of %i seconds, at most %i of a burst of 1,000 messages return in one second', (length, most) => {
  const random = seededRandom(1);

  const times = Array.from({ length: 1000 }, () => returnsDuring(seconds(length), random).at(-1) ?? 0);

  const bySecond = Map.groupBy(times, (atMs) => Math.floor(atMs / 1000));
  expect(Math.max(...bySecond.values().map((group) => group.length))).toBeLessThanOrEqual(most);
});

it.each([0, 0.5, 0.999])('with the draw %f, a paused message waits two seconds to five minutes', (draw) => {
  const returns = returnsDuring(hours(1), () => draw);

  const waits = returns.map((atMs, n) => atMs - (returns[n - 1] ?? 0));
  expect(Math.min(...waits)).toBeGreaterThan(seconds(2));
  expect(Math.max(...waits)).toBeLessThanOrEqual(seconds(300));
});
