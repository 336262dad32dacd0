/** `oncehook/postgres`: handlers and consumers that apply each event exactly once in a PostgreSQL transaction. */
export { type DrizzleDatabase, type DrizzleTransaction, fromDrizzle } from './postgres/adapters/drizzle.ts';
export { fromKysely, type KyselyDatabase, type KyselyTransaction } from './postgres/adapters/kysely.ts';
export { fromPg, type PgClient, type PgPool } from './postgres/adapters/pg.ts';
export { fromPglite, type PgliteDatabase, type PgliteTransaction } from './postgres/adapters/pglite.ts';
export {
  fromPostgresJs,
  type PostgresJsDatabase,
  type PostgresJsTransaction,
} from './postgres/adapters/postgres-js.ts';
export { fromPrisma, type PrismaDatabase, type PrismaTransaction } from './postgres/adapters/prisma.ts';
export { ambient } from './postgres/ambient/ambient.ts';
export { type Postgres, type PostgresOptions, type PostgresWithRoutes, postgres } from './postgres/define.ts';
export type { PrepareWork, SqlConsumerWork, SqlPhases, SqlWork } from './postgres/handler/types.ts';
export { toJsonb } from './postgres/jsonb.ts';
export { nestInterceptor } from './postgres/route/nest-interceptor.ts';
export type { RouteOptions } from './postgres/route/options.ts';
export type { PostgresWithTopics } from './postgres/topic-consumer.ts';
export { afterCommit } from './postgres/transaction/after-commit.ts';
export type { Database, SqlQuery, SqlRow, TransactionOptions } from './postgres/transaction/database.ts';
export { outsideTransaction } from './postgres/transaction/outside-transaction.ts';
export { schemaSql } from './postgres/transaction/schema.ts';
export type { SqlWarning } from './postgres/transaction/warnings.ts';
