/**
 * Gives Oncehook control of its own transactions on a postgres.js pool, whether `fromPostgresJs` or Drizzle begins
 * them, and detects handlers that use the pool directly. The application's other calls are unchanged.
 */

import { memberAt } from '../../../core/unknown-value.ts';
import { unwrap } from '../transaction/ambient-registry.ts';
import { requireCommitted } from '../transaction/errors.ts';
import { ownScope, type Scope } from '../transaction/scope.ts';
import { intercept, isFirstWatch } from './intercept.ts';
import { sendOutside } from './outside-query.ts';
import { beginOn } from './postgres-js-connection.ts';
import {
  handlerOf,
  isPostgresJs,
  type PendingQuery,
  type QueryHandler,
  type Sql,
  textOf,
} from './postgres-js-query.ts';
import { type SqlLevel, transactionSql } from './postgres-js-redirect.ts';
import { requireUrl } from './watch-pool.ts';

/** On the handler of a watched pool, the function that its queries go through instead. */
const GUARD = Symbol.for('oncehook.postgresJsGuard');

/** Returns whether `client` is a postgres.js pool. */
export function watchPostgresJs(client: unknown): boolean {
  if (!isPostgresJs(client)) return false;
  const pool = unwrap(client);
  requireUrl(pool.options);
  if (!isFirstWatch(pool)) return true;
  const { begin } = pool;
  const isSingle = pool.options.max === 1;
  intercept(pool, 'reserve', (reserve) =>
    ownScope()?.phase === 'begin' ? reserve() : sendOutside(pool, isSingle, reserve),
  );
  intercept(pool, 'begin', (call, args) => {
    const scope = ownScope();
    if (scope?.phase !== 'begin') return sendOutside(pool, isSingle, call);
    // Both overloads of `begin` take the callback last.
    return transact(pool, begin, scope, args.at(-1) as (sql: Sql) => unknown);
  });
  Reflect.set(handlerOf(pool), GUARD, (query: PendingQuery, handler: QueryHandler) => sendOnPool(pool, query, handler));
  guardQueries(Object.getPrototypeOf(pool.unsafe('')));
  return true;
}

/** Sends a query on the pool, unless it would deadlock the calling handler. */
export function sendOnPool(pool: Sql, query: PendingQuery, handler: QueryHandler): void {
  const send = (): PendingQuery => {
    handler(query);
    return query;
  };
  const sent = sendOutside(pool, pool.options.max === 1, send);
  if (sent !== query) Promise.resolve(sent).catch((error) => query.reject(error));
}

/**
 * Passes the queries of watched pools to their guard. This changes the query class, because a pool is a function, whose
 * calls cannot be intercepted.
 */
function guardQueries(prototype: { handle(this: PendingQuery): unknown }): void {
  const { handle } = prototype;
  if (GUARD in handle) return;
  function guarded(this: PendingQuery): unknown {
    const { handler } = this;
    const guard = memberAt(handler, GUARD);
    if (typeof guard === 'function') {
      this.handler = Object.assign((query: PendingQuery) => guard(query, handler), handler, { [GUARD]: undefined });
    }
    return handle.call(this);
  }
  prototype.handle = Object.assign(guarded, { [GUARD]: true });
}

/** Runs one of Oncehook's transactions, and tracks the handler's statements in it. */
async function transact(pool: Sql, begin: Sql['begin'], scope: Scope, run: (sql: Sql) => unknown): Promise<unknown> {
  const connection = await beginOn(pool, begin, ['begin', ...(scope.takeSettings?.() ?? [])].join('; '), scope);
  const { track } = scope.statements;
  let savepoints = 0;
  const level: SqlLevel = {
    send: async (query) =>
      ownScope() === scope ? connection.send(query) : track(() => connection.send(query), textOf(query)),
    async nest(_modes, runNested) {
      savepoints += 1;
      const savepoint = `savepoint oncehook_${savepoints}`;
      await sql.unsafe(savepoint);
      return runNested(level).catch(async (error) => {
        await sql.unsafe(`rollback to ${savepoint}`);
        throw error;
      });
    },
  };
  const sql = transactionSql(pool, level);
  let result: unknown;
  try {
    result = await run(sql);
  } catch (error) {
    await connection.end('rollback').catch(() => {});
    throw error;
  }
  requireCommitted(await connection.end('commit'));
  return result;
}
