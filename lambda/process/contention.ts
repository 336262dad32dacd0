/**
 * An event waits for a busy item in two stages: briefly in the function, which uses Lambda concurrency, and then in the
 * queue.
 */
import { fullJitter } from '../core/backoff.ts';
import { type DurationMs, milliseconds, seconds } from '../core/time.ts';
import type { Failure } from './verdict.ts';

/** The longest wait for contention or throttling before the event is queued. It keeps the response under two seconds. */
export const SHORT_WAIT = milliseconds(1500);

/**
 * The wait before resending a commit that met contention. Rejected transactions are billed, and do not reveal how many
 * writers compete. Waits of up to 0.1, 0.8 and 4 seconds let a few dozen competing events commit. With hundreds, each
 * is queued after about three requests.
 */
export const busyWait = (tries: number, random: number): DurationMs =>
  fullJitter(3 * tries, milliseconds(100), seconds(4), random);

/**
 * The longest queue delay after contention. One item accepts about 80 transactions a second, so this is enough for
 * several hundred competing events.
 */
const SPREAD_SECONDS = 8;

/** Queues an event whose commit kept conflicting or being throttled. The attempt is not counted. */
export const commitBusy = (error: Error, random: number): Failure => ({
  kind: 'retry-later',
  error,
  seconds: 1 + Math.floor(SPREAD_SECONDS * random),
});
