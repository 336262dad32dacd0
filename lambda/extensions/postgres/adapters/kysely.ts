import { randomUUID } from 'node:crypto';
import { memberAt } from '../../../core/unknown-value.ts';
import { UserError } from '../../../core/user-error.ts';
import { registry, unwrap } from '../transaction/ambient-registry.ts';
import type { Database, SqlQuery, SqlRow } from '../transaction/database.ts';
import { joinScope } from '../transaction/scope.ts';
import type { Track } from '../transaction/statement-tracker.ts';
import { intercept } from './intercept.ts';
import { requireClient, requirePostgresDialect } from './require-client.ts';
import { offerSetup } from './setup-with-begin.ts';
import { watchPool } from './watch-pool.ts';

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
 * @param pool The dialect's `pg` pool, which Kysely does not expose. Pass it so that Oncehook can replace dead
 * connections and handle its `error` events; an unhandled one ends the process. Required for an `ambient` instance.
 * @example fromKysely(new Kysely<Tables>({ dialect: new PostgresDialect({ pool }) }), pool)
 */
export function fromKysely<Tx extends KyselyTransaction>(db: KyselyDatabase<Tx>, pool?: object): Database<Tx> {
  if (unwrap(db) !== db) return fromKysely(unwrap(db), pool);
  requireClient(db, 'withoutPlugins', 'fromKysely takes a Kysely instance: fromKysely(new Kysely({ dialect }), pool)');
  requirePostgresDialect('Kysely', memberAt(executorOf(db), 'adapter', 'constructor', 'name'));
  // Without the pool, Oncehook cannot handle its `error` events, so the idle timeout would crash the application
  // whenever a route is slow.
  if (pool === undefined && registry().clients.has(db)) {
    throw new UserError("An ambient Kysely instance needs its dialect's pool or client: fromKysely(db, pool)");
  }
  watchPool(pool);
  return {
    async transaction(run, { setup }) {
      const { trackUnlessOwn } = joinScope(pool, 'getExecutor' in db, db);
      const remainingSetup = offerSetup(setup);
      await db.transaction().execute(async (tx) => {
        // Plugins would rename the columns of Oncehook's results or parse their JSON.
        const plain = tx.withoutPlugins();
        const query: SqlQuery = async (sql, values = []) =>
          (await plain.executeQuery(encodeQuery(sql, values))).rows as readonly SqlRow[];
        for (const statement of remainingSetup()) await query(statement);
        trackExecutor(executorOf(tx), trackUnlessOwn);
        await run(tx, query);
      });
    },
  };
}

function executorOf(db: object): unknown {
  const getExecutor = memberAt(db, 'getExecutor');
  return typeof getExecutor === 'function' ? getExecutor.call(db) : undefined;
}

/** Tracks a transaction's queries, each of which goes through its executor or through a copy with other plugins. */
function trackExecutor(executor: unknown, track: Track): unknown {
  intercept(executor, 'executeQuery', async (send: () => Promise<unknown>, [query]) =>
    track(send, String(memberAt(query, 'sql'))),
  );
  for (const method of ['withPlugin', 'withPlugins', 'withPluginAtFront', 'withoutPlugins'])
    intercept(executor, method, (copy) => trackExecutor(copy(), track));
  return executor;
}

/** The equivalent of `CompiledQuery.raw`, without importing Kysely. */
const encodeQuery = (sql: string, parameters: readonly unknown[]): never =>
  ({
    sql,
    parameters,
    query: { kind: 'RawNode', sqlFragments: [sql], parameters: [] },
    queryId: { queryId: randomUUID() },
  }) as never;
