/**
 * One run of a transaction, under Oncehook's own timers. The server's timeouts do not help when packets are dropped, and
 * a Lambda timeout would count as a crash.
 */
import type { Clock } from '../../../core/ports.ts';
import { between, type EpochMs } from '../../../core/time.ts';
import { runCallbacks } from './after-commit.ts';
import { type Body, runBody } from './body.ts';
import type { Connection } from './connection.ts';
import type { Database, SqlQuery } from './database.ts';
import { isConflict, isLockTimeout, namedError, toCommitError, toUnavailable, transactionAborted } from './errors.ts';
import { createScope, runAs } from './scope.ts';
import type { Observer, Warn } from './warnings.ts';

export interface RunDeps {
  readonly connection: Connection;
  readonly clock: Clock;
  /** Absent for a transaction that runs no handler. */
  readonly observer?: Observer;
}

/**
 * The upper limit of a transaction's timeout, equal to Lambda's longest timeout. Under a debugger, the deadline could
 * otherwise exceed the range of timers and server settings.
 */
const MAX_TIMEOUT_MS = 900_000;

/** Thrown to request a rollback, because libraries roll back only when their callback throws. */
const ROLLBACK = new Error('rollback');

const handlerTimeout = (): Error =>
  namedError(
    'TransactionTimeout',
    'The transaction did not finish in time. In a handler, move remote calls to `prepare` or raise the function timeout. For db.route, raise timeoutSeconds on forward().',
  );

/**
 * Connects, runs `body` and ends the transaction.
 *
 * @returns `not-begun`, with the driver's error, if connecting or `BEGIN` failed before the deadline.
 */
export async function runTransaction<T>(
  { connection, clock, observer }: RunDeps,
  deadline: EpochMs,
  body: Body<T>,
): Promise<{ readonly kind: 'done'; readonly value: T } | { readonly kind: 'not-begun'; readonly error: unknown }> {
  const timeoutMs = Math.min(MAX_TIMEOUT_MS, Math.floor(between(clock.now(), deadline)));
  if (timeoutMs <= 0) throw handlerTimeout();
  const scope = createScope();
  const logged = new Set<string>();
  const warn: Warn = (warning, message) => {
    if (!logged.has(message) && !connection.ignoreWarnings.includes(warning)) observer?.warn(warning, message);
    logged.add(message);
  };
  const mustWrite = (): boolean =>
    observer?.followsRollback === true &&
    observer.hasMessages?.() !== true &&
    !connection.ignoreWarnings.includes('retry-wrote-nothing');
  const opened = connection.open();
  const requireLease = (): void => {
    if (scope.phase === 'ended' || clock.now() >= deadline) throw handlerTimeout();
  };
  const reconnect = (): void => {
    scope.disconnect?.();
    connection.discard(opened);
  };

  // The callback's results are stored outside it, because a library replaces the callback's error if ROLLBACK also
  // fails.
  const seen: {
    result?: Awaited<ReturnType<typeof runBody<T>>>;
    failure?: { readonly error: unknown };
    isOverdue?: true;
  } = {};
  const timeout = Promise.withResolvers<never>();
  const wait = connection.availability()?.waitForBegin(() => timeout.reject(new Error('timed out')));
  const timer = setTimeout(() => {
    seen.isOverdue = true;
    timeout.reject(scope.phase === 'handler' ? handlerTimeout() : toUnavailable(new Error('timed out')));
  }, timeoutMs);

  const run = async (tx: unknown, query: SqlQuery): Promise<void> => {
    wait?.begun();
    if (scope.phase === 'ended') throw ROLLBACK;
    scope.enter('store');
    try {
      seen.result = await runBody({ connection, scope, warn, mustWrite, requireLease, reconnect }, tx, query, body);
    } catch (error) {
      seen.failure = { error };
    }
    if (seen.result?.end !== 'commit') throw ROLLBACK;
  };
  const transact = async (database: Database<unknown>): Promise<void> => {
    try {
      await runAs({ own: scope }, () => database.transaction(run, { setup: connection.setup(timeoutMs), timeoutMs }));
    } catch (error) {
      // Close the connection here, so that it is also closed if BEGIN fails after the run has already timed out.
      scope.disconnect?.();
      throw error;
    }
    const id = seen.result?.transactionId;
    if (typeof id === 'string') await verifyCommit(database, id, timeoutMs);
  };

  let isCommitted = false;
  try {
    await Promise.race([opened.then(transact), timeout.promise]);
    isCommitted = seen.result?.end === 'commit';
  } catch (error) {
    if (scope.phase === 'begin' || seen.isOverdue) reconnect();
    if (seen.failure !== undefined) throw seen.failure.error;
    if (seen.result?.end === 'rollback') return { kind: 'done', value: seen.result.value };
    if (seen.isOverdue || isConflict(error) || isLockTimeout(error)) throw error;
    if (scope.phase === 'begin') return { kind: 'not-begun', error };
    throw seen.result === undefined ? toUnavailable(error) : toCommitError(error);
  } finally {
    scope.end(isCommitted);
    if (!isCommitted && (scope.effects?.writes() ?? 0) > 0) observer?.onRollback();
    wait?.end();
    clearTimeout(timer);
  }
  if (isCommitted && scope.effects !== undefined) {
    await runCallbacks(scope.effects, Math.min(MAX_TIMEOUT_MS, Math.max(0, between(clock.now(), deadline))));
  }
  if (seen.result === undefined) throw toUnavailable(new Error('the adapter did not run the transaction'));
  return { kind: 'done', value: seen.result.value };
}

/**
 * Asks the server whether the transaction committed. With a user's own adapter, an untracked statement can abort it
 * just before a `COMMIT` that reports no error.
 */
async function verifyCommit(database: Database<unknown>, transactionId: string, timeoutMs: number): Promise<void> {
  let status: unknown;
  const read = async (_tx: unknown, query: SqlQuery): Promise<void> => {
    status = (await query('select txid_status($1::text::bigint) as status', [transactionId]))[0]?.['status'];
  };
  await database.transaction(read, { setup: [], timeoutMs }).catch((error) => Promise.reject(toUnavailable(error)));
  if (status === 'aborted') throw transactionAborted();
}
