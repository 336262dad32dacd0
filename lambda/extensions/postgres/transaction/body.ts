/**
 * The code that runs inside a transaction: Oncehook's statements and the handler. It also decides which of them caused
 * a failure.
 *
 * Only the handler's own failures may use up attempts. Error codes cannot identify them, because a handler's `fetch`
 * and the driver both throw ECONNRESET. Instead, one more statement after the error shows whether the connection is
 * still alive.
 */
import type { HeldTransaction, Pause } from '../../../core/interleave.ts';
import { findAmbient } from './ambient-registry.ts';
import type { Connection } from './connection.ts';
import type { SqlQuery } from './database.ts';
import { createEffects, type Effects } from './effects.ts';
import {
  isAborted,
  isConflict,
  isLockTimeout,
  namedError,
  sqlStateOf,
  toUnavailable,
  transactionAborted,
} from './errors.ts';
import { runAs, type Scope } from './scope.ts';
import { createSqlStore, type SqlStore } from './tables.ts';
import { LATE_QUERY_WARNING, type Warn } from './warnings.ts';

/** The hook of `testSchedules`, for one event. */
type BoundInterleave = (transaction: HeldTransaction) => Promise<Pause | undefined>;

/** The argument of a transaction's body. */
export interface OpenTransaction {
  readonly store: SqlStore;
  /** Whether an ambient client joins the transaction during `runHandler`. */
  readonly isAmbient: boolean;
  /** Raises a warning, unless it is ignored. */
  readonly warn: Warn;
  /** After `runHandler`, whether the handler is known to have sent no statement. */
  hasNoStatements(): boolean;
  readonly swallowed: Effects['swallowed'];
  /** Runs user code with the library's transaction object. A timeout in here is the handler's failure. */
  runHandler<T>(run: (tx: unknown) => Promise<T>, interleave?: BoundInterleave): Promise<T>;
}

/** The result of a transaction's body: whether to commit, and the value to return. */
export interface BodyResult<T> {
  readonly end: 'commit' | 'rollback';
  readonly value: T;
}

/** The code that runs between `BEGIN` and `COMMIT`. */
export type Body<T> = (transaction: OpenTransaction) => Promise<BodyResult<T>>;

/**
 * Thrown when a handler has changed the database role. The transaction is rerun, and this time Oncehook restores the
 * role after the handler.
 */
export const ROLE_CHANGED: Error = new Error('the handler changed the role');

const READ_ONLY = '25006';
const NO_PRIVILEGE = '42501';

/** The state of one run of a transaction. */
export interface Run {
  readonly connection: Connection;
  readonly scope: Scope;
  readonly warn: Warn;
  /** Whether a handler that has returned without a SQL write may have skipped writes that were rolled back. */
  readonly mustWrite: () => boolean;
  /** Checks the deadline. @throws once it has passed. */
  requireLease(): void;
  /** Closes the connection and drops the pool, so that the next transaction connects again. */
  reconnect(): void;
}

/**
 * Runs `body` in a transaction that has begun. Afterwards, no tracked statement is running or can start.
 *
 * @returns The body's result, and the transaction's ID if its commit must be verified.
 */
export async function runBody<T>(
  { connection, scope, warn, mustWrite, requireLease, reconnect }: Run,
  tx: unknown,
  send: SqlQuery,
  body: Body<T>,
): Promise<BodyResult<T> & { readonly transactionId?: string | null | undefined }> {
  const { statements } = scope;
  const { restoresRole } = connection;
  const query: SqlQuery = (text, values) => runAs({ own: scope }, () => send(text, values));
  let transactionId: string | null | undefined;
  // True from the handler's return until one of Oncehook's statements has succeeded.
  let followsHandler = false;

  const translate = (error: unknown): unknown => {
    if (isConflict(error) || isLockTimeout(error)) return error;
    if (isAborted(error)) return transactionAborted(statements.lastError());
    const state = sqlStateOf(error);
    if (state !== READ_ONLY && state !== NO_PRIVILEGE) return toUnavailable(error);
    if (!followsHandler) {
      // The connection may lead to a former primary after a failover, or have kept a role from an earlier SET ROLE.
      reconnect();
      return toUnavailable(error);
    }
    // Oncehook could write the event's record before the handler ran, so the handler caused this error.
    if (state === READ_ONLY || restoresRole)
      return Object.assign(namedError('TransactionRestricted', RESTRICTED), { cause: error });
    connection.restoresRole = true;
    return ROLE_CHANGED;
  };
  const ownQuery: SqlQuery = async (text, values) => {
    const rows = await query(text, values).catch((error) => Promise.reject(translate(error)));
    followsHandler = false;
    return rows;
  };
  const select = async (expression: string) => (await ownQuery(`select ${expression} as value`))[0]?.['value'];

  const isTestDatabase = connection.availability() === undefined;
  const effects = createEffects(query, warn, isTestDatabase);
  scope.effects = effects;
  const runAmbient = findAmbient({
    tx,
    query,
    client: scope.adapted,
    committed: scope.committed.promise,
    onLateQuery: () => scope.warn(LATE_QUERY_WARNING),
    isTestDatabase,
  });

  const runHandler: OpenTransaction['runHandler'] = async (handler, interleave) => {
    if (!scope.isTracked) transactionId = await select('txid_current()::text');
    const role = restoresRole ? await select("current_setting('role')") : undefined;
    if (runAmbient !== undefined) effects.productionClients = await connection.findProductionClients();
    const pause = await interleave?.({ query, clients: scope.clients, isTracked: scope.isTracked });
    if (pause !== undefined) pauseStatements(effects, pause);
    requireLease();
    scope.enter('handler');
    const value = await runAs({ handler: scope }, () => runAmbient?.(handler) ?? handler(tx))
      .finally(() => scope.handlerEnded.resolve(true))
      .catch((error) => statements.close().then(() => rethrowHandlers(error, query)));
    await statements.drain();
    await pause?.();
    scope.enter('store');
    if (role !== undefined) await ownQuery("select set_config('role', $1, true)", [role]);
    followsHandler = true;
    const fault = effects.judge(mustWrite());
    if (fault === undefined) return value;
    // Run one more statement before reporting this failure. If the connection was lost or the transaction aborted, the
    // statement fails with that more useful error.
    await select("''");
    throw fault;
  };

  let isCommitting = false;
  try {
    const result = await body({
      warn,
      store: createSqlStore(ownQuery, connection.schema),
      isAmbient: runAmbient !== undefined,
      hasNoStatements: () => scope.isTracked && statements.progress().settled === 0,
      swallowed: effects.swallowed,
      runHandler,
    });
    if (result.end === 'rollback') return result;
    await statements.seal();
    // Run a statement to detect an aborted transaction, in which every statement fails. COMMIT would not fail, and
    // Prisma hides its result.
    if (followsHandler && statements.lastError() !== undefined) await select("''");
    await effects.locks.beforeCommit().catch((error) => Promise.reject(translate(error)));
    // Once the lease is over, the event may have been parked as not applied, or its record pruned.
    requireLease();
    isCommitting = true;
    return { ...result, transactionId };
  } finally {
    await statements.close();
    if (!isCommitting) await effects.locks.beforeRollback().catch(reconnect);
  }
}

function pauseStatements(effects: Effects, pause: Pause): void {
  const { watch } = effects;
  effects.watch = (send, sql) => pause(sql)?.then(() => watch(send, sql)) ?? watch(send, sql);
}

const RESTRICTED =
  "The handler left the transaction unable to write Oncehook's record. Do not make it read-only or change its session user.";

/** Rethrows the handler's error, unless the database is the cause. */
async function rethrowHandlers(error: unknown, query: SqlQuery): Promise<never> {
  if (sqlStateOf(error).startsWith('53')) throw toUnavailable(error);
  await query("select ''").catch((lost) => {
    if (!isAborted(lost)) throw toUnavailable(lost);
  });
  throw error;
}
