import { fieldsOf, memberAt } from '../../../core/unknown-value.ts';
import { unwrap } from '../transaction/ambient-registry.ts';
import type { Database, SqlQuery, SqlRow } from '../transaction/database.ts';
import { requireCommitted } from '../transaction/errors.ts';
import { joinScope } from '../transaction/scope.ts';
import type { Track } from '../transaction/statement-tracker.ts';
import { intercept } from './intercept.ts';
import { watchPglite } from './outside-query.ts';
import { restoreColumnNames } from './postgres-js.ts';
import { watchPostgresJs } from './postgres-js-watch.ts';
import { requireClient, requirePostgresDialect } from './require-client.ts';
import { offerSetup } from './setup-with-begin.ts';
import { watchPool } from './watch-pool.ts';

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
 * Adapts a Drizzle database on node-postgres, postgres.js or PGlite. `work.tx` is Drizzle's transaction, with your schema.
 *
 * @example fromDrizzle(drizzle(new Pool({ connectionString, max: 1 }), { schema }))
 */
export function fromDrizzle<Tx extends DrizzleTransaction>(db: DrizzleDatabase<Tx>): Database<Tx> {
  redirectReplicaReads(db);
  // `withReplicas` runs transactions on its primary.
  const primary = (memberAt(db, '$primary') ?? db) as DrizzleDatabase<Tx>;
  if (unwrap(primary) !== primary) return fromDrizzle(unwrap(primary));
  const usage = 'fromDrizzle takes a Drizzle database on a pool: fromDrizzle(drizzle(new Pool({ connectionString })))';
  requireClient(db, '_', usage);
  requirePostgresDialect('Drizzle', memberAt(db, 'dialect', 'constructor', Symbol.for('drizzle:entityKind')));
  // On a single pg Client, concurrent events would share one transaction.
  if ('connectionParameters' in fieldsOf(db.$client)) requireClient(db.$client, 'totalCount', usage);
  // The statements of postgres.js are tracked in the driver, because its nested transactions have their own sessions.
  const isPostgresJs = watchPostgresJs(db.$client);
  // Other drivers may run nested transactions in sessions that are not tracked.
  const isTracked = isPostgresJs || watchPool(db.$client) || watchPglite(db.$client);
  return {
    async transaction(run, { setup }) {
      const { trackUnlessOwn } = joinScope(db.$client, isTracked, primary);
      const remainingSetup = offerSetup(setup);
      await db.transaction(async (tx) => {
        const { session } = tx._;
        const query: SqlQuery = async (sql, values = []) =>
          decodeRows(await session.prepareQuery({ sql, params: [...values] }, undefined, undefined, false).execute());
        for (const statement of remainingSetup()) await query(statement);
        if (!isPostgresJs && session !== db._.session) trackSession(session, trackUnlessOwn);
        await run(tx, query);
      });
    },
  };
}

/** On an ambient database, the function that `redirectReplicaReads` calls. */
export const JOIN_REPLICAS: unique symbol = Symbol.for('oncehook.joinReplicas');

/** If `db` is a `withReplicas` database with an ambient primary, makes its reads join the event's transaction. */
export function redirectReplicaReads(db: object): void {
  const join = memberAt(db, '$primary', JOIN_REPLICAS);
  if (typeof join === 'function') join(db);
}

/** Tracks a transaction's statements through its session, in which Drizzle prepares all of them, including `COMMIT`. */
function trackSession(session: object, track: Track): void {
  intercept(session, 'prepareQuery', (prepare, [query]) => {
    const prepared = prepare();
    for (const method of ['execute', 'all']) {
      intercept(prepared, method, async (send: () => Promise<unknown>) => {
        const result = await track(send, String(memberAt(query, 'sql')));
        if (memberAt(query, 'sql') === 'commit') requireCommitted(result);
        return result;
      });
    }
    return prepared;
  });
}

/**
 * Extracts the rows from a result of Drizzle, which depending on the driver is an array or an object that holds one.
 */
const decodeRows = (result: unknown): readonly SqlRow[] =>
  Array.isArray(result) ? restoreColumnNames(result) : (result as { readonly rows: readonly SqlRow[] }).rows;
