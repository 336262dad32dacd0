import { fieldsOf, memberAt } from '../../../core/unknown-value.ts';
import { UserError } from '../../../core/user-error.ts';
import { markAdapted } from '../transaction/adapted-clients.ts';
import { unwrap } from '../transaction/ambient-registry.ts';
import type { Database, SqlQuery, SqlRow } from '../transaction/database.ts';
import { currentOutside, handlerScope, joinScope } from '../transaction/scope.ts';
import type { Track } from '../transaction/statement-tracker.ts';
import { intercept, isFirstWatch } from './intercept.ts';
import { sendOutside } from './outside-query.ts';
import { otherDatabase, requireClient } from './require-client.ts';
import { offerSetup } from './setup-with-begin.ts';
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
 * Adapts a client of Prisma 7, or of 6.19 with `engineType = "client"`. `work.tx` is the client of an interactive
 * transaction, with your models. The time left in the invocation replaces Prisma's default transaction timeout.
 *
 * @example fromPrisma(new PrismaClient({ adapter: new PrismaPg({ connectionString, max: 1 }) }))
 */
export function fromPrisma<Tx extends PrismaTransaction>(prisma: PrismaDatabase<Tx>): Database<Tx> {
  if (unwrap(prisma) !== prisma) return fromPrisma(unwrap(prisma));
  requireClient(prisma, '$transaction', 'fromPrisma takes a Prisma client: fromPrisma(new PrismaClient({ adapter }))');
  requireSupportedPrisma(prisma);
  markAdapted(originalOf(prisma));
  const engine = memberAt(prisma, '_engine');
  watchPrisma(prisma, fieldsOf(engine));
  return {
    async transaction(run, { setup, timeoutMs }) {
      const { trackUnlessOwn } = joinScope(engine, '$extends' in prisma, prisma);
      const remainingSetup = offerSetup(setup);
      await withTracking(prisma, trackUnlessOwn).$transaction(
        async (tx) => {
          const query: SqlQuery = async (text, values = []) => await tx.$queryRawUnsafe(text, ...values);
          for (const statement of remainingSetup()) await query(statement);
          await run(tx, query);
        },
        // Oncehook's own connection limit expires before `maxWait`. Unlike `maxWait`, it distinguishes a busy pool from
        // an unresponsive server.
        { maxWait: timeoutMs, timeout: timeoutMs },
      );
    },
  };
}

/**
 * Reads internals, because Prisma has no public API for its provider, version or engine.
 *
 * @throws UserError for a client of another database, or one with the native engine, which can report success for a
 * transaction that did not commit.
 */
function requireSupportedPrisma(prisma: object): void {
  const provider = String(memberAt(prisma, '_activeProvider'));
  if (/^(mysql|sqlite|sqlserver|mongodb)$/.test(provider)) throw otherDatabase(`Prisma with the ${provider} provider`);
  const major = Number.parseInt(String(memberAt(prisma, '_clientVersion')), 10);
  if (major < 7 && memberAt(prisma, '_engine', 'name') !== 'ClientEngine') {
    throw new UserError(
      `Oncehook does not support Prisma's native engine. Use the driver adapter @prisma/adapter-pg, with Prisma 7, or with Prisma 6.19 and engineType = "client".`,
    );
  }
}

/** Returns the original client, from which every extended client inherits. */
export const originalOf = (prisma: object): object => memberAt(prisma, '_originalClient') ?? prisma;

/**
 * Returns the SQL of a raw query, given as a `Sql` object or as an array's first element. For a model operation, it
 * returns only `select` or `update`.
 */
export function sqlOf(operation: { readonly args?: unknown }): string {
  const { args } = operation;
  if (memberAt(operation, 'model') === undefined) return String(memberAt(args, 'text') ?? memberAt(args, '0') ?? '');
  const action = String(memberAt(operation, 'action') ?? memberAt(operation, 'operation'));
  return /^(create|update|upsert|delete)/.test(action) ? 'update' : 'select';
}

interface Operation {
  readonly args: unknown;
  query(args: unknown): Promise<unknown>;
}

function withTracking<Tx>(prisma: PrismaDatabase<Tx>, track: Track): PrismaDatabase<Tx> {
  if (!('$extends' in prisma) || typeof prisma.$extends !== 'function') return prisma;
  // Prefer the original arguments: `operation.args` is a deep copy that has lost its prototypes, and with them any
  // `toJSON` method.
  const $allOperations = (operation: Operation) => {
    const args = memberAt(operation, '__internalParams', 'args') ?? operation.args;
    return track(async () => await operation.query(args), sqlOf({ ...operation, args }));
  };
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
    if (String(memberAt(prisma, '_clientVersion')).startsWith('6.')) ignoreFailedRollbacks(adapter);
    return adapter;
  });
  const isSingle = memberAt(factory, 'config', 'max') === 1;
  intercept(originalOf(prisma), '_executeRequest', (send, [request]) =>
    memberAt(request, 'transaction', 'kind') === 'itx' && currentOutside() === undefined
      ? send()
      : sendOutside(engine, isSingle, send),
  );
  intercept(engine, 'transaction', (send: () => Promise<unknown>, [action, , options]) => {
    const outerId = memberAt(options, 'newTxId');
    if (action === 'start' && outerId === undefined) return sendOutside(engine, isSingle, send);
    return reportNesting(send(), action, String(outerId ?? memberAt(options, 'id')));
  });
}

/** Prisma 6 rolls back an expired transaction from a timer, where the error of a closed connection would end the process. */
function ignoreFailedRollbacks(adapter: unknown): void {
  intercept(adapter, 'startTransaction', async (start: () => Promise<unknown>) => {
    const tx = await start();
    intercept(tx, 'executeRaw', (send: () => Promise<unknown>, [query]) =>
      memberAt(query, 'sql') === 'ROLLBACK' ? send().catch(() => 0) : send(),
    );
    return tx;
  });
}

/**
 * Reports Prisma 7's nested transactions to Oncehook, because their savepoints do not pass through any query extension.
 * `id` identifies the outermost transaction.
 */
function reportNesting(sent: Promise<unknown>, action: unknown, id: string): Promise<unknown> {
  const effects = handlerScope()?.effects;
  if (effects === undefined) return sent;
  const commands = action === 'start' ? ['savepoint'] : action === 'commit' ? ['release'] : ['rollback to', 'release'];
  return sent.then((result) => {
    for (const command of commands) effects.followSavepoints(`${command} ${id}`);
    return result;
  });
}
