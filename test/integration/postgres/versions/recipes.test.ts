/** Runs the manual's recipes for ambient clients. Those for Knex and Sequelize give each library an ambient pool. */
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { drizzle } from 'drizzle-orm/node-postgres';
import { Kysely, PostgresDialect, sql } from 'kysely';
import pg, { Pool } from 'pg';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import {
  ambient,
  fromDrizzle,
  fromKysely,
  fromPg,
  fromPrisma,
  type Postgres,
  postgres,
} from '../../../../lambda/postgres.ts';
import { runSample } from '../../../support/docs/run-sample.ts';
import { caught } from '../../../support/postgres/ambient/application.ts';
import { aForwardedRequest, SECRET, summaryOf } from '../../../support/postgres/ambient/forwarded.ts';
import { useServers } from '../../../support/postgres/conformance.ts';
import { resetDatabase, runSql } from '../../../support/postgres/fixture.ts';
import { recipesFor } from '../../../support/postgres/guide.ts';
import { urlOf } from '../../../support/postgres/servers.ts';
import { oldest, others } from './clients.ts';

const servers = useServers();
type Untyped = ReturnType<typeof others>;

/** Runs a recipe, and returns its library's client and a function that forwards an event to a route. */
async function follow(recipe: string, client: string, given: object) {
  const names = { ambient, fromPg, postgres, Pool, connectionString: urlOf(servers().port), ...given };
  const { run } = runSample(`export async function run() { ${recipe}; return [db, pool, ${client}] }`, names);
  const [db, pool, library]: [Postgres<unknown>, Pool, Untyped] = await run();
  // `pool.end()` waits for every connection, so a recipe that leaks one fails here.
  onTestFinished(() => pool.end());
  async function deliver(body: () => Promise<unknown>, status = 200): Promise<string> {
    const handler = () => body().then(() => new Response(null, { status }));
    const response = await db.route(handler, { secret: SECRET })(aForwardedRequest());
    return `${summaryOf(response)} ${response.headers.get('oncehook-warnings') ?? ''}`.trim();
  }
  return { library, deliver };
}

/** `body` must add 10 to the account `a`, and create the account `b`. */
async function expectOnce(deliver: Awaited<ReturnType<typeof follow>>['deliver'], body: () => Promise<unknown>) {
  const accounts = () => runSql(servers(), 'select id, balance from accounts order by id');
  await runSql(servers(), "insert into accounts values ('a')");

  expect([await deliver(body, 500), await accounts()]).toEqual(['500 rolled-back', [{ id: 'a', balance: 0 }]]);
  expect([await deliver(body), await deliver(body)]).toEqual(['200 applied', '200 already-applied']);
  expect(await accounts()).toEqual([
    { id: 'a', balance: 10 },
    { id: 'b', balance: 0 },
  ]);
}

/** Prisma 7, and the copy of `pg` that its adapter recognizes. */
function prisma7(): object {
  const load = createRequire(join(import.meta.dirname, '../prisma/package.json'));
  return { ...load('@prisma/adapter-pg'), ...load('./generated/client.ts'), Pool: load('pg').Pool, fromPrisma };
}

it.each<[string, string, () => object, (client: Untyped, text: string) => Promise<unknown>]>([
  ['pg', 'pool', () => ({}), (pool, text) => pool.query(text)],
  ['Drizzle', 'orm', () => ({ drizzle, schema: {}, fromDrizzle }), (orm, text) => orm.execute(text)],
  [
    'Kysely',
    'kysely',
    () => ({ Kysely, PostgresDialect, fromKysely }),
    (kysely, text) => sql.raw(text).execute(kysely),
  ],
  ['Prisma 7', 'prisma', prisma7, (prisma, text) => prisma.$executeRawUnsafe(text)],
])('the recipe for %s applies an event once', async (heading, client, given, run) => {
  await resetDatabase(servers());
  const { library, deliver } = await follow(recipesFor(heading).join(''), client, given());

  await expectOnce(deliver, async () => {
    await run(library, 'update accounts set balance = balance + 10');
    await run(library, "insert into accounts (id) values ('b')");
  });
});

it.each([
  ['3.3', others, false],
  ['3.1', oldest, true],
])('the recipe for Knex %s applies an event once, with its nested transactions', async (_version, load, isOld) => {
  await resetDatabase(servers());
  const [recipe = '', replacement = ''] = recipesFor('Knex');
  const code = isOld ? recipe.split('\n').with(1, replacement).join('\n') : recipe;
  const { library: knex, deliver } = await follow(code, 'knex', { Knex: load('knex') });

  await expectOnce(deliver, async () => {
    await knex('accounts').increment('balance', 10);
    await caught(knex('accounts').insert({ id: 'a' }));
    await knex.transaction(async (trx: Untyped) => {
      await caught(trx.transaction((inner: Untyped) => inner('accounts').insert([{ id: 'undone' }, { id: 'a' }])));
      await trx('accounts').insert({ id: 'b' });
    });
  });
});

describe('the recipe for Sequelize', () => {
  const { Sequelize, DataTypes } = others('sequelize');
  function aSequelize(): Untyped {
    const sequelize = new Sequelize(urlOf(servers().port), { logging: false });
    onTestFinished(() => sequelize.close());
    return sequelize;
  }
  async function start() {
    // The recipe leaves Sequelize's logging of every statement on.
    const log = vi.spyOn(console, 'log').mockReturnValue();
    onTestFinished(() => log.mockRestore());
    const followed = await follow(recipesFor('Sequelize').slice(0, 2).join(''), 'sequelize', { Sequelize, pg });
    onTestFinished(() => followed.library.close());
    return followed;
  }

  it('applies an event once, with its managed transactions and findOrCreate', async () => {
    await resetDatabase(servers());
    const { library: sequelize, deliver } = await start();
    const Account = sequelize.define(
      'account',
      {
        id: { type: DataTypes.TEXT, primaryKey: true },
        balance: DataTypes.INTEGER,
      },
      { timestamps: false },
    );

    await expectOnce(deliver, async () => {
      await Account.increment('balance', { by: 10, where: { id: 'a' } });
      expect(await caught(Account.create({ id: 'a' }))).toMatchObject({ name: 'SequelizeUniqueConstraintError' });
      await caught(
        sequelize.transaction(async (transaction: unknown) => {
          for (const id of ['undone', 'a']) await Account.create({ id }, { transaction });
        }),
      );
      await Account.findOrCreate({ where: { id: 'b' } });
    });
  });

  it("returns the same values as Sequelize's own connections", async () => {
    await resetDatabase(servers());
    await runSql(servers(), "create type plan as enum ('free', 'pro')");
    const select = (sequelize: Untyped) =>
      sequelize.query(
        `select array['pro']::plan[] as plans, int4range(1, 5) as seats, date '2026-01-02' as day, 1.50 as price,
                date_trunc('day', timestamptz '2026-01-02 03:04Z') as start, 9007199254740993 as id`,
        { plain: true },
      );
    const expected = await select(aSequelize());
    const { library: sequelize, deliver } = await start();
    const rows = [await select(sequelize)];

    await deliver(async () => rows.push(await select(sequelize)));

    expect(expected).toMatchObject({ plans: ['pro'], day: '2026-01-02', seats: [{ value: 1 }, { value: 5 }] });
    expect(rows).toEqual([expected, expected]);
  });
});
