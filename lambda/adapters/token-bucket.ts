import type { Clock } from '../core/ports.ts';
import { between, type DurationMs, plus } from '../core/time.ts';

/** A token bucket that limits how often a request is made. */
export interface TokenBucket {
  /** Takes one token. Returns false if none is left. */
  spend(): boolean;
}

/** Creates a bucket that starts with `most` tokens, and regains one after each `growsEvery`. */
export function createTokenBucket(most: number, growsEvery: DurationMs, clock: Pick<Clock, 'now'>): TokenBucket {
  let left = most;
  let countedAt = clock.now();
  return {
    spend() {
      const grown = Math.floor(between(countedAt, clock.now()) / growsEvery);
      left = Math.min(most, left + grown);
      countedAt = plus(countedAt, grown * growsEvery);
      if (left === 0) return false;
      left -= 1;
      return true;
    },
  };
}
