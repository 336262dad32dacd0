/**
 * postgres.js 3 and 4. By default, this runs the conformance cases that wait for no timeout. With `ALL_CLIENTS=1`, it
 * runs every suite of the other adapters, with and without Drizzle, which takes several minutes.
 */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { describe, expect, it, onTestFinished } from 'vitest';
import * as entry from '../../../../lambda/postgres.ts';
import { createMemoryStage } from '../../../support/dynamodb-stage.ts';
import { anEvent } from '../../../support/events.ts';
import { anApplication, caught } from '../../../support/postgres/ambient/application.ts';
import { ATOMICITY_CASES } from '../../../support/postgres/cases/atomicity.ts';
import { CONNECTION_CASES } from '../../../support/postgres/cases/connections.ts';
import { ORDER_CASES } from '../../../support/postgres/cases/order-and-twins.ts';
import { CASES, useServers } from '../../../support/postgres/conformance.ts';
import { type Body, type Cases, resetDatabase, runSql, withFixture } from '../../../support/postgres/fixture.ts';
import { urlOf } from '../../../support/postgres/servers.ts';
import { createProtocol } from '../../../support/protocol.ts';
import { previousPostgres } from '../../../support/releases/previous-release.ts';
import { describeMeaning } from '../ambient/meaning.ts';
import { describeAmbient } from '../ambient/rules.ts';
import { drizzleOnPostgresJs, openPostgresJs, type PostgresJsBuild, postgresJs } from './postgres-js-clients.ts';

const servers = useServers();
const RUNS_ALL = process.env['ALL_CLIENTS'] === '1';
const VERSIONS = [3, 4] as const;

const QUICK =
  /connection (is|that was) lost|drops at BEGIN|become read-only|COMMIT|on the pool after|toJsonb|right password|an empty run/;
const JSON_SECRET = 'rejects a JSON secret as the connection string without connecting';

const runCase = ({ library }: PostgresJsBuild, test: Cases[string], port = servers().port) =>
  withFixture({ servers: servers(), port, entry, library }, test);

const BUILDS = [...VERSIONS.map(postgresJs), ...(RUNS_ALL ? VERSIONS.map((each) => drizzleOnPostgresJs(each)) : [])];

describe.each(BUILDS)('$name', (build) => {
  const cases = Object.entries(CASES)
    .filter(([title]) => RUNS_ALL || title in ATOMICITY_CASES || QUICK.test(title))
    // Version 3 rejects such a string itself, before there is a client to adapt.
    .filter(([title]) => title !== JSON_SECRET || build.name.endsWith('4'));
  it.each(cases)('%s', (_title, test) => runCase(build, test));
  if (!RUNS_ALL) return;
  it.each(cases.filter(([title]) => !(title in CONNECTION_CASES)))('%s, through PgBouncer', (_title, test) =>
    runCase(build, test, servers().poolerPort),
  );
  describeAmbient(servers, build);
  describeMeaning(servers, build);
});

it('keeps the password of a JSON secret out of the host names of postgres.js 4', () =>
  runCase(postgresJs(4), CONNECTION_CASES[JSON_SECRET]));

it("does not close the connection of the application's slow query, behind which postgres.js 3 has queued BEGIN", async () => {
  const { client: sql, pool, deliver } = await anApplication(servers(), postgresJs(3), { max: 1 });
  const blocker = await pool.connect();
  onTestFinished(() => blocker.release(true));
  await blocker.query('select pg_advisory_lock(1)');
  await sql`select`;
  const slow = caught(sql`select pg_advisory_xact_lock(1)`);
  await expect.poll(async () => (await blocker.query('select from pg_locks where not granted')).rowCount).toBe(1);

  expect(await deliver(() => {})).toBe('503 database-unavailable');
  await blocker.query('select pg_advisory_unlock(1)');

  expect(await slow).toBeUndefined();
  expect(await sql.begin(async () => 'the connection is free')).toBe('the connection is free');
});

describe.each(VERSIONS)('a SQL handler on postgres.js %i', (version) => {
  it('finds its twin when the pool renames columns to camel case', async () => {
    const build = postgresJs(version);
    const transform = { column: { from: (name: string) => name.replace(/_(.)/g, (_, next) => next.toUpperCase()) } };
    const open: typeof build.library.open = (_entry, config) =>
      entry.fromPostgresJs(openPostgresJs(version, config, { transform, prepare: true }));
    const twinCases = Object.entries(ORDER_CASES).filter(([title]) => /alsoOnce after/.test(title));

    expect(twinCases).not.toEqual([]);
    for (const [, test] of twinCases) await runCase({ ...build, library: { ...build.library, open } }, test);
  });

  it('leaves the methods of a pool as they were if a tracer has put a proxy around it', async () => {
    await resetDatabase(servers());
    const pool = openPostgresJs(version, { connectionString: urlOf(servers().port), max: 1 });
    const { unsafe } = pool;
    const traced = new Proxy(pool, {
      get: (target, name) => (name === 'unsafe' ? target.unsafe.bind(target) : target[name]),
    });
    const handle = entry.postgres(() => entry.fromPostgresJs(traced)).handler(async () => {});

    const outcome = await createProtocol(await createMemoryStage()).process(anEvent(), handle);

    expect([outcome.kind, pool.unsafe === unsafe]).toEqual(['processed', true]);
  });

  it('gives the same results through Drizzle as the previous release', async () => {
    const { library } = drizzleOnPostgresJs(version);
    const nested = (tx: unknown, run: (inner: { rollback(): never }) => unknown) => Object(tx).transaction(run);
    const programs = [
      (tx: unknown) => library.credit(tx, 'plain', 1),
      (tx: unknown) => nested(tx, (inner) => nested(inner, (deep) => library.credit(deep, 'deep', 1))),
      (tx: unknown) => caught(nested(tx, (inner) => library.credit(inner, 'undone', 1).then(() => inner.rollback()))),
      (tx: unknown) =>
        caught(nested(tx, (inner) => caught(library.raw(inner, "insert into accounts values ('plain')")))),
      (tx: unknown) => library.credit(tx, 'failed', 1).then(() => library.raw(tx, 'table missing')),
    ];
    const results: unknown[][] = [];

    for (const release of [previousPostgres, entry]) {
      await withFixture({ servers: servers(), port: servers().port, entry: release, library }, async (f) => {
        const outcomes: unknown[] = [];
        for (const [n, program] of programs.entries()) {
          const handle = f.db.handler(async (_event, { tx }) => void (await program(tx)));
          const { kind, warnings } = Object(await f.send(handle, { id: `evt_${n}` }));
          outcomes.push([kind, warnings]);
        }
        results.push([outcomes, await f.sql('select id from accounts order by id')]);
      });
    }

    expect(results[1]).toEqual(results[0]);
    expect(results[1]?.[1]).toEqual([{ id: 'deep' }, { id: 'plain' }]);
  });

  it("undoes only a failed nested transaction of Drizzle, and drops that transaction's afterCommit function", () =>
    runCase(drizzleOnPostgresJs(version), async (f) => {
      const ran: string[] = [];
      const nested = (tx: unknown, id: string, statement: string) =>
        Object(tx).transaction(async (inner: unknown) => {
          await f.library.credit(inner, id, 1);
          await entry.afterCommit(() => ran.push(id));
          await f.library.raw(inner, statement);
        });
      const handle = f.db.handler<Body>(async (_event, { tx }) => {
        await caught(nested(tx, 'undone', "insert into accounts values ('undone')"));
        await nested(tx, 'kept', 'select 1');
      });

      expect(await f.send(handle)).toEqual({ kind: 'processed', attempt: 1 });
      expect([await f.sql('select id from accounts'), ran]).toEqual([[{ id: 'kept' }], ['kept']]);
    }));
});

describe.each(VERSIONS)('an ambient postgres.js %i pool', (version) => {
  const build = postgresJs(version);
  type Sql = ReturnType<typeof build.open>;
  const insert = (sql: Sql, id: string) => sql`insert into accounts (id) values (${id})`;

  /** Runs `program` on the library itself, in an event that rolls back and in one that commits, and compares them. */
  async function expectSameAsLibrary(program: (sql: Sql) => Promise<unknown>, ids: readonly string[]): Promise<void> {
    const app = await anApplication(servers(), build);
    const expected = JSON.stringify(await program(app.unwrapped));
    expect(await app.ids()).toEqual(ids);
    await runSql(servers(), 'truncate accounts');
    const results: string[] = [];
    const body = async () => results.push(JSON.stringify(await program(app.client)));

    await app.deliver(body, { status: 500 });
    expect(await app.ids()).toEqual([]);
    expect(await app.deliver(body)).toBe('200 applied');
    expect([await app.ids(), app.logs]).toEqual([ids, []]);
    await runSql(servers(), 'truncate accounts');
    await body();

    expect(results).toEqual([expected, expected, expected]);
  }

  it('runs fragments, helpers, files, COPY and each form of result as the library does', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'oncehook-sql-'));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    writeFileSync(join(folder, 'insert.sql'), 'insert into accounts (id) values ($1) returning id');

    await expectSameAsLibrary(
      async (sql) => {
        const ordered = () =>
          sql`select id from ${sql('accounts')} ${sql`where id in ${sql(['a', 'b', 'c'])}`} order by 1`;
        const seen: unknown[] = [(await sql`insert into accounts ${sql([{ id: 'a' }, { id: 'b' }])}`).count];
        seen.push(await sql.file(join(folder, 'insert.sql'), ['c']), await ordered().values());
        await ordered().forEach((row: unknown) => void seen.push(row));
        await ordered().cursor(2, (rows: unknown[]) => seen.push([...rows]) && sql.CLOSE);
        for await (const [{ id }] of ordered().cursor()) await insert(sql, id + id);
        await pipeline(Readable.from(['d\n']), await sql`copy accounts (id) from stdin`.writable());
        return [seen, await sql`select ${sql.json({ n: 1 })}::jsonb as json`];
      },
      ['a', 'aa', 'b', 'bb', 'c', 'cc', 'd'],
    );
  });

  it('ends transactions, savepoints and reserved connections as the library does', () =>
    expectSameAsLibrary(
      async (sql) => {
        const codeOf = async (run: PromiseLike<unknown>) => Object(await caught(run)).code;
        const results = [
          await sql.begin((tx: Sql) => [insert(tx, 'a'), tx`select id from accounts`]),
          await codeOf(sql.begin((tx: Sql) => insert(tx, 'undone').then(() => caught(insert(tx, 'a'))))),
          await sql.begin(async (tx: Sql) => [
            await codeOf(tx.savepoint('named', (inner: Sql) => insert(inner, 'a'))),
            await tx.savepoint((inner: Sql) => insert(inner, 'b')),
          ]),
        ];
        const reserved = await sql.reserve();
        for (const end of ['commit', 'rollback']) {
          await reserved`begin`;
          await insert(reserved, end);
          results.push((await reserved.unsafe(end)).command);
        }
        reserved.release();
        return results;
      },
      ['a', 'b', 'commit'],
    ));

  if (version === 4) {
    it('runs batch, join, rollback and a nested begin as the library does', () =>
      expectSameAsLibrary(
        async (sql) => [
          await sql.batch([insert(sql, 'a'), sql`select ${sql`,`.join([sql`id`, sql`balance`])} from accounts`]),
          Object(await caught(sql.batch([insert(sql, 'undone'), insert(sql, 'a')]))).code,
          await sql.begin((tx: Sql) =>
            insert(tx, 'undone')
              .then(tx.rollback)
              .then(() => 'rolled back'),
          ),
          await sql.begin((tx: Sql) => tx.begin((inner: Sql) => insert(inner, 'b'))),
        ],
        ['a', 'b'],
      ));
  }

  it('leaks no connection when a reserved one is used after its release and after the event', async () => {
    const { client: sql, deliver, ids } = await anApplication(servers(), build, { max: 1 });
    let reserved: Sql;
    await deliver(async () => {
      reserved = await sql.reserve();
      reserved.release();
    });

    await insert(reserved, 'late');

    expect([await deliver(() => insert(sql, 'next'), { key: 'shop#2' }), await ids()]).toEqual([
      '200 applied',
      ['late', 'next'],
    ]);
  });

  it('refuses a COMMIT that is hidden in a fragment', async () => {
    const { client: sql, deliver, ids } = await anApplication(servers(), build);

    const summary = await deliver(() => insert(sql, 'a').then(() => caught(sql`${sql`commit`}`)));

    expect([summary, await ids()]).toEqual(['500 misconfigured transaction-control', []]);
  });

  it('fails a nested transaction of Drizzle whose callback catches a SQL error, as the library does', async () => {
    const { create, transaction } = drizzleOnPostgresJs(version);
    const { client, unwrapped, deliver } = await anApplication(servers(), drizzleOnPostgresJs(version));
    const run = (db: Sql) => caught(transaction(db, async (tx) => create(tx, 'a').then(() => caught(create(tx, 'a')))));
    const errors = [await run(unwrapped)];

    await deliver(async () => errors.push(await run(client)));

    expect(errors).toMatchObject([{ code: '23505' }, { code: '23505' }]);
  });

  it('has all its connections after the server has closed each during an event', async () => {
    const open = () => openPostgresJs(version, { connectionString: urlOf(servers().port), max: 2 }, { prepare: true });
    const { client: sql, deliver, ids } = await anApplication(servers(), { ...build, open });
    const kill = () => sql`select pg_terminate_backend(pg_backend_pid())`;

    for (const key of 'abcd') expect(await deliver(kill, { key })).toBe('503 database-unavailable');
    const both = Promise.withResolvers<void>();
    let running = 0;
    const meet = (key: string) => insert(sql, key).then(() => (++running === 2 ? both.resolve() : both.promise));
    await Promise.all([...'ab'].map((key) => deliver(() => meet(key), { key })));

    expect(await ids()).toEqual(['a', 'b']);
  });
});
