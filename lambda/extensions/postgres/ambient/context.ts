/** Decides, each time a query is sent, whether it belongs to a handler's transaction, and at which nesting level. */

import { AsyncLocalStorage } from 'node:async_hooks';
import timers from 'node:timers/promises';
import { processWide } from '../../../core/process-wide.ts';
import type { Joinable } from '../transaction/ambient-registry.ts';
import { identifyError } from '../transaction/caught-errors.ts';
import { namedError } from '../transaction/errors.ts';
import { handlerScope } from '../transaction/scope.ts';
import { commandOf, statementsOf } from '../transaction/sql-text.ts';
import { DRIFT, watchDrift } from './drift.ts';
import { admittedQueryLost, createSavepoints, type Level, rolledBack, type Savepoints } from './savepoints.ts';

// Captured at import, before a user's test can install fake timers.
const { setImmediate: nextTurn } = timers;

/** A handler's transaction, and the nesting level at which the caller runs. */
export interface Context<Tx = unknown> {
  readonly transaction: Joinable & {
    readonly tx: Tx;
    readonly library: string;
    readonly savepoints: Savepoints;
    readonly checkDrift: (level: Level, sql: string, isAlone: boolean) => void;
  };
  readonly level: Level;
}

/** How one database library is made ambient. */
export interface Library<Client extends object = object, Tx = unknown> {
  readonly name: string;
  isClient(client: object): boolean;
  isTransaction(tx: object): boolean;
  /** Returns the client from which `client` was derived. Clients with the same base join one transaction. */
  readonly baseOf?: (client: object) => object;
  /** Returns the ambient client. `current` returns the caller's context, if the client joins its transaction. */
  wrap(client: Client, current: () => Context<Tx> | undefined): object;
  /** Returns the library's transaction object for the nesting level of `context`. */
  bind(context: Context<Tx>): unknown;
}

/** One query, which can be sent in the transaction. `sql` is absent where the library generates it later. */
export interface Query<Tx, Result> {
  readonly sql?: string;
  /**
   * Set for a query of the shared client if the library itself has already assigned it to the caller's nested
   * transaction.
   */
  readonly isInTransaction?: boolean;
  inside(tx: Tx): PromiseLike<Result>;
}

/** A query whose SQL is known. */
export type TextQuery<Tx, Result> = Query<Tx, Result> & { readonly sql: string };

/** Global, because Next.js can load this module twice for one cached client. */
export const storage = (): AsyncLocalStorage<Context> => processWide('ambientContext', () => new AsyncLocalStorage());

/**
 * Runs a handler with ambient clients joined to its transaction. Its `tx` uses the same statement queue, so that
 * rolling back an ambient query cannot undo the handler's own writes.
 */
export async function runAmbient<T>(
  library: Library,
  joinable: Joinable,
  handler: (tx: unknown) => Promise<T>,
): Promise<T> {
  const effects = handlerScope()?.effects;
  const hasCallbacks = library.name !== 'pg';
  const onDrift = (message: string): void => effects?.warn('changed-semantics', message);
  const savepoints = createSavepoints(joinable.query, hasCallbacks, onDrift);
  const driftOf = watchDrift();
  const checkDrift = (level: Level, sql: string, isAlone: boolean): void => {
    const message = driftOf(level, sql, isAlone);
    if (message !== undefined) onDrift(message);
  };
  const context = {
    transaction: { ...joinable, library: library.name, savepoints, checkDrift },
    level: savepoints.root,
  };
  if (effects !== undefined) {
    effects.onCallback = (callback) => {
      // pg has no transaction callbacks, so there is no way to tell which nested transaction the caller began. Assume
      // that it is the innermost one.
      const level = hasCallbacks ? storage().getStore()?.level : savepoints.innermost();
      onRollback(level, () => {
        callback.isDropped = true;
      });
    };
  }
  // A handler that timed out is still running, so reject its remaining queries.
  void joinable.committed.then((isCommitted) => isCommitted || savepoints.fail(rolledBack()));
  try {
    const value = await storage().run(context, async () => await handler(library.bind(context)));
    // Wait one turn of the event loop, because a library sends a query a few microtasks after the handler starts it.
    await nextTurn();
    await savepoints.drain();
    return value;
  } catch (error) {
    throw savepoints.fail(error);
  }
}

/** Calls `listener` if `level`, or a nested transaction around it, is or will be rolled back. */
function onRollback(level: Level | undefined, listener: () => void): void {
  for (let at = level; at?.parent !== undefined; at = at.parent) {
    if (at.isRolledBack) listener();
    else at.rollbackListeners.push(listener);
  }
}

/** The nearest level that is still open, or `undefined` after the handler has returned. */
export const openLevel = (level: Level | undefined): Level | undefined =>
  level === undefined || level.isOpen ? level : openLevel(level.parent);

/** Calls `inside` with the caller's level. Calls `outside` if there is no transaction, or once it has committed. */
export async function dispatch<Tx, T>(
  context: Context<Tx> | undefined,
  inside: (context: Context<Tx>) => Promise<T>,
  outside: () => T | PromiseLike<T>,
): Promise<T> {
  if (context === undefined) return outside();
  const { transaction } = context;
  const level = openLevel(context.level);
  if (level !== undefined) return inside({ transaction, level });
  // Report the late query before waiting for the commit, so that the warning can still be stored with the event.
  transaction.onLateQuery();
  if (!(await transaction.committed)) throw rolledBack();
  try {
    return await outside();
  } catch (error) {
    handlerScope()?.warn(`A query failed with ${identifyError(error)} after the event had committed without it.`);
    throw error;
  }
}

/** Sends a query of an ambient client. */
export const sendAmbient = <Tx, T>(
  context: Context<Tx> | undefined,
  query: Query<Tx, T>,
  outside: () => T | PromiseLike<T>,
): Promise<T> => dispatch(context, (at) => traced(sendAlone(at, query)), outside);

/** Queries wait in a queue, so a driver's error lacks the caller's line. The asynchronous stack here still has it. */
export async function traced<T>(sending: Promise<T>): Promise<T> {
  try {
    return await sending;
  } catch (error) {
    handlerScope()?.effects?.traceFailure(error);
    throw error;
  }
}

/**
 * Runs a query in its own savepoint. It warns if an enclosing nested transaction rolls back the query's write, because
 * on a pool that write would have committed immediately.
 */
function sendAlone<Tx, T>(context: Context<Tx>, query: Query<Tx, T>): Promise<T> {
  const effects = handlerScope()?.effects;
  const isAlone = query.isInTransaction !== true;
  const sendAndWatch = async (): Promise<T> => {
    const writes = effects?.writes();
    const result = await send(context, query, isAlone);
    if (isAlone && effects?.writes() !== writes) {
      onRollback(context.level, () => effects?.warn('changed-semantics', DRIFT.undone));
    }
    return result;
  };
  return context.transaction.savepoints.runAlone(context.level, sendAndWatch, query.sql);
}

/** Sends a query of the transaction object that is bound to `context`. */
export async function sendBound<Tx, T>(context: Context<Tx>, query: Query<Tx, T>): Promise<T> {
  const { savepoints } = context.transaction;
  if (context.level === savepoints.root && !context.level.isOpen) {
    // Fail the attempt, but still send the query: rejecting a promise that nobody awaits would crash the process before
    // the failure is recorded.
    savepoints.fail(usedAfterEnd());
    return send(context, query);
  }
  const at = resolveBound(context);
  return traced(savepoints.runIn(at.level, () => send(at, query)));
}

const usedAfterEnd = (): Error =>
  namedError('UnawaitedQuery', 'A transaction was used after its callback returned. Await each of its queries.');

/**
 * Returns the level at which a transaction object's query runs. An outer object that is used in a nested callback runs
 * at the nested level, as it would on a single connection.
 */
export function resolveBound<Tx>(context: Context<Tx>): Context<Tx> {
  const { transaction, level } = context;
  if (!level.isOpen) throw usedAfterEnd();
  const caller = openLevel(storage().getStore()?.level) ?? level;
  for (let outer = caller.parent; outer !== undefined; outer = outer.parent) {
    if (outer === level) return { transaction, level: caller };
  }
  return context;
}

/** Runs `run` as a nested transaction, which commits if it resolves. */
export async function nest<Tx, T>(
  { transaction, level }: Context<Tx>,
  modes: string,
  run: (nested: Context<Tx>) => T | PromiseLike<T>,
): Promise<T> {
  const { savepoints } = transaction;
  const nested = { transaction, level: await savepoints.begin(level, modes) };
  // Awaited inside the context, because a library's query starts when it is awaited.
  const value = await storage()
    .run(nested, async () => await run(nested))
    .catch((error) => savepoints.end(nested.level, 'ROLLBACK').then(() => Promise.reject(error)));
  await savepoints.end(nested.level, 'COMMIT');
  return value;
}

/** Sends a query, unless its SQL would begin or end the event's transaction. */
function send<Tx, T>(
  { transaction, level }: Context<Tx>,
  { sql = '', inside }: Query<Tx, T>,
  isAlone = false,
): PromiseLike<T> {
  const { savepoints, tx } = transaction;
  for (const command of statementsOf(sql).map(commandOf)) {
    if (command === 'ROLLBACK TO' && level.hasAdmitted) throw savepoints.fail(admittedQueryLost());
    if (command !== undefined && command !== 'ROLLBACK TO') {
      const advice =
        "Use the library's transaction method, or send it as a separate query on a client from pool.connect().";
      throw savepoints.fail(
        namedError('TransactionControl', `${command} cannot run in an event's transaction. ${advice}`),
      );
    }
  }
  transaction.checkDrift(level, sql, isAlone);
  return inside(tx);
}
