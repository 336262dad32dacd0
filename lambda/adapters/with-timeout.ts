import type { DurationMs } from '../core/time.ts';

/** Rejects with a `TimeoutError` if `work` has not settled in time. The work itself is not cancelled. */
export function withTimeout<T>(work: Promise<T>, limit: DurationMs): Promise<T> {
  const { promise: timeout, reject } = Promise.withResolvers<never>();
  const timer = setTimeout(() => reject(new DOMException(`No response within ${limit} ms`, 'TimeoutError')), limit);
  return Promise.race([work, timeout]).finally(() => clearTimeout(timer));
}
