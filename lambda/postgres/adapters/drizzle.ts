import type { Database, SqlQuery, SqlRow } from '../database.ts';
import { handlePoolErrors } from './pool-errors.ts';
import { requireClient } from './require-client.ts';
import { transactionEnded } from './transaction-ended.ts';

/** The part of a Drizzle transaction that Oncehook uses. */
export interface DrizzleTransaction {
  readonly _: {
    readonly session: {
      prepareQuery(
        query: { sql: string; params: unknown[] },
        fields: undefined,
        name: undefined,
        isArrayMode: boolean,
      ): { execute(): Promise<unknown> };
    };
  };
}

/** The part of a Drizzle database that Oncehook uses. */
export interface DrizzleDatabase<Tx> extends DrizzleTransaction {
  readonly $client?: unknown;
  transaction(run: (tx: Tx) => Promise<void>): Promise<unknown>;
}

/**
 * Adapts a Drizzle database on a node-postgres pool or on PGlite. `work.tx` is Drizzle's transaction, with your schema.
 *
 * @example fromDrizzle(drizzle(new Pool({ connectionString, max: 1 }), { schema }))
 */
export function fromDrizzle<Tx extends DrizzleTransaction>(db: DrizzleDatabase<Tx>): Database<Tx> {
  const usage = 'fromDrizzle takes a Drizzle database on a pool: fromDrizzle(drizzle(new Pool({ connectionString })))';
  requireClient(db, '_', usage);
  // On a single pg Client, concurrent events would share one transaction.
  if ('connectionParameters' in Object(db.$client)) requireClient(db.$client, 'totalCount', usage);
  handlePoolErrors(db.$client);
  return {
    async transaction(run, { setup }) {
      await db.transaction(async (tx) => {
        const { session } = tx._;
        const query: SqlQuery = async (sql, values = []) =>
          decodeRows(await session.prepareQuery({ sql, params: [...values] }, undefined, undefined, false).execute());
        for (const statement of setup) await query(statement);
        try {
          await run(tx, query);
        } finally {
          // Drizzle sends its COMMIT or ROLLBACK through the same session.
          const prepare = session.prepareQuery.bind(session);
          if (session !== db._.session) {
            session.prepareQuery = (...args) =>
              /^(commit|rollback)$/.test(args[0].sql) ? prepare(...args) : transactionEnded();
          }
        }
      });
    },
  };
}

/** Drizzle returns its driver's result: either the rows or an object that holds them. */
const decodeRows = (result: unknown): readonly SqlRow[] =>
  Array.isArray(result) ? result : (result as { readonly rows: readonly SqlRow[] }).rows;
