/** The library versions that the repository does not install itself. `npm run test:suite postgres` installs them. */
import { createRequire } from 'node:module';
import { join } from 'node:path';
import type { Pool, PoolConfig } from 'pg';
import { KYSELY, PG, type SharedClient } from '../../../support/postgres/ambient/clients.ts';
import type { Library } from '../../../support/postgres/libraries.ts';

/** Loads the oldest version of a library that the manual supports. It is untyped, because it may not be installed. */
export const oldest = createRequire(join(import.meta.dirname, 'oldest/package.json'));

/** Loads Prisma 6, or a driver that the other suites do not use. */
export const others = createRequire(join(import.meta.dirname, 'others/package.json'));

type Untyped = ReturnType<typeof oldest>;

/** One build of Prisma, for both the conformance cases and the ambient rules. */
export type PrismaBuild = SharedClient<Untyped> & { readonly library: Library<Untyped> };

function prismaBuild(name: string, connect: (config: PoolConfig) => Untyped): PrismaBuild {
  const raw = (on: Untyped, statement: string) => on.$executeRawUnsafe(statement);
  const share: Library['share'] = (config) => {
    const client = connect(config);
    return { client, adapt: ({ fromPrisma }) => fromPrisma(client) };
  };
  return {
    name,
    open: (pool) => connect(pool.options),
    adapt: ({ fromPrisma }, prisma) => fromPrisma(prisma),
    create: (on, id) => on.account.create({ data: { id } }),
    raw,
    transaction: (prisma, run, isolation) => prisma.$transaction(run, isolation && { isolationLevel: 'Serializable' }),
    capture({ account }) {
      return (id) => account.create({ data: { id } });
    },
    library: {
      name,
      open: (entry, config) => share(config).adapt(entry),
      share,
      credit: (tx, id, balance) =>
        tx.account.upsert({ where: { id }, create: { id, balance }, update: { balance: { increment: balance } } }),
      savePayload: (tx, body) => tx.payload.create({ data: { body } }),
      raw,
    },
  };
}

const transactionOptions = { maxWait: 60_000, timeout: 60_000 };

export const PRISMA_6 = prismaBuild('Prisma 6.19 with engineType = "client"', ({ connectionString, max }) => {
  const adapter = new (others('@prisma/adapter-pg').PrismaPg)({ connectionString, max, idleTimeoutMillis: 1000 });
  return new (others('./node_modules/.prisma/without-rust').PrismaClient)({ adapter, transactionOptions });
});

const OldestPool: typeof Pool = oldest('pg').Pool;

export const OLDEST_PG: SharedClient<Pool, Pick<Pool, 'query'>> = { ...PG, name: 'pg 8.11', Pool: OldestPool };

const { pgTable, text } = oldest('drizzle-orm/pg-core');
const accounts = pgTable('accounts', { id: text('id').primaryKey() });

export const OLDEST_DRIZZLE: SharedClient<Untyped> = {
  name: 'Drizzle 0.34',
  Pool: OldestPool,
  open: (pool) => oldest('drizzle-orm/node-postgres').drizzle(pool, { schema: { accounts } }),
  adapt: ({ fromDrizzle }, db) => fromDrizzle(db),
  create: (on, id) => on.insert(accounts).values({ id }),
  raw: (on, statement) => on.execute(oldest('drizzle-orm').sql.raw(statement)),
  transaction: (db, run, isolationLevel) => db.transaction(run, isolationLevel && { isolationLevel }),
  capture(db) {
    const id = oldest('drizzle-orm').sql.placeholder('id');
    const prepared = db.insert(accounts).values({ id }).prepare('create');
    return (id) => prepared.execute({ id });
  },
};

const kysely = oldest('kysely');

export const OLDEST_KYSELY: SharedClient<Untyped> = {
  ...KYSELY,
  name: 'Kysely 0.27',
  Pool: OldestPool,
  open: (pool) => new kysely.Kysely({ dialect: new kysely.PostgresDialect({ pool }) }),
  raw: (on, statement) => kysely.sql.raw(statement).execute(on),
};
