/**
 * Keeps the reads of a `withReplicas` database in the event's transaction. Such a database is a plain object, whose
 * methods are closures over its primary and its replicas, so they are replaced one by one.
 */

import { fieldsOf, memberAt } from '../../../core/unknown-value.ts';
import { intercept, isFirstWatch } from '../adapters/intercept.ts';
import { isPostgresJs } from '../adapters/postgres-js-query.ts';
import { unwrap } from '../transaction/ambient-registry.ts';
import { currentOutside, handlerScope } from '../transaction/scope.ts';
import { isWrite, statementsOf } from '../transaction/sql-text.ts';

const READS = ['select', 'selectDistinct', 'selectDistinctOn', '$count', 'with'];
const WRITES = ['insert', 'update', 'delete', 'execute', 'transaction', 'refreshMaterializedView'];

const REPLICA_WARNING =
  "A Drizzle query read from a replica or another database, so it missed the event's own writes. Wrap the database together with its replicas: ambient(withReplicas(primary, replicas)).";

/** Returns an ambient database that uses the session of a replica outside an event. */
export type ReaderFactory = (replicaSession: object) => object;

const forward =
  (target: () => object, name: string) =>
  (...args: unknown[]): unknown => {
    const db = target();
    // Only the names of Drizzle's methods are forwarded.
    return Reflect.apply(memberAt(db, name) as () => unknown, db, args);
  };

/** Changes a `withReplicas` database so that its reads join the transaction of its ambient primary. */
export function joinReplicas(replicated: object, createReader: ReaderFactory): void {
  if (!isFirstWatch(replicated)) return;
  // The original method, which picks a replica.
  const select = memberAt(replicated, 'select') as () => unknown;
  const readers = new WeakMap<object, object>();
  // Older versions do not expose their replicas, but a query builder holds the session of the one that was picked.
  const pickReader = (): object => {
    const session = fieldsOf(memberAt(select(), 'session'));
    const reader = readers.get(session) ?? createReader(session);
    readers.set(session, reader);
    return reader;
  };
  for (const name of READS) Reflect.set(replicated, name, forward(pickReader, name));
  Reflect.defineProperty(replicated, 'query', { get: () => memberAt(pickReader(), 'query') });
}

/** Copies a `withReplicas` database so that its writes go to `primary`. */
export const withPrimary = (replicated: object, primary: object): object => ({
  ...replicated,
  ...Object.fromEntries(WRITES.map((name) => [name, forward(() => primary, name)])),
  $primary: primary,
});

/**
 * Warns about replica reads that cannot be redirected, because Oncehook is given only the primary of a `withReplicas`
 * database. `withReplicas` spreads its primary, which calls the getter that this function adds.
 */
export function detectReplicas(wrapper: object, primary: object): void {
  const get = (): void => watchOtherSessions(primary);
  Reflect.defineProperty(wrapper, Symbol('oncehook.detectReplicas'), { enumerable: true, get });
}

/** The primaries that have been passed to `withReplicas`. */
const replicatedPrimaries = new WeakSet<object>();

/** The classes of the sessions that `watchOtherSessions` has changed. */
const watchedClasses = new WeakSet<object>();

function watchOtherSessions(primary: object): void {
  replicatedPrimaries.add(primary);
  const prototype: object = Object.getPrototypeOf(memberAt(primary, '_', 'session'));
  if (watchedClasses.has(prototype)) return;
  watchedClasses.add(prototype);
  intercept(prototype, 'prepareQuery', (prepare, [query]) => {
    const prepared = prepare();
    intercept(prepared, 'execute', (execute) => {
      warnIfReplica(memberAt(prepared, 'client'), String(memberAt(query, 'sql')));
      return execute();
    });
    return prepared;
  });
}

function warnIfReplica(client: unknown, sql: string): void {
  const scope = handlerScope();
  if (scope?.phase !== 'handler' || currentOutside() !== undefined) return;
  if (!replicatedPrimaries.has(fieldsOf(scope.adapted))) return;
  const isPool = isPostgresJs(client) || 'totalCount' in fieldsOf(client);
  if (isPool && !scope.clients.has(unwrap(fieldsOf(client))) && !statementsOf(sql).some(isWrite)) {
    scope.warn(REPLICA_WARNING);
  }
}
