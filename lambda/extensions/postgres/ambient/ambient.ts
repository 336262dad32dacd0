import { fieldsOf } from '../../../core/unknown-value.ts';
import { redirectReplicaReads } from '../adapters/drizzle.ts';
import { unsupportedClient } from '../adapters/require-client.ts';
import { type AmbientRunner, registry } from '../transaction/ambient-registry.ts';
import { currentOutside, handlerScope } from '../transaction/scope.ts';
import { OUTSIDE_QUERY_WARNING } from '../transaction/warnings.ts';
import { type Context, type Library, runAmbient, storage } from './context.ts';
import { DRIZZLE } from './drizzle.ts';
import { withPrimary } from './drizzle-replicas.ts';
import { KYSELY } from './kysely.ts';
import { PG } from './pg.ts';
import { POSTGRES_JS } from './postgres-js.ts';
import { PRISMA } from './prisma.ts';

/**
 * Wraps an application's shared client so that it joins the transaction of the current SQL handler or `db.route`.
 * Elsewhere it behaves like `client`. Pass the result to the adapter too.
 *
 * During an event, all queries share one connection and one transaction, which has these consequences:
 *
 * - A transaction that your code opens becomes a savepoint. Other queries wait until it ends, so send all of its queries
 *   through its own client. Otherwise Oncehook runs the waiting query inside it, with the warning `changed-semantics`.
 * - `SET LOCAL` lasts until the event's transaction ends, and `now()` is the start of that transaction. A deferred
 *   constraint is checked at the event's commit, where your code cannot catch its error.
 * - A session's advisory lock lasts until the transaction ends, even if you unlock it, so never wait for another
 *   connection to take it. Oncehook cannot see a lock that a stored function takes, so that lock can outlive the event.
 * - An advisory lock does not keep concurrent tasks of one event apart, as in `Promise.all`, so await them in turn.
 * - postgres.js cursors and Kysely streams are read into memory at once.
 *
 * A read replica cannot see the event's uncommitted writes. So write `ambient(withReplicas(primary, replicas))` for
 * Drizzle, or `ambient(prisma.$extends(readReplicas({ replicas })))` for Prisma, and reads join the transaction. Only
 * Prisma's `$replica().$transaction(…)` still reaches the replica, even in tests. In any other setup, wrap the replica's
 * client too, so that its reads raise the warning `outside-query`.
 *
 * @param client A `pg` or postgres.js pool, a Drizzle database, a Prisma client, or a Kysely instance. Never wrap Prisma's
 * pool. Wrap its client before `$extends` if an extension keeps the client for its own queries, as
 * `prisma-extension-kysely` does.
 * @example
 * export const prisma = ambient(new PrismaClient({ adapter }));
 * export const db = postgres(() => fromPrisma(prisma));
 */
export function ambient<Client extends object>(client: Client): Client {
  return (registry().clients.get(client)?.wrapper ?? register(client)) as Client;
}

function register(client: object): object {
  const libraries: readonly Library[] = [PRISMA, DRIZZLE, KYSELY, PG, POSTGRES_JS];
  const library = libraries.find(({ isClient }) => isClient(fieldsOf(client)));
  if (library === undefined) {
    throw unsupportedClient(
      client,
      'ambient() takes a pg Pool, the sql function of postgres.js, a Drizzle database, a Prisma client or a Kysely instance',
    );
  }
  const hasReplicas = library === DRIZZLE && '$primary' in client;
  const wrapper = hasReplicas ? wrapReplicas(client) : library.wrap(client, () => contextFor(library, client));
  const runner: AmbientRunner = {
    isTransaction: library.isTransaction,
    run: (transaction, handler) => runAmbient(library, transaction, handler),
  };
  for (const key of [client, wrapper]) registry().clients.set(key, { client, wrapper, runner });
  registry().runners.set(library.name, runner);
  return wrapper;
}

function wrapReplicas(replicated: object): object {
  const wrapper = withPrimary(replicated, ambient(fieldsOf(Reflect.get(replicated, '$primary'))));
  redirectReplicaReads(wrapper);
  return wrapper;
}

/**
 * Returns the caller's context if `client` joins its transaction. Warns if the query runs outside the transaction, or
 * would do so in production.
 */
function contextFor(library: Library, client: object): Context | undefined {
  const scope = handlerScope();
  if (scope === undefined || currentOutside() !== undefined) return undefined;
  const context = storage().getStore();
  const transaction = context?.transaction.library === library.name ? context.transaction : undefined;
  const { baseOf = (each) => each } = library;
  const base = baseOf(client);
  const joins =
    transaction !== undefined && (baseOf(fieldsOf(transaction.client)) === base || transaction.isTestDatabase);
  const production = scope.effects?.productionClients;
  const isCovered = joins ? (production?.has(base) ?? true) || production?.has(client) : isOnAmbientPool(client);
  if (!isCovered && scope.phase === 'handler') scope.warn(OUTSIDE_QUERY_WARNING);
  return joins ? context : undefined;
}

/** Whether a Drizzle database is built on an ambient pool, which then routes its queries into the transaction. */
function isOnAmbientPool(client: object): boolean {
  const pool = fieldsOf(Reflect.get(client, '$client'));
  return registry().clients.get(pool)?.wrapper === pool;
}
