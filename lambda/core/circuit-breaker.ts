import { between, type DurationMs, type EpochMs, plus } from './time.ts';

/**
 * Remembers that one dependency has just failed, so that the next events do not each wait for its timeout. The state
 * belongs to one function instance. Callers pass the time, so a breaker can be created before a clock is available.
 */
export interface CircuitBreaker<Cause = void> {
  /** Why, and for how much longer, the dependency is skipped. Returns `undefined` if it may be called. */
  check(now: EpochMs): { readonly cause: Cause; readonly remaining: DurationMs } | undefined;
  /**
   * Skips the dependency for one period, or for `atLeast` if that is longer. Call it after a real failure, never after a
   * skipped call.
   */
  trip(now: EpochMs, cause: Cause, atLeast?: DurationMs): void;
  /** Allows calls again at once. */
  reset(): void;
}

/** Creates a breaker that skips its dependency for `period` after each failure. */
export function createCircuitBreaker<Cause = void>(period: DurationMs): CircuitBreaker<Cause> {
  let failure: { readonly at: EpochMs; readonly until: EpochMs; readonly cause: Cause } | undefined;
  return {
    check(now) {
      // A clock that moves back, as it does between tests, must not extend the period.
      if (failure === undefined || now < failure.at) return undefined;
      const remaining = between(now, failure.until);
      return remaining > 0 ? { cause: failure.cause, remaining } : undefined;
    },
    trip(now, cause, atLeast = period) {
      failure = { at: now, until: plus(now, Math.max(period, atLeast)), cause };
    },
    reset() {
      failure = undefined;
    },
  };
}
