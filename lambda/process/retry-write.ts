import { fullJitter } from '../core/backoff.ts';
import { isOncehookError } from '../core/errors.ts';
import type { Chance, Clock, Invocation } from '../core/ports.ts';
import { milliseconds } from '../core/time.ts';

/** The first backoff limit. A conflicting transaction ends within tens of milliseconds. */
export const RETRY_BASE = milliseconds(40);
const RETRY_CAP = milliseconds(640);

/** The waits between five tries total at most 600 ms. A store that still fails after that is treated as unavailable. */
const MAX_TRIES = 5;

/** Reserved at the end of the invocation for the response. */
const TIME_TO_RESPOND = milliseconds(300);

/**
 * Retries a single request with full jitter after throttling, a conflict or a timeout. Retrying a write is safe because
 * its condition detects that it was already applied.
 *
 * @throws The last error when the tries or the time run out. An error that is not retryable is thrown immediately.
 */
export async function retryWrite<T>(
  deps: { readonly clock: Clock; readonly chance: Chance },
  { endsAt }: Pick<Invocation, 'endsAt'>,
  write: () => Promise<T>,
): Promise<T> {
  for (let tries = 0; ; tries += 1) {
    try {
      return await write();
    } catch (error) {
      const wait = fullJitter(tries, RETRY_BASE, RETRY_CAP, deps.chance.random());
      const inTime = deps.clock.now() + wait + TIME_TO_RESPOND < endsAt;
      if (!isOncehookError(error) || !error.retryable || tries + 1 >= MAX_TRIES || !inTime) throw error;
      await deps.clock.sleep(wait);
    }
  }
}
