/**
 * Runs one SQL transaction within a deadline, and decides who is responsible when it fails.
 *
 * Only the handler's own failures may use up attempts. Error codes cannot identify them: a handler's `fetch` and the
 * driver both throw ECONNRESET. The connection can: after an error, one more statement shows whether it is still alive.
 */
import { fullJitter } from '../core/backoff.ts';
import { DATABASE_UNAVAILABLE } from '../core/handler/sql-handler.ts';
import type { Chance, Clock } from '../core/ports.ts';
import { between, type EpochMs, milliseconds } from '../core/time.ts';
import type { Connection } from './connection.ts';
import type { SqlQuery } from './database.ts';
import {
  isAborted,
  isConflict,
  isLockTimeout,
  isNamed,
  namedError,
  sqlStateOf,
  toCommitError,
  toUnavailable,
} from './errors.ts';
import { createSqlStore, type SqlStore } from './store.ts';

/** The error name for contention: the event is retried shortly, without using an attempt. */
export const DATABASE_BUSY = 'DatabaseBusy';

export interface TransactionDeps {
  readonly connection: Connection;
  readonly clock: Clock;
  readonly chance: Chance;
}

/** What the body of a transaction works with. */
export interface OpenTransaction {
  readonly store: SqlStore;
  /** Runs user code with the library's transaction object. A timeout in here is the handler's failure. */
  runHandler<T>(run: (tx: unknown) => Promise<T>): Promise<T>;
}

type Body<T> = (transaction: OpenTransaction) => Promise<{ readonly end: 'commit' | 'rollback'; readonly value: T }>;

/** After this many conflicts in a row, waiting in the queue is cheaper than waiting in the function. */
const MAX_RUNS = 8;
const RERUN_BASE = milliseconds(10);
const RERUN_CAP = milliseconds(200);

/** Lambda's longest timeout. Under a debugger the deadline can be beyond the range of timers and server settings. */
const MAX_TIMEOUT_MS = 900_000;

/** Libraries roll back only when their callback throws. */
const ROLLBACK = new Error('rollback');

/**
 * Runs `body` in a transaction, and again after a deadlock or serialization failure.
 *
 * @throws the handler's error, `DatabaseBusy` or `DatabaseUnavailable`. After the last, the commit may have happened.
 */
export async function transact<T>(deps: TransactionDeps, deadline: EpochMs, body: Body<T>): Promise<T> {
  for (let runs = 1; ; runs += 1) {
    const progress: Progress = { phase: 'begin', isAbandoned: false };
    try {
      return await runWithTimeout(deps, deadline, body, progress);
    } catch (error) {
      // A pooled connection can die unnoticed while Lambda freezes the instance.
      const mayBeStale = progress.phase === 'begin' && !progress.isAbandoned && runs === 1;
      if (mayBeStale && deps.clock.now() < deadline) continue;
      if (isLockTimeout(error))
        throw namedError(DATABASE_BUSY, 'Timed out waiting for a lock that another transaction holds.');
      if (!isConflict(error)) throw error;
      if (runs >= MAX_RUNS) throw namedError(DATABASE_BUSY, `The transaction conflicted with others ${runs} times.`);
      await deps.clock.sleep(fullJitter(runs, RERUN_BASE, RERUN_CAP, deps.chance.random()));
    }
  }
}

interface Progress {
  phase: 'begin' | 'store' | 'handler';
  isAbandoned: boolean;
}

const handlerTimeout = (): Error =>
  namedError(
    'TransactionTimeout',
    'The transaction did not finish in time. Move remote calls to `prepare`, or raise the function timeout.',
  );

/** The server's timeouts do not help when packets are dropped, and a Lambda timeout would count as a crash. */
async function runWithTimeout<T>(
  { connection, clock }: TransactionDeps,
  deadline: EpochMs,
  body: Body<T>,
  progress: Progress,
): Promise<T> {
  const timeoutMs = Math.min(MAX_TIMEOUT_MS, Math.floor(between(clock.now(), deadline)));
  if (timeoutMs <= 0) throw handlerTimeout();
  const requireLease = (): void => {
    if (progress.isAbandoned || clock.now() >= deadline) throw handlerTimeout();
  };
  const opened = connection.open();
  let timer: NodeJS.Timeout | undefined;
  const timeout = new Promise<never>((_resolve, reject) => {
    timer = setTimeout(() => {
      progress.isAbandoned = true;
      reject(progress.phase === 'handler' ? handlerTimeout() : toUnavailable(new Error('timed out')));
    }, timeoutMs);
  });

  // Kept here because a library replaces the callback's error when its ROLLBACK fails too.
  const seen: { result?: Awaited<ReturnType<Body<T>>>; failure?: { readonly error: unknown } } = {};
  const run = async (tx: unknown, query: SqlQuery): Promise<void> => {
    try {
      progress.phase = 'store';
      const result = await body({
        store: createSqlStore((text, values) => query(text, values).catch(rethrowOwn), connection.schema),
        async runHandler(handler) {
          requireLease();
          progress.phase = 'handler';
          const value = await handler(tx).catch((error) => rethrowHandlers(error, query));
          progress.phase = 'store';
          return value;
        },
      });
      // Once the lease is over, the event may have been parked as not applied, or its record pruned.
      if (result.end === 'commit') requireLease();
      seen.result = result;
    } catch (error) {
      seen.failure = { error };
    }
    if (seen.result?.end !== 'commit') throw ROLLBACK;
  };

  try {
    const options = { setup: connection.setup(timeoutMs), timeoutMs };
    await Promise.race([opened.then((database) => database.transaction(run, options)), timeout]);
  } catch (error) {
    // After a failover, the pool's connections still lead to the old primary, which is now read-only.
    const isReadOnly =
      isNamed(seen.failure?.error, DATABASE_UNAVAILABLE) && seen.failure.error.message.includes('25006');
    if (progress.phase === 'begin' || progress.isAbandoned || isReadOnly) connection.discard(opened);
    if (seen.failure !== undefined) throw seen.failure.error;
    if (seen.result?.end === 'rollback') return seen.result.value;
    if (progress.isAbandoned || isConflict(error) || isLockTimeout(error)) throw error;
    throw seen.result === undefined ? toUnavailable(error) : toCommitError(error);
  } finally {
    clearTimeout(timer);
  }
  if (seen.result === undefined) throw toUnavailable(new Error('the adapter did not run the transaction'));
  return seen.result.value;
}

/** Translates the error of one of Oncehook's own statements. */
function rethrowOwn(error: unknown): never {
  if (isConflict(error) || isLockTimeout(error)) throw error;
  if (!isAborted(error)) throw toUnavailable(error);
  throw namedError(
    'TransactionAborted',
    'The handler caught a SQL error, so PostgreSQL rolled back the transaction. Use ON CONFLICT or a savepoint for statements that may fail.',
  );
}

/** Rethrows the handler's error, unless the database is the cause. */
async function rethrowHandlers(error: unknown, query: SqlQuery): Promise<never> {
  if (sqlStateOf(error).startsWith('53')) throw toUnavailable(error);
  await query("select ''").catch((lost) => {
    if (!isAborted(lost)) throw toUnavailable(lost);
  });
  throw error;
}
