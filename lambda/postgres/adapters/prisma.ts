import { unwrap } from '../transaction/ambient-registry.ts';
import type { Database, SqlQuery, SqlRow } from '../transaction/database.ts';
import { joinScope } from '../transaction/scope.ts';
import type { Track } from '../transaction/statement-tracker.ts';
import { intercept, isFirstWatch, memberAt } from './intercept.ts';
import { sendOutside } from './outside-query.ts';
import { requireClient } from './require-client.ts';
import { requireUrl, watchPool } from './watch-pool.ts';

/** The part of a Prisma transaction client that Oncehook uses. */
export interface PrismaTransaction {
  $queryRawUnsafe(text: string, ...values: unknown[]): PromiseLike<readonly SqlRow[]>;
}

/** The part of a `PrismaClient` that Oncehook uses. */
export interface PrismaDatabase<Tx> {
  $transaction(run: (tx: Tx) => Promise<void>, options: { maxWait: number; timeout: number }): Promise<unknown>;
}

/**
 * Adapts a Prisma client. `work.tx` is the client of an interactive transaction, with your models. The time left in
 * the invocation replaces Prisma's default transaction timeout.
 *
 * @example fromPrisma(new PrismaClient({ adapter: new PrismaPg({ connectionString, max: 1 }) }))
 */
export function fromPrisma<Tx extends PrismaTransaction>(prisma: PrismaDatabase<Tx>): Database<Tx> {
  if (unwrap(prisma) !== prisma) return fromPrisma(unwrap(prisma));
  requireClient(prisma, '$transaction', 'fromPrisma takes a Prisma client: fromPrisma(new PrismaClient({ adapter }))');
  const engine = memberAt(prisma, '_engine');
  watchPrisma(prisma, Object(engine));
  return {
    async transaction(run, { setup, timeoutMs }) {
      const { trackUnlessOwn } = joinScope(engine, '$extends' in prisma, prisma);
      await withTracking(prisma, trackUnlessOwn).$transaction(
        async (tx) => {
          const query: SqlQuery = async (text, values = []) => await tx.$queryRawUnsafe(text, ...values);
          for (const statement of setup) await query(statement);
          await run(tx, query);
        },
        // Oncehook's own limit ends the wait first. Unlike maxWait, it tells a busy pool from a silent server.
        { maxWait: timeoutMs, timeout: timeoutMs },
      );
    },
  };
}

interface Operation {
  readonly args: unknown;
  query(args: unknown): Promise<unknown>;
}

function withTracking<Tx>(prisma: PrismaDatabase<Tx>, track: Track): PrismaDatabase<Tx> {
  if (!('$extends' in prisma) || typeof prisma.$extends !== 'function') return prisma;
  // `args` is a deep copy that has lost its prototypes, and with them any `toJSON` method.
  const $allOperations = (operation: Operation) =>
    track(async () => await operation.query(memberAt(operation, '__internalParams', 'args') ?? operation.args));
  return prisma.$extends({ name: 'oncehook', query: { $allOperations } });
}

/** Uses Prisma's internals. If they change, only the detection of outside queries and of dead connections is lost. */
function watchPrisma(prisma: object, engine: object): void {
  const factory = memberAt(prisma, '_engineConfig', 'adapter');
  requireUrl(memberAt(factory, 'config'));
  if (!isFirstWatch(engine)) return;
  watchPool(memberAt(factory, 'externalPool'));
  intercept(factory, 'connect', async (connect: () => Promise<unknown>) => {
    const adapter = await connect();
    watchPool(memberAt(adapter, 'client'));
    return adapter;
  });
  const isSingle = memberAt(factory, 'config', 'max') === 1;
  // Every extension of the client inherits from the original.
  intercept(memberAt(prisma, '_originalClient') ?? prisma, '_executeRequest', (send, [request]) =>
    memberAt(request, 'transaction', 'kind') === 'itx' ? send() : sendOutside(engine, isSingle, send),
  );
  intercept(engine, 'transaction', (send, [action, , options]) =>
    action === 'start' && memberAt(options, 'newTxId') === undefined ? sendOutside(engine, isSingle, send) : send(),
  );
}
