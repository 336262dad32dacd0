import { type DurationMs, hours, milliseconds } from './time.ts';

/**
 * Exponential backoff with full jitter: a random wait between zero and a limit that doubles with each try, so that
 * competing writers do not collide again.
 *
 * @param tries Counts from 0.
 * @param random A number in the range [0, 1).
 */
export const fullJitter = (tries: number, base: DurationMs, cap: DurationMs, random: number): DurationMs =>
  milliseconds(Math.floor(random * Math.min(cap, base * 2 ** tries)));

/** Repeated short `RetryLater` delays grow to this length, which allows 1,440 retries a day. */
const LATER_AT_LEAST_SECONDS = 60;

/**
 * The delay in whole seconds for `RetryLater`. It is the requested delay, raised to the time that the event has already
 * waited, up to one minute. Otherwise a handler that always asks for one second would run 86,400 times a day.
 */
export const laterSeconds = (asked: number, waited: DurationMs): number =>
  Math.max(asked, Math.min(Math.ceil(waited / 1000), LATER_AT_LEAST_SECONDS));

/** The longest delay before a failed event is retried. */
const MAX_RETRY_DELAY = hours(1);

/**
 * The delay before the next attempt after a failure.
 *
 * @param attempt Counts from 1.
 * @param base The longest delay after the first attempt.
 */
export const retryWait = (attempt: number, base: DurationMs, random: number): DurationMs =>
  fullJitter(Math.max(0, attempt - 1), base, MAX_RETRY_DELAY, random);

/**
 * Repeats a request until it succeeds.
 *
 * @param waitToRetry Waits and returns true if another try is due. `tries` counts from 0.
 * @throws The last error, once `waitToRetry` returns false.
 */
export async function retry<Result>(
  request: () => Promise<Result>,
  waitToRetry: (error: unknown, tries: number) => Promise<boolean>,
): Promise<Result> {
  for (let tries = 0; ; tries += 1) {
    try {
      return await request();
    } catch (error) {
      if (!(await waitToRetry(error, tries))) throw error;
    }
  }
}
