/**
 * Handles a query that a handler sends through the pool or client instead of its transaction.
 *
 * If the transaction holds the only connection, an awaited query is a deadlock. Left in the pool's queue, it would run
 * after the rollback and commit on its own, once per attempt. So it is held here, and sent only if the handler ends.
 */
import { deferred } from '../../core/deferred.ts';
import { namedError } from '../transaction/errors.ts';
import { handlerScope, type Scope } from '../transaction/scope.ts';
import { intercept, isFirstWatch } from './intercept.ts';

const OUTSIDE_QUERY_WARNING =
  "A query ran outside the event's transaction, so a retry can repeat its writes. Wrap the shared client in ambient(), and use only the wrapped client.";

/** A handler that runs no statement for this long is taken to be waiting for the held query. */
const DEADLOCK_MS = 2000;

/**
 * Calls `send`, at once unless the caller is a handler whose transaction holds the only connection of `client`.
 *
 * @param onDeadlock Receives the error instead of the returned promise.
 */
export function sendOutside(
  client: object,
  isSingleConnection: boolean,
  send: () => unknown,
  onDeadlock: (error: Error) => unknown = (error) => Promise.reject(error),
): unknown {
  const scope = handlerScope();
  if (scope?.phase !== 'handler' || !scope.clients.has(client)) return send();
  scope.warn(OUTSIDE_QUERY_WARNING);
  if (!isSingleConnection) return send();
  const error = namedError(
    'QueryOutsideTransaction',
    'The handler queried through the pool while its transaction held the only connection. Use work.tx, or wrap the shared client in ambient().',
  );
  return waitForHandler(scope).then((hasEnded) => (hasEnded ? send() : onDeadlock(error)));
}

function waitForHandler({ statements, handlerEnded }: Scope): Promise<boolean> {
  const stalled = deferred<boolean>();
  let before = statements.progress();
  const timer = setInterval(() => {
    const now = statements.progress();
    if (now.running === 0 && now.settled === before.settled) stalled.resolve(false);
    before = now;
  }, DEADLOCK_MS);
  return Promise.race([handlerEnded.promise, stalled.promise]).finally(() => clearInterval(timer));
}

/** Detects outside queries on a PGlite instance, which has one connection. Returns whether `client` is one. */
export function watchPglite(client: unknown): boolean {
  if (typeof client !== 'object' || client === null || !('waitReady' in client)) return false;
  if (!isFirstWatch(client)) return true;
  for (const method of ['query', 'exec', 'transaction'])
    intercept(client, method, (send) => sendOutside(client, true, send));
  return true;
}
