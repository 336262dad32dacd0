/**
 * The state of a route, as one function instance has observed it.
 *
 * With `exactlyOnce`, an event is sent only while the route is proven: its last response had `db.route`'s
 * `oncehook-route` header (the mark), and is less than a minute old. Otherwise the event waits for a probe. A route
 * without `db.route` therefore gets no event. If something else, such as a sign-in page, starts responding at the URL,
 * only the events that were already in flight become unconfirmed.
 */
import { type CircuitBreaker, createCircuitBreaker } from '../../core/circuit-breaker.ts';
import type { PostResult } from '../../core/ports.ts';
import { type DurationMs, type EpochMs, milliseconds, seconds } from '../../core/time.ts';
import { markOf } from './response-origin.ts';

/**
 * How long a response from `db.route` allows events to be sent without a probe. Each such response restarts the period,
 * so a busy route is probed only once.
 */
const PROOF_SECONDS = 60;

/** How long a failing route is skipped. It is long enough to postpone a backlog, and not much longer than a restart. */
const SKIP_SECONDS = 10;

/**
 * A route that keeps timing out is skipped for one timeout for each in a row, up to this many. A hanging route then
 * holds a worker for a quarter of the time.
 */
const MAX_SKIPPED_TIMEOUTS = 3;

/** The state of one route. */
export interface RouteState {
  /** Holds the error of an event's request that got no response. */
  readonly outage: CircuitBreaker<unknown>;
  /** Whether this function instance has ever received the `oncehook-route` header from the route. */
  hasSentMark(): boolean;
  /** Records a response, or its absence. */
  observe(response: PostResult, now: EpochMs): void;
  /** Records whether a request or probe that was allowed `timeout` has timed out. */
  countTimeout(response: PostResult, timeout: DurationMs): void;
  /** The shortest time for which the route is skipped after the latest request has failed. */
  hangSkip(): DurationMs;
  /** Returns why no event may be sent, or `undefined` once the route is proven. Concurrent callers share one probe. */
  prove(now: () => EpochMs, probe: () => Promise<Error | undefined>): Promise<Error | undefined>;
}

const states = new Map<string, RouteState>();

/** Rules with the same key share one state. */
export const stateOf = (key: string): RouteState => states.getOrInsertComputed(key, () => createRouteState());

function createRouteState(): RouteState {
  const failedProbe = createCircuitBreaker<Error>(seconds(SKIP_SECONDS));
  let provenAt: EpochMs | undefined;
  let hasSentMark = false;
  let timeouts = 0;
  let hangSkip = milliseconds(0);
  let probing: Promise<Error | undefined> | undefined;
  // A clock that moves back, as it does between tests, must not extend the time until the next probe.
  const isProven = (now: EpochMs): boolean =>
    provenAt !== undefined && now >= provenAt && now - provenAt < seconds(PROOF_SECONDS);

  return {
    outage: createCircuitBreaker(seconds(SKIP_SECONDS)),
    hasSentMark: () => hasSentMark,
    observe(response, now) {
      provenAt = markOf(response) === undefined ? undefined : now;
      hasSentMark ||= provenAt !== undefined;
    },
    countTimeout(response, timeout) {
      timeouts = response.kind === 'no-answer' && response.reason === 'TIMEOUT' ? timeouts + 1 : 0;
      hangSkip = milliseconds(timeouts < 2 ? 0 : Math.min(timeouts, MAX_SKIPPED_TIMEOUTS) * timeout);
    },
    hangSkip: () => hangSkip,
    async prove(now, probe) {
      if (isProven(now())) return undefined;
      const remembered = failedProbe.check(now());
      if (remembered !== undefined) return remembered.cause;
      probing ??= probe()
        .then((failure) => {
          if (failure === undefined) provenAt = now();
          else failedProbe.trip(now(), failure, hangSkip);
          return failure;
        })
        .finally(() => {
          probing = undefined;
        });
      return probing;
    },
  };
}
