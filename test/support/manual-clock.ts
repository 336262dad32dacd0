import type { Clock } from '../../lambda/core/ports.ts';
import { type EpochMs, epochMs, plus } from '../../lambda/core/time.ts';

/** The start time of every test: 2026-12-01T00:00:00Z. */
export const T0 = epochMs(Date.UTC(2026, 11, 1));

export interface ManualClock extends Clock {
  advance(ms: number): void;
  set(at: EpochMs): void;
  /** The duration of every `sleep` call, in order. */
  readonly waits: readonly number[];
  /** Called on each `sleep` before time advances, so that a test can act during the wait. */
  onWait: ((ms: number) => Promise<void> | void) | undefined;
}

/** Creates a clock that does not tick. `sleep` advances it and returns immediately. */
export function createManualClock(start: EpochMs = T0): ManualClock {
  let now = start;
  const waits: number[] = [];
  const clock: ManualClock = {
    waits,
    onWait: undefined,
    now: () => now,
    async sleep(duration) {
      waits.push(duration);
      await clock.onWait?.(duration);
      now = plus(now, duration);
    },
    advance(ms) {
      now = plus(now, ms);
    },
    set(at) {
      now = at;
    },
  };
  return clock;
}
