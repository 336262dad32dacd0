import { describe, expect, it } from 'vitest';
import { laterSeconds } from '../../../lambda/core/backoff.ts';
import { days, milliseconds, seconds } from '../../../lambda/core/time.ts';

describe('an event whose handler throws RetryLater(seconds)', () => {
  it('waits the requested 60 s, regardless of how long it has already waited', () => {
    expect([0, 59, 3600].map((waited) => laterSeconds(60, seconds(waited)))).toEqual([60, 60, 60]);
  });

  it('is retried fewer than 1,500 times a day, even if it always asks for 1 s', () => {
    let waited = milliseconds(0);
    let rounds = 0;
    for (; waited < days(1); rounds += 1) waited = milliseconds(waited + seconds(laterSeconds(1, waited)));

    expect(rounds).toBeLessThan(1500);
  });
});
