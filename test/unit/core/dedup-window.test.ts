import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { bornAtMs, expiryOf, mayBeForgotten } from '../../../lambda/core/inbox/dedup-window.ts';
import { days, epochMs, hours, milliseconds, plus } from '../../../lambda/core/time.ts';
import { T0 } from '../../support/manual-clock.ts';

describe('the expiry of a row', () => {
  it('is in whole seconds and never before the window has passed', async () => {
    await fc.assert(
      fc.property(fc.integer({ min: 0, max: 4e12 }), fc.integer({ min: 1, max: 1e11 }), (at, window) => {
        const expiry = expiryOf(epochMs(at), milliseconds(window)) ?? 0;

        expect(Number.isInteger(expiry)).toBe(true);
        expect(expiry * 1000 - (at + window)).toBeGreaterThanOrEqual(0);
        expect(expiry * 1000 - (at + window)).toBeLessThan(1000);
      }),
    );
  });

  it('is absent when the window is forever', () => {
    expect(expiryOf(epochMs(0), 'forever')).toBeUndefined();
  });
});

it.each([
  ['an earlier time', T0 - 1, T0 - 1],
  ['a later time', T0 + 1, T0],
  ['milliseconds that were read as seconds', (T0 - 1) * 1000, T0 - 1],
])("an event's age counts from the earlier of its receipt and %s", (_case, occurredAt, expected) => {
  expect(bornAtMs({ receivedAt: T0, occurredAt: epochMs(occurredAt) })).toBe(expected);
});

describe('an event and a two-day window that was in force for one day', () => {
  const until = plus(T0, days(1));
  const readWindows = async () => [{ window: days(2), from: T0, until }];
  const life = days(2) - hours(1);

  it.each([
    ['an hour after the window ended', until + hours(1), until + days(5), true],
    ['later than that', until + hours(1) + 1, until + days(5), false],
    ['before the window began, once its first rows can have expired', T0 - days(5), T0 + life, true],
    ['before the window began, until then', T0 - days(5), T0 + life - 1, false],
    ['during the window, until its own row can have expired', until, until + life - 1, false],
  ])('that was received %s has the expected result', async (_case, receivedAt, now, expected) => {
    expect(await mayBeForgotten({ receivedAt: epochMs(receivedAt) }, epochMs(now), days(30), readWindows)).toBe(
      expected,
    );
  });
});
