/**
 * Handles a query that a handler sends through the pool or client instead of its transaction.
 *
 * If the transaction holds the only connection, a handler that awaits such a query deadlocks. If the query stayed in
 * the pool's queue, it would run after the rollback and commit on its own, once per attempt. So this module delays the
 * query, and sends it only if the handler ends without waiting for it.
 */
import { namedError } from '../transaction/errors.ts';
import { OUTSIDE_WAIT_MS, outsideBlocked } from '../transaction/outside-transaction.ts';
import { currentOutside, handlerScope, type Outside, type Scope } from '../transaction/scope.ts';
import { OUTSIDE_QUERY_WARNING } from '../transaction/warnings.ts';
import { intercept, isFirstWatch } from './intercept.ts';

const NO_CONNECTION =
  'outsideTransaction() got no connection. Each running event holds one, so the pool needs more connections than there are events at once.';

/**
 * A handler that runs no statement for this long is assumed to be deadlocked: it is waiting for a query that it sent
 * through the pool, while its own transaction holds the only connection.
 */
const DEADLOCK_MS = 2000;

/**
 * Sends a query immediately, unless the caller is a handler whose transaction holds the only connection of `client`.
 *
 * @param onDeadlock Receives the deadlock error. By default, the returned promise rejects with it.
 */
export function sendOutside(
  client: object,
  isSingleConnection: boolean,
  send: () => unknown,
  onDeadlock: (error: Error) => unknown = (error) => Promise.reject(error),
): unknown {
  const scope = handlerScope();
  if (scope?.phase !== 'handler') return send();
  const outside = currentOutside();
  const isShared = scope.clients.has(client);
  if (outside !== undefined)
    return isShared && isSingleConnection ? onDeadlock(outsideBlocked(NO_CONNECTION)) : watchQuery(outside, send());
  // In a test, the transaction runs on a test database, so `isShared` is false for the application's client. Warn
  // anyway, because the query would also miss the transaction in production.
  if (isShared || scope.effects?.isTest) scope.warn(OUTSIDE_QUERY_WARNING);
  if (!isShared || !isSingleConnection) return send();
  const error = namedError(
    'QueryOutsideTransaction',
    'The handler queried through the pool while its transaction held the only connection. Use work.tx, or wrap the shared client in ambient().',
  );
  return waitForHandler(scope).then((hasEnded) => (hasEnded ? send() : onDeadlock(error)));
}

function watchQuery({ waits }: Outside, sent: unknown): unknown {
  const wait = { isRunning: () => true };
  const end = () => waits.delete(wait);
  waits.add(wait);
  Promise.resolve(sent).then(end, end);
  return sent;
}

/** A connection of a `pg` pool. */
export interface PooledClient {
  readonly readyForQuery?: boolean;
  release(destroy?: unknown): void;
}

/**
 * Limits how long `outsideTransaction` waits for a connection. A connection that arrives too late is released unused.
 */
export function connectOutside(outside: Outside, connecting: Promise<PooledClient>): Promise<PooledClient> {
  const connected = Promise.withResolvers<PooledClient>();
  let isOverdue = false;
  const timer = setTimeout(() => {
    isOverdue = true;
    const error = outsideBlocked(NO_CONNECTION);
    outside.fail(error);
    connected.reject(error);
  }, OUTSIDE_WAIT_MS);
  const onConnected = (client: PooledClient): void => {
    if (isOverdue) {
      client.release();
      return;
    }
    const wait = { isRunning: () => client.readyForQuery === false };
    outside.waits.add(wait);
    // Wrapping `release` affects only this checkout, because the pool assigns a new `release` each time.
    intercept(client, 'release', (release) => {
      outside.waits.delete(wait);
      return release();
    });
    connected.resolve(client);
  };
  void connecting.then(onConnected, connected.reject).finally(() => clearTimeout(timer));
  return connected.promise;
}

function waitForHandler({ statements, handlerEnded }: Scope): Promise<boolean> {
  const stalled = Promise.withResolvers<boolean>();
  let before = statements.progress();
  const timer = setInterval(() => {
    const now = statements.progress();
    if (now.running === 0 && now.settled === before.settled) stalled.resolve(false);
    before = now;
  }, DEADLOCK_MS);
  return Promise.race([handlerEnded.promise, stalled.promise]).finally(() => clearInterval(timer));
}

/**
 * Detects queries that a handler sends to a PGlite instance outside its transaction. PGlite has only one connection.
 * Returns whether `client` is a PGlite instance.
 */
export function watchPglite(client: unknown): boolean {
  if (typeof client !== 'object' || client === null || !('waitReady' in client)) return false;
  if (!isFirstWatch(client)) return true;
  for (const method of ['query', 'exec', 'transaction'])
    intercept(client, method, (send) => sendOutside(client, true, send));
  return true;
}
