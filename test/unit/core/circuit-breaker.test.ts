import { expect, test } from 'vitest';
import { createCircuitBreaker } from '../../../lambda/core/circuit-breaker.ts';
import { epochMs, seconds } from '../../../lambda/core/time.ts';

test.each([
  [999, undefined],
  [1000, { cause: 'TIMEOUT', remaining: 5000 }],
  [5999, { cause: 'TIMEOUT', remaining: 1 }],
  [6000, undefined],
])('a five-second circuit breaker that tripped at 1,000 ms, when checked at %i ms, returns %j', (now, expected) => {
  const breaker = createCircuitBreaker<string>(seconds(5));

  breaker.trip(epochMs(1000), 'TIMEOUT');

  expect(breaker.check(epochMs(now))).toEqual(expected);
});
