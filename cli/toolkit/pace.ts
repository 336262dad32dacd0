import type { Clock } from '../../lambda/core/ports.ts';
import { milliseconds } from '../../lambda/core/time.ts';

/**
 * Events per second. It is half of the default `workConcurrency`, so a route that takes a second still leaves capacity
 * for new events.
 */
export const DEFAULT_RATE = 25;

/** Returns a function that waits until the next of `rate` calls a second is due. */
export function createPace(clock: Clock, rate: number): () => Promise<void> {
  let nextAt = 0;
  return async () => {
    const now = clock.now();
    if (nextAt > now) await clock.sleep(milliseconds(Math.ceil(nextAt - now)));
    nextAt = Math.max(nextAt, now) + 1000 / rate;
  };
}
