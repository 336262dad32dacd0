import timers from 'node:timers';
import type { Clock } from '../../../lambda/core/ports.ts';
import { epochMs } from '../../../lambda/core/time.ts';

// Captured at import, before a test can install fake timers.
const { setTimeout, clearTimeout } = timers;

export interface TestClock extends Clock {
  /** Moves forward to `atMs`, and never back. */
  reach(atMs: number): void;
  /**
   * Runs an invocation and counts it as active, so that the clock does not skip other invocations' waits while it
   * works.
   */
  track<Result>(invoke: () => Promise<Result>): Promise<Result>;
}

/**
 * Creates a manual clock. A `sleep` inside an invocation is skipped, unless another invocation is running and not
 * sleeping. That invocation may be doing real I/O, so the `sleep` then takes real time. If `isSequential` returns true,
 * all other invocations are paused, and every `sleep` is skipped.
 */
export function createTestClock(startMs: number, isSequential: () => boolean): TestClock {
  let nowMs = startMs;
  let running = 0;
  const sleepers = new Set<{ readonly untilMs: number; wake(): void }>();
  const reach = (atMs: number): void => {
    nowMs = Math.max(nowMs, Math.ceil(atMs));
  };
  const skipIfAllSleep = (): void => {
    if (sleepers.size >= running) [...sleepers].sort((a, b) => a.untilMs - b.untilMs)[0]?.wake();
  };
  return {
    reach,
    now: () => epochMs(nowMs),
    async track(invoke) {
      running += 1;
      try {
        return await invoke();
      } finally {
        running -= 1;
        skipIfAllSleep();
      }
    },
    async sleep(duration) {
      const untilMs = nowMs + duration;
      if (!isSequential()) {
        const { promise, resolve } = Promise.withResolvers<void>();
        const sleeper = { untilMs, wake: resolve };
        const timer = setTimeout(resolve, duration);
        sleepers.add(sleeper);
        skipIfAllSleep();
        await promise;
        clearTimeout(timer);
        sleepers.delete(sleeper);
      }
      reach(untilMs);
    },
  };
}
