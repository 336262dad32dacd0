/** `oncehook/postgres`: handlers and consumers that apply each event exactly once in a PostgreSQL transaction. */
export { type DrizzleDatabase, type DrizzleTransaction, fromDrizzle } from './extensions/postgres/adapters/drizzle.ts';
export { fromKysely, type KyselyDatabase, type KyselyTransaction } from './extensions/postgres/adapters/kysely.ts';
export { fromPg, type PgClient, type PgPool } from './extensions/postgres/adapters/pg.ts';
export { fromPglite, type PgliteDatabase, type PgliteTransaction } from './extensions/postgres/adapters/pglite.ts';
export {
  fromPostgresJs,
  type PostgresJsDatabase,
  type PostgresJsTransaction,
} from './extensions/postgres/adapters/postgres-js.ts';
export { fromPrisma, type PrismaDatabase, type PrismaTransaction } from './extensions/postgres/adapters/prisma.ts';
export { ambient } from './extensions/postgres/ambient/ambient.ts';
export {
  type Postgres,
  type PostgresOptions,
  postgres,
} from './extensions/postgres/define.ts';
export type { PrepareWork, SqlConsumerWork, SqlPhases, SqlWork } from './extensions/postgres/handler/types.ts';
export { toJsonb } from './extensions/postgres/jsonb.ts';
export { nestInterceptor } from './extensions/postgres/route/nest-interceptor.ts';
export type { RouteOptions } from './extensions/postgres/route/options.ts';
export { afterCommit } from './extensions/postgres/transaction/after-commit.ts';
export type { Database, SqlQuery, SqlRow, TransactionOptions } from './extensions/postgres/transaction/database.ts';
export { outsideTransaction } from './extensions/postgres/transaction/outside-transaction.ts';
export { schemaSql } from './extensions/postgres/transaction/schema.ts';
export type { SqlWarning } from './extensions/postgres/transaction/warnings.ts';
