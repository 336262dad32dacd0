import { drizzle as drizzleMysql } from 'drizzle-orm/mysql-proxy';
import { drizzle as drizzleSqlite } from 'drizzle-orm/sqlite-proxy';
import { Kysely, MysqlDialect } from 'kysely';
import { Client, Pool } from 'pg';
import { describe, expect, it, onTestFinished } from 'vitest';
import { respondToError } from '../../../../lambda/extensions/postgres/route/responses.ts';
import { toUnavailable } from '../../../../lambda/extensions/postgres/transaction/errors.ts';
import { ambient, fromDrizzle, fromKysely, fromPg, fromPostgresJs, fromPrisma } from '../../../../lambda/postgres.ts';
import { summaryOf } from '../../../support/postgres/ambient/forwarded.ts';
import { others, PRISMA_6 } from './clients.ts';

/** The errors for unsupported clients. No client in this file connects. */
const URL = 'postgres://app:hunter2@127.0.0.1:9/shop?sslmode=disable';
const noRows = async () => ({ rows: [] });
const neon = others('@neondatabase/serverless');

/** A real client that reports another version or provider. */
const aPrismaClient = (members: object) =>
  Object.assign(Object(PRISMA_6.library.share({ connectionString: URL, max: 1 }).client), members);

/** The default client of Prisma 6. Its engine is not on npm, so loading it fails. */
function aNativePrismaClient() {
  const client = new (others('@prisma/client').PrismaClient)({ datasourceUrl: URL });
  client.$connect().catch(() => undefined);
  return client;
}

/** What the application's log shows when `run` fails while the database is being opened. */
function loggedFor(run: () => unknown): string {
  try {
    run();
  } catch (error) {
    return toUnavailable(error).message;
  }
  return expect.unreachable('the client was accepted');
}

describe('an unsupported client', () => {
  it.each([
    [/Neon's HTTP driver\. Use the Pool/, () => neon.neon(URL)],
    [/mysql2: .* Use forward without db\.route/, () => others('mysql2').createPool({ host: '127.0.0.1' })],
    [/mysql2: .* Use forward without db\.route/, () => others('mysql2/promise').createPool({ host: '127.0.0.1' })],
    [/a single pg Client\. Use a pg Pool/, () => new Client(URL)],
    [/Knex directly\. .* ambient pg Pool.*database-clients\.md#knex/, () => others('knex')({ client: 'pg' })],
    [/Sequelize directly\. .* ambient pg Pool.*#sequelize/, () => new (others('sequelize').Sequelize)(URL)],
    [/Knex with the mysql dialect: .* Use forward/, () => others('knex')({ client: 'mysql2' })],
    [/takes a pg Pool.*received MikroORM/, () => new (class MikroORM {})()],
  ])('is refused by ambient and fromPg with the message %s', (expected, create) => {
    for (const wrap of [(client: never) => ambient(client), fromPg<never>]) {
      const logged = loggedFor(() => wrap(create() as never));

      expect(logged).toMatch(expected);
      expect(logged).not.toMatch(/hunter2|Cannot reach/);
    }
  });

  it.each([
    [/Drizzle with the mysql dialect: .* Use forward/, () => fromDrizzle(Object(drizzleMysql(noRows)))],
    [/Drizzle with the mysql dialect: .* Use forward/, () => ambient(drizzleMysql(noRows))],
    [/Drizzle with the sqlite dialect: .* Use forward/, () => fromDrizzle(Object(drizzleSqlite(noRows)))],
    [/Kysely with the mysql dialect/, () => fromKysely(new Kysely({ dialect: new MysqlDialect({ pool: Object() }) }))],
    [/Prisma with the sqlite provider/, () => fromPrisma(aPrismaClient({ _activeProvider: 'sqlite' }))],
    [/native engine\. Use the driver adapter @prisma\/adapter-pg/, () => fromPrisma(aNativePrismaClient())],
    [/Prisma 9\.0\.0\. Use a version/, () => ambient(aPrismaClient({ _clientVersion: '9.0.0', _executeRequest: 0 }))],
    [/takes a pg Pool.* use fromPostgresJs/, () => fromPg(others('postgres').default(URL))],
    [/fromPostgresJs takes the sql function.*received BoundPool/, () => fromPostgresJs(Object(new Pool()))],
    [/TypeError .* lists the client's version/, () => Object({}).transaction()],
  ])('is refused with the message %s', (expected, run) => {
    expect(loggedFor(run)).toMatch(expected);
  });
});

it("a route reports that Neon's HTTP driver has no transactions", async () => {
  const error = await Promise.resolve(neon.neon(URL)).then(fromPg).catch(toUnavailable);

  expect(summaryOf(respondToError({ warn() {}, error() {} }, error))).toBe('500 misconfigured no-transactions');
});

it('an ambient Neon pool still sends its queries over HTTP outside a transaction', async () => {
  const { neonConfig } = neon;
  const fetchFunction = async () => Response.json({ fields: [{ name: 'via', dataTypeID: 25 }], rows: [['http']] });
  const webSocketConstructor = () => expect.unreachable('a WebSocket was opened');
  Object.assign(neonConfig, { poolQueryViaFetch: true, fetchFunction, webSocketConstructor });
  onTestFinished(() => void Object.assign(neonConfig, { poolQueryViaFetch: false }));
  const pool = ambient(new neon.Pool({ connectionString: URL }));

  fromPg(pool);

  expect((await pool.query('select 1')).rows).toEqual([{ via: 'http' }]);
});

it.each([
  ['connect ENETUNREACH 2600:1f18:2e13::1:5432', 'ENETUNREACH', /IPv6.*pooler/],
  ['getaddrinfo ENOTFOUND db.abcdefgh.supabase.co', 'ENOTFOUND', /IPv6.*pooler/],
  ['connect ENETUNREACH 10.0.0.1:5432', 'ENETUNREACH', /^Cannot reach/],
  ['self-signed certificate in certificate chain', 'SELF_SIGNED_CERT_IN_CHAIN', /ssl\.ca .* remove sslmode/],
])('adds advice to the connection error "%s"', (message, code, advice) => {
  expect(toUnavailable(Object.assign(new Error(message), { code })).message).toMatch(advice);
});
