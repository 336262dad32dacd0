import type { Database, SqlQuery, SqlRow } from '../transaction/database.ts';
import { joinScope } from '../transaction/scope.ts';
import { intercept } from './intercept.ts';
import { watchPglite } from './outside-query.ts';
import { requireClient } from './require-client.ts';

/** The part of a PGlite transaction that Oncehook uses. */
export interface PgliteTransaction {
  query(text: string, values?: unknown[]): Promise<{ readonly rows: readonly SqlRow[] }>;
}

/** The part of a PGlite instance that Oncehook uses. */
export interface PgliteDatabase<Tx> {
  transaction(run: (tx: Tx) => Promise<void>): Promise<unknown>;
}

/**
 * Adapts an in-process PGlite database, for testing handlers written for `fromPg`: `work.tx.query(text, values)`
 * returns `rows` in both.
 *
 * @example testReceiver({ sources, postgres: { db, database: fromPglite(new PGlite()) } })
 */
export function fromPglite<Tx extends PgliteTransaction>(pglite: PgliteDatabase<Tx>): Database<Tx> {
  requireClient(pglite, 'exec', 'fromPglite takes a PGlite instance: fromPglite(new PGlite())');
  watchPglite(pglite);
  return {
    async transaction(run, { setup }) {
      const { trackUnlessOwn } = joinScope(pglite);
      await pglite.transaction(async (tx) => {
        for (const method of ['query', 'exec', 'sql'])
          intercept(tx, method, async (send: () => Promise<unknown>, [sql]) =>
            trackUnlessOwn(send, [sql].flat().join('$1')),
          );
        const query: SqlQuery = async (text, values = []) => (await tx.query(text, [...values])).rows;
        for (const statement of setup) await query(statement);
        await run(tx, query);
      });
    },
  };
}
