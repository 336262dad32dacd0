import { fieldsOf } from '../../core/unknown-value.ts';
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
 * @param client A `pg` or postgres.js pool, a Drizzle database, a Prisma client, or a Kysely instance.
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
