import { fieldsOf, memberAt } from '../../../core/unknown-value.ts';
import { markAdapted } from '../transaction/adapted-clients.ts';
import { unwrap } from '../transaction/ambient-registry.ts';
import type { Database, SqlQuery, SqlRow } from '../transaction/database.ts';
import { requireCommittedStatus } from '../transaction/errors.ts';
import { currentOutside, handlerScope, joinScope } from '../transaction/scope.ts';
import type { Track } from '../transaction/statement-tracker.ts';
import { intercept, isFirstWatch } from './intercept.ts';
import { sendOutside } from './outside-query.ts';
import { hasOneConnection, hasRustEngine, requireSupportedPrisma, surfaceCommitErrors } from './prisma-engine.ts';
import { requireClient } from './require-client.ts';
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
 * Adapts a client of Prisma 5.11 to 7. `work.tx` is the client of an interactive transaction, with your models. The
 * time left in the invocation replaces Prisma's default transaction timeout.
 *
 * @example fromPrisma(new PrismaClient({ adapter: new PrismaPg({ connectionString, max: 1 }) }))
 */
export function fromPrisma<Tx extends PrismaTransaction>(prisma: PrismaDatabase<Tx>): Database<Tx> {
  if (unwrap(prisma) !== prisma) return fromPrisma(unwrap(prisma));
  requireClient(
    prisma,
    '$transaction',
    'fromPrisma takes a Prisma client of version 5.11 to 7: fromPrisma(new PrismaClient({ adapter }))',
  );
  requireSupportedPrisma(prisma);
  markAdapted(originalOf(prisma));
  const engine = memberAt(prisma, '_engine');
  // The Rust engine can report success for a transaction that did not commit.
  const verifiesCommit = hasRustEngine(prisma);
  watchPrisma(prisma, fieldsOf(engine));
  return {
    async transaction(run, { setup, timeoutMs }) {
      const { trackUnlessOwn } = joinScope(engine, '$extends' in prisma, prisma);
      // With the Rust engine, the setup statements are not combined with `BEGIN`, because the engine may take its
      // connection in the asynchronous context of another transaction.
      const remainingSetup = verifiesCommit ? () => setup : offerSetup(setup);
      let transactionId: string | null | undefined;
      await withTracking(prisma, trackUnlessOwn).$transaction(
        async (tx) => {
          const query: SqlQuery = async (text, values = []) => await tx.$queryRawUnsafe(text, ...values);
          for (const statement of remainingSetup()) await query(statement);
          if (verifiesCommit) transactionId = (await query('select txid_current()::text as id'))[0]?.['id'];
          await run(tx, query);
        },
        // Oncehook's own connection limit expires before `maxWait`. Unlike `maxWait`, it distinguishes a busy pool from
        // an unresponsive server.
        { maxWait: timeoutMs, timeout: timeoutMs },
      );
      if (verifiesCommit) await verifyCommit(prisma, transactionId);
    },
  };
}

/**
 * Asks the server whether the transaction committed. It bypasses the client's extensions, which could send the query to
 * a replica.
 */
async function verifyCommit(prisma: object, transactionId: unknown): Promise<void> {
  // A client has every method of its transactions.
  const plain = originalOf(prisma) as PrismaTransaction;
  const [row] = await plain.$queryRawUnsafe('select txid_status($1::text::bigint) as status', transactionId);
  requireCommittedStatus(row?.['status']);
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
  // Before Prisma 6.6, the driver adapter is not a factory and hides its pool in a closure, so there is no pool to
  // watch.
  watchPool(memberAt(factory, 'externalPool'));
  intercept(factory, 'connect', async (connect: () => Promise<unknown>) => {
    const adapter = await connect();
    watchPool(memberAt(adapter, 'client'));
    return adapter;
  });
  if (hasRustEngine(prisma)) surfaceCommitErrors(engine);
  const isSingle = hasOneConnection(prisma);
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
