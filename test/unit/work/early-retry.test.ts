import { expect, it } from 'vitest';
import { earlyRetryAfter } from '../../../lambda/core/queue/wait-state.ts';
import { hours, plus, seconds } from '../../../lambda/core/time.ts';
import { createRecoveries } from '../../../lambda/work/early-retry.ts';
import { T0 } from '../../support/manual-clock.ts';

const handle = async (): Promise<void> => {};

it.each([
  ['is allowed after a recovery', { retryFor: hours(1), recovery: 1, retryAfter: 0 }, true],
  ['is not allowed without retryFor', { retryFor: undefined, recovery: 1, retryAfter: 0 }, false],
  ['is not allowed if the event failed after the recovery', { retryFor: hours(1), recovery: -1, retryAfter: 0 }, false],
  ['is allowed once Retry-After has passed', { retryFor: hours(1), recovery: 1, retryAfter: 300 }, true],
  ['is not allowed before Retry-After has passed', { retryFor: hours(1), recovery: 1, retryAfter: 301 }, false],
])('an early retry %s', (_, { retryFor, recovery, retryAfter }, expected) => {
  const [recoveries, rule] = [createRecoveries(), { handle, retryFor }];
  const early = earlyRetryAfter({ retryAfter: seconds(retryAfter) }, T0);

  recoveries.observe(rule, { kind: 'processed', attempt: 2 }, plus(T0, seconds(recovery)));

  expect(recoveries.allowsEarly(rule, early, plus(T0, seconds(300)))).toBe(expected);
});
