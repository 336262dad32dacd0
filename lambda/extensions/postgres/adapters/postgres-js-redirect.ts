/** Builds `sql` functions that look like postgres.js's own, but pass their queries to Oncehook. */
import { readFile } from 'node:fs/promises';
import { fieldsOf, memberAt } from '../../../core/unknown-value.ts';
import { UserError } from '../../../core/user-error.ts';
import { sqlStateOf } from '../transaction/errors.ts';
import { isVersion4, type PendingQuery, type QueryHandler, type Sql, settle } from './postgres-js-query.ts';

/** The members that build values and identifiers, and send nothing. */
const HELPERS = ['types', 'typed', 'json', 'array', 'identifier'];

/** Returns an `sql` function with the query methods of `pool`, whose queries go to `handler`. */
export function redirectSql(pool: Sql, handler: QueryHandler): Sql {
  const redirected = (method: string, before?: (query: PendingQuery, path: unknown) => Promise<void>) => {
    // The pool itself and each redirected method create a query.
    const create = (method === '' ? pool : memberAt(pool, method)) as (...args: unknown[]) => PendingQuery;
    return (...args: unknown[]): unknown => {
      const query: PendingQuery = Reflect.apply(create, pool, args);
      if (!(query instanceof Promise)) return query;
      const send: QueryHandler = (sent) =>
        before === undefined
          ? handler(sent)
          : void before(sent, args[0]).then(
              () => handler(sent),
              (error) => sent.reject(error),
            );
      // A query reads these settings from its handler.
      const { debug, options, cancel } = fieldsOf(query.handler);
      query.handler = Object.assign(send, { debug, options, cancel });
      return query;
    };
  };
  const sql = redirected('');
  return Object.assign(
    // The members below complete the function.
    sql as Sql,
    Object.fromEntries(HELPERS.filter((name) => name in pool).map((name) => [name, memberAt(pool, name)])),
    'batch' in pool ? { batch: redirected('batch') } : {},
    {
      unsafe: redirected('unsafe'),
      file: redirected('file', async (query, path) => {
        query.strings = [await readFile(String(path), 'utf8')];
      }),
      notify: async (channel: string, payload: unknown) => await sql`select pg_notify(${channel}, ${String(payload)})`,
    },
  );
}

/** The event's transaction, or a nested transaction in it. */
export interface SqlLevel {
  /** Sends a query at this level, and leaves it pending. */
  send(query: PendingQuery): Promise<unknown>;
  /** Runs `run` in a nested transaction, which commits if it resolves. */
  nest(modes: string, run: (nested: SqlLevel) => Promise<unknown>): Promise<unknown>;
}

/** Holds the level behind a transaction's `sql`. Global, because Next.js can load this module twice. */
export const LEVEL: unique symbol = Symbol.for('oncehook.postgresJsLevel');

/** The `sql` function of a transaction. */
export type TransactionSql = Sql & { readonly [LEVEL]: SqlLevel };

const refuse = (method: string) => (): never => {
  throw new UserError(`sql.${method}() would end the event's transaction. Return to commit, or throw to roll back.`);
};

/** Returns the `sql` function of a transaction. */
export function transactionSql(
  pool: Sql,
  level: SqlLevel,
  rollback: () => unknown = refuse('rollback'),
): TransactionSql {
  const sql = redirectSql(pool, (query) => {
    // postgres.js reports an unawaited query's error through its transaction, and not as an unhandled rejection.
    query.catch(() => {});
    void settle(pool, query, () => level.send(query));
  });
  const savepoint = (...args: unknown[]): Promise<unknown> =>
    runNested(pool, level.nest, Array.isArray(args[0]) ? [(nested: Sql) => nested(...args)] : args.slice(-1));
  const begin = (...args: unknown[]): Promise<unknown> => runNested(pool, level.nest, args);
  return Object.assign(
    sql,
    { [LEVEL]: level, savepoint, prepare: refuse('prepare') },
    isVersion4(pool) ? { begin, rollback } : {},
  );
}

/** Thrown to roll back a nested transaction whose callback has called `sql.rollback()`. */
const ROLLBACK = new Error('rollback');

const afterRollback = (): Error =>
  Object.assign(new Error('The query was not sent, because sql.rollback() has ended its transaction.'), {
    code: 'TRANSACTION_ROLLED_BACK',
  });

/**
 * Runs the callback of `begin` or `savepoint` as a nested transaction. As in postgres.js, a failed query fails it even
 * if the callback catches the error.
 *
 * @param args The arguments of `begin`: the callback, after the transaction's modes if there are any.
 */
export async function runNested(pool: Sql, nest: SqlLevel['nest'], args: readonly unknown[]): Promise<unknown> {
  const callback = args.at(-1) as (sql: Sql) => unknown;
  const errors: unknown[] = [];
  let isRolledBack = false;
  let result: unknown;
  const run = async (level: SqlLevel): Promise<void> => {
    const watched: SqlLevel = {
      nest: (...nested) => (isRolledBack ? Promise.reject(afterRollback()) : level.nest(...nested)),
      send: (query) =>
        (isRolledBack ? Promise.reject(afterRollback()) : level.send(query)).catch((error) => {
          errors.push(error);
          throw error;
        }),
    };
    const rollback = async (): Promise<void> => {
      isRolledBack = true;
      errors.length = 0;
    };
    const returned = callback(transactionSql(pool, watched, rollback));
    result = await (Array.isArray(returned) ? Promise.all(returned) : returned);
    if (errors.length > 0) throw errors[0];
    if (isRolledBack) throw ROLLBACK;
  };
  await nest(args.length > 1 ? String(args[0]) : '', run).catch((error) => {
    // Report the error that aborted the transaction, instead of that of a later query.
    const isFollowUp = error?.name === 'PostgresError' && sqlStateOf(error) === '25P02';
    if (error !== ROLLBACK) throw (isFollowUp ? errors[0] : undefined) ?? error;
  });
  return result;
}
