/**
 * Fails a function that returns while one of its requests is pending, which usually means that an `await` is missing.
 * Lambda freezes the process when the function returns, so such a request may never arrive.
 *
 * A request belongs to the invocation that sent it, so concurrent invocations and the test's own requests do not count.
 * Neither does a request that the test holds with `wait`, because a function may give up on that one.
 */
import { AsyncLocalStorage } from 'node:async_hooks';
import { inRound } from './count-rounds.ts';

/**
 * How many microtasks a response takes. It must be more than a function needs to return, or the response would arrive
 * first. A timer would change the order of events in tests that use fake timers or simulated time.
 */
const RESPONSE_MICROTASKS = 100;

const pendingRequests = new AsyncLocalStorage<Set<{ readonly name: string }>>();

/** Wraps a function, so that it rejects if it returns before a fake has responded to it. */
export const mustAwaitRequests =
  <Args extends unknown[], Result>(run: (...args: Args) => Promise<Result>) =>
  async (...args: Args): Promise<Result> => {
    const pending = new Set<{ readonly name: string }>();
    const result = await pendingRequests.run(pending, run, ...args);
    if (pending.size === 0) return result;
    throw new Error(`the function returned without awaiting ${[...pending].map(({ name }) => name).join(', ')}`);
  };

/** Delays a fake's response, and counts the request as pending until then. Outside a wrapped function, only `countRounds` sees it. */
export function trackRequest<Response>(name: string, response: Promise<Response>): Promise<Response> {
  const pending = pendingRequests.getStore();
  if (pending === undefined) return inRound(name, response);
  const request = { name };
  pending.add(request);
  return inRound(name, response).finally(async () => {
    for (let n = 0; n < RESPONSE_MICROTASKS; n += 1) await undefined;
    pending.delete(request);
  });
}
