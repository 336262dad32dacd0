/**
 * Limits how long an instance waits to connect and `BEGIN`, so that an unresponsive database cannot occupy the shared
 * workers.
 *
 * A connection attempt that exceeds the limit is left running. If it succeeds, the database is only slow, so the next
 * attempt gets the longest limit.
 */
import { createCircuitBreaker } from '../../../core/circuit-breaker.ts';
import { type EpochMs, seconds } from '../../../core/time.ts';

/**
 * The initial limit: enough to read a secret and complete TLS and authentication, and within most providers' response
 * timeouts.
 */
const FIRST_LIMIT_MS = 2000;

/** The limit after a timeout. It bounds how long an unresponsive database delays other sources. */
const RETRY_LIMIT_MS = 5000;

/** The limit for a database that has proved to be slow. */
export const MAX_CONNECT_MS = 30_000;

/**
 * How long a failing database is skipped. This is about as long as a postponed event waits for its first retry, so it
 * barely slows recovery.
 */
const BYPASS = seconds(5);

/**
 * The number of refused connections after which the database is skipped, to reduce the load on the server and on
 * Secrets Manager. A refusal is fast, so a few are tolerated.
 */
const MAX_REFUSALS = 3;

/** Waiting is counted in ticks, so that time in a blocked or frozen process does not count against the database. */
const TICK_MS = 100;

/** One transaction's wait for `BEGIN`. */
export interface BeginWait {
  /** Call when the transaction has begun, even after `end`. */
  begun(): void;
  /** Call when the transaction has ended or was abandoned. */
  end(): void;
}

/** One instance's record of a database's responsiveness. */
export interface Availability {
  /** The recent failure for which the database is being skipped, if any. */
  bypassed(now: EpochMs): Error | undefined;
  /** Whether the last transaction began promptly. If so, a timeout may be caused by just one dead pooled connection. */
  wasReachable(): boolean;
  /**
   * Starts the timer that limits the wait for `BEGIN`. Time spent waiting for this instance's other transactions does
   * not count.
   */
  waitForBegin(onTimeout: () => void): BeginWait;
  /** Records that a transaction could not begin. */
  failed(now: EpochMs, error: Error, isTimeout: boolean): void;
}

/** Creates the state for a database that has not been contacted yet. */
export function createAvailability(): Availability {
  const breaker = createCircuitBreaker<Error>(BYPASS);
  let limitMs = FIRST_LIMIT_MS;
  let begins = 0;
  let open = 0;
  let failures = 0;
  return {
    bypassed: (now) => breaker.check(now)?.cause,
    wasReachable: () => begins > 0 && failures === 0 && limitMs < RETRY_LIMIT_MS,
    waitForBegin(onTimeout) {
      let state: 'waiting' | 'open' | 'ended' = 'waiting';
      let waitedMs = 0;
      let seenBegins = begins;
      let ownLimitMs = limitMs;
      const timer = setInterval(() => {
        waitedMs = open > 0 || seenBegins !== begins ? 0 : waitedMs + TICK_MS;
        if (limitMs === MAX_CONNECT_MS) ownLimitMs = limitMs;
        seenBegins = begins;
        if (waitedMs >= ownLimitMs) onTimeout();
      }, TICK_MS);
      return {
        begun() {
          clearInterval(timer);
          breaker.reset();
          failures = 0;
          const neededMs = state === 'ended' ? MAX_CONNECT_MS : 2 * waitedMs;
          limitMs = Math.min(MAX_CONNECT_MS, Math.max(FIRST_LIMIT_MS, neededMs));
          if (state !== 'waiting') return;
          state = 'open';
          open += 1;
          begins += 1;
        },
        end() {
          clearInterval(timer);
          if (state === 'open') open -= 1;
          state = 'ended';
        },
      };
    },
    failed(now, error, isTimeout) {
      // Do not count this tick: the database is serving another transaction, so the wait is caused by an exhausted
      // pool.
      if (open > 0) return;
      failures += 1;
      if (isTimeout) limitMs = RETRY_LIMIT_MS;
      if (isTimeout || failures >= MAX_REFUSALS) breaker.trip(now, error);
    },
  };
}
