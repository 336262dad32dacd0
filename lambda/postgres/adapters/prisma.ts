import type { Database, SqlQuery, SqlRow } from '../database.ts';
import { requireClient } from './require-client.ts';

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
  requireClient(prisma, '$transaction', 'fromPrisma takes a Prisma client: fromPrisma(new PrismaClient({ adapter }))');
  return {
    async transaction(run, { setup, timeoutMs }) {
      await prisma.$transaction(
        async (tx) => {
          const query: SqlQuery = async (text, values = []) => await tx.$queryRawUnsafe(text, ...values);
          for (const statement of setup) await query(statement);
          await run(tx, query);
        },
        { maxWait: timeoutMs, timeout: timeoutMs },
      );
    },
  };
}
