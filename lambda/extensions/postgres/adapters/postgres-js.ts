import { markAdapted } from '../transaction/adapted-clients.ts';
import { unwrap } from '../transaction/ambient-registry.ts';
import type { Database, SqlQuery, SqlRow } from '../transaction/database.ts';
import { joinScope } from '../transaction/scope.ts';
import { watchPostgresJs } from './postgres-js-watch.ts';
import { unsupportedClient } from './require-client.ts';
import { offerSetup } from './setup-with-begin.ts';

/** The part of a postgres.js transaction that Oncehook uses. */
export interface PostgresJsTransaction {
  unsafe(text: string, values?: never[]): PromiseLike<readonly object[]>;
}

/** The part of postgres.js's `sql` function that Oncehook uses. */
export interface PostgresJsDatabase<Tx> {
  begin(run: (tx: Tx) => Promise<void>): Promise<unknown>;
  // Mirrors the second overload, so that TypeScript infers the transaction's type from both.
  begin(modes: string, run: (tx: Tx) => Promise<void>): Promise<unknown>;
}

/**
 * Adapts a pool of postgres.js 3 or 4. `work.tx` is the `sql` function of a transaction. Behind a transaction
 * pooler, such as PgBouncer, the pool needs `prepare: false`.
 *
 * postgres.js 3 cannot replace an unresponsive connection until TCP times out. With that version, set
 * `fetch_types: false`, or a reset during a connection's first query ends the process.
 *
 * @example fromPostgresJs(postgresJs(url, { max: 1, prepare: false }))
 */
export function fromPostgresJs<Tx extends PostgresJsTransaction>(sql: PostgresJsDatabase<Tx>): Database<Tx> {
  if (unwrap(sql) !== sql) return fromPostgresJs(unwrap(sql));
  if (!watchPostgresJs(sql)) {
    throw unsupportedClient(sql, 'fromPostgresJs takes the sql function of postgres.js: fromPostgresJs(sql)');
  }
  markAdapted(sql);
  return {
    async transaction(run, { setup }) {
      joinScope(sql);
      const remainingSetup = offerSetup(setup);
      await sql.begin(async (tx) => {
        const query: SqlQuery = async (text, values = []) =>
          // The parameter is `never[]` only so that a pool with any custom types fits the interface.
          restoreColumnNames(await tx.unsafe(text, [...values] as never[]));
        for (const statement of remainingSetup()) await query(statement);
        await run(tx, query);
      });
    },
  };
}

/** Undoes postgres.js's `transform` option, which can rename the snake_case columns of Oncehook's own results. */
export const restoreColumnNames = (rows: readonly object[]): readonly SqlRow[] =>
  rows.map((row) =>
    Object.fromEntries(
      Object.entries(row).map(([name, value]) => [name.replace(/(?<=[a-z])(?=[A-Z])|-/g, '_').toLowerCase(), value]),
    ),
  );
