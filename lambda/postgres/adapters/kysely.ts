import { randomUUID } from 'node:crypto';
import type { Database, SqlQuery, SqlRow } from '../database.ts';
import { handlePoolErrors } from './pool-errors.ts';
import { requireClient } from './require-client.ts';

/** The part of a Kysely transaction that Oncehook uses. */
export interface KyselyTransaction {
  withoutPlugins(): { executeQuery(query: never): Promise<{ readonly rows: readonly unknown[] }> };
}

/** The part of a Kysely instance that Oncehook uses. */
export interface KyselyDatabase<Tx> {
  transaction(): { execute(run: (tx: Tx) => Promise<void>): Promise<unknown> };
}

/**
 * Adapts a Kysely instance. `work.tx` is Kysely's `Transaction`, with your table types and plugins.
 *
 * @param pool The dialect's `pg` pool, which Kysely does not expose. Pass it so that Oncehook can handle its `error`
 * events; an unhandled one ends the process when a connection is lost.
 * @example fromKysely(new Kysely<Tables>({ dialect: new PostgresDialect({ pool }) }), pool)
 */
export function fromKysely<Tx extends KyselyTransaction>(db: KyselyDatabase<Tx>, pool?: object): Database<Tx> {
  requireClient(db, 'withoutPlugins', 'fromKysely takes a Kysely instance: fromKysely(new Kysely({ dialect }), pool)');
  handlePoolErrors(pool);
  return {
    async transaction(run, { setup }) {
      await db.transaction().execute(async (tx) => {
        // Plugins would rename the columns of Oncehook's results or parse their JSON.
        const plain = tx.withoutPlugins();
        const query: SqlQuery = async (sql, values = []) =>
          (await plain.executeQuery(encodeQuery(sql, values))).rows as readonly SqlRow[];
        for (const statement of setup) await query(statement);
        await run(tx, query);
      });
    },
  };
}

/** The equivalent of `CompiledQuery.raw`, without importing Kysely. */
const encodeQuery = (sql: string, parameters: readonly unknown[]): never =>
  ({
    sql,
    parameters,
    query: { kind: 'RawNode', sqlFragments: [sql], parameters: [] },
    queryId: { queryId: randomUUID() },
  }) as never;
