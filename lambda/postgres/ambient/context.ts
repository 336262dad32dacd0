/** Decides, each time a query is sent, whether it belongs to a handler's transaction, and to which level. */
import { AsyncLocalStorage } from 'node:async_hooks';
import timers from 'node:timers/promises';
import type { Joinable } from '../transaction/ambient-registry.ts';
import { namedError } from '../transaction/errors.ts';
import { commandOf, statementsOf } from './commands.ts';
import { admittedQueryLost, createSavepoints, type Level, rolledBack, type Savepoints } from './savepoints.ts';

// Captured at import, before a user's test can install fake timers.
const { setImmediate: nextTurn } = timers;

/** A level of a handler's transaction. */
export interface Context<Tx = unknown> {
  readonly transaction: Joinable & { readonly tx: Tx; readonly library: string; readonly savepoints: Savepoints };
  readonly level: Level;
}

/** How one database library is made ambient. */
export interface Library<Client extends object = object, Tx = unknown> {
  readonly name: string;
  isClient(client: object): boolean;
  isTransaction(tx: object): boolean;
  /** Returns the ambient client. `current` returns the caller's context, if the client joins its transaction. */
  wrap(client: Client, current: () => Context<Tx> | undefined): object;
  /** Returns the library's transaction object for one level. */
  bind(context: Context<Tx>): unknown;
}

/** One query, which can be sent in the transaction. `sql` is absent where the library generates it later. */
export interface Query<Tx, Result> {
  readonly sql?: string;
  inside(tx: Tx): PromiseLike<Result>;
}

const KEY: unique symbol = Symbol.for('oncehook.ambientContext');

/** Global, because Next.js can load this module twice for one cached client. */
export function storage(): AsyncLocalStorage<Context> {
  const holder: typeof globalThis & { [KEY]?: AsyncLocalStorage<Context> } = globalThis;
  holder[KEY] ??= new AsyncLocalStorage();
  return holder[KEY];
}

/** Runs a handler. Its `tx` shares the queue, so that the rollback of an ambient query cannot undo its writes. */
export async function runAmbient<T>(
  library: Library,
  joinable: Joinable,
  handler: (tx: unknown) => Promise<T>,
): Promise<T> {
  const savepoints = createSavepoints(joinable.query, library.name !== 'pg');
  const context = { transaction: { ...joinable, library: library.name, savepoints }, level: savepoints.root };
  // After a timeout, the handler is still running.
  void joinable.committed.then((isCommitted) => isCommitted || savepoints.fail(rolledBack()));
  try {
    const value = await storage().run(context, async () => await handler(library.bind(context)));
    // Libraries send a query a few microtasks after it was started.
    await nextTurn();
    await savepoints.drain();
    return value;
  } catch (error) {
    throw savepoints.fail(error);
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
  if (!(await transaction.committed)) throw rolledBack();
  transaction.onLateQuery();
  return outside();
}

/** Sends a query of an ambient client. */
export const sendAmbient = <Tx, T>(
  context: Context<Tx> | undefined,
  query: Query<Tx, T>,
  outside: () => T | PromiseLike<T>,
): Promise<T> =>
  dispatch(context, (at) => at.transaction.savepoints.runAlone(at.level, () => send(at, query)), outside);

/** Sends a query of the transaction object that is bound to `context`. */
export async function sendBound<Tx, T>(context: Context<Tx>, query: Query<Tx, T>): Promise<T> {
  const { savepoints } = context.transaction;
  if (context.level === savepoints.root && !context.level.isOpen) {
    // The attempt fails, here or in the adapter. Rejecting a query that nobody awaits would end the process first.
    savepoints.fail(usedAfterEnd());
    return send(context, query);
  }
  const at = resolveBound(context);
  return savepoints.runIn(at.level, () => send(at, query));
}

const usedAfterEnd = (): Error =>
  namedError('UnawaitedQuery', 'A transaction was used after its callback returned. Await each of its queries.');

/** An outer transaction object that is used in a nested callback runs at the nested level, as on one connection. */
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

/** Refuses SQL that would end the event's transaction. */
function send<Tx, T>({ transaction, level }: Context<Tx>, { sql = '', inside }: Query<Tx, T>): PromiseLike<T> {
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
  return inside(tx);
}
