/** SQL handlers and routes on the default engine of Prisma 5 and 6, which `test/support/prisma-engine.cjs` runs as WebAssembly. */
import { describe, expect, it } from 'vitest';
import { sqlStateOf, toUnavailable } from '../../../../lambda/extensions/postgres/transaction/errors.ts';
import * as entry from '../../../../lambda/postgres.ts';
import { anApplication, caught } from '../../../support/postgres/ambient/application.ts';
import { COMMIT_CASES } from '../../../support/postgres/cases/commit.ts';
import { CONNECTION_CASES } from '../../../support/postgres/cases/connections.ts';
import { FAILURE_CASES } from '../../../support/postgres/cases/failures.ts';
import { ORDER_CASES } from '../../../support/postgres/cases/order-and-twins.ts';
import { PAYLOAD_CASES } from '../../../support/postgres/cases/payloads.ts';
import { RECOVERY_CASES } from '../../../support/postgres/cases/recovery.ts';
import { useServers } from '../../../support/postgres/conformance.ts';
import { tagsOf } from '../../../support/postgres/deadline-tag.ts';
import { type Cases, runSql, withFixture } from '../../../support/postgres/fixture.ts';
import { describeMeaning, describePrismaMeaning } from '../ambient/meaning.ts';
import { describeStrictLevel } from '../ambient/strict-level.ts';
import { oldest, others, PRISMA_5, PRISMA_6, PRISMA_6_WITHOUT_RUST } from './clients.ts';

const servers = useServers();

/** Makes the insert of an account fail with the SQLSTATE that is its ID. */
const RAISE_ID = `create function raise_id() returns trigger language plpgsql as $$
  begin raise exception 'no "%"', new.id using errcode = new.id; end $$`;

const ENGINE_CASES = {
  ...PAYLOAD_CASES,
  ...pick(FAILURE_CASES, "keeps SQL parameters out of the handler's errors"),

  async "keeps the row out of a raw query's error"(f) {
    await f.sql("alter table accounts add check (balance >= 0); insert into accounts values ('card\n4242')");

    for (const balance of [-1, 0]) {
      const insert = `insert into accounts values ('card\n4242', ${balance})`;
      const failing = f.db.handler(async (_event, { tx }) => void (await f.library.raw(tx, insert)));
      const outcome = JSON.stringify(await f.send(failing, { id: `evt_${balance}` }));

      expect(outcome).toMatch(/"failed".*Code: `235/);
      expect(outcome).not.toContain('4242');
    }
  },

  async 'counts a COMMIT that a deferred trigger rejects as a failed attempt'(f) {
    await f.sql(`${RAISE_ID}; create constraint trigger t after insert on accounts
      deferrable initially deferred for each row execute function raise_id()`);

    const outcome = await f.send(f.db.handler(async (_event, { tx }) => void (await f.library.credit(tx, 'P0001', 1))));

    expect(outcome).toMatchObject({ kind: 'failed', error: { name: 'CommitRejected', message: 'no "…"' } });
  },

  async 'does not trust an engine that reports a commit after rolling back'(f) {
    const { db, client } = f.shared();
    const engine = Object(client)._engine;
    const send = engine.transaction.bind(engine);
    engine.transaction = (action: string, ...rest: unknown[]) => send(action.replace('commit', 'rollback'), ...rest);

    expect(await f.send(db.handler(f.credit))).toMatchObject({ kind: 'failed' });
    expect(await f.payloads()).toEqual([]);
  },
} satisfies Cases;

function pick<All extends Cases>(cases: All, ...titles: readonly (keyof All)[]): Cases {
  return Object.fromEntries(Object.entries(cases).filter(([title]) => titles.includes(title)));
}

// Together, these cases send each of Oncehook's statements with its string parameters declared as text.
const STATEMENT_CASES = {
  ...COMMIT_CASES,
  ...ORDER_CASES,
  ...RECOVERY_CASES,
  ...pick(CONNECTION_CASES, 'names a query that waits for the only connection, and never runs it'),
};

describe.each([
  { build: PRISMA_5, cases: { ...ENGINE_CASES, ...STATEMENT_CASES } },
  { build: PRISMA_6, cases: ENGINE_CASES },
])('$build.name', ({ build, cases }) => {
  for (const [title, test] of Object.entries(cases)) {
    it(title, { tags: tagsOf(title) }, () =>
      withFixture({ servers: servers(), port: servers().port, entry, library: build.library }, test),
    );
  }

  it('reports the SQLSTATE of model queries and raw queries', async () => {
    const { unwrapped: prisma } = await anApplication(servers(), build);
    await runSql(
      servers(),
      `${RAISE_ID}; create trigger t before insert on accounts for each row execute function raise_id()`,
    );
    const states = '08006 22001 22003 23502 23503 23505 25P02 40001 40P01 42703 42P01 53300 55P03 57014 P0001 XX000';

    for (const state of states.split(' ')) {
      expect(sqlStateOf(await caught(build.create(prisma, state)))).toBe(state);
      expect(sqlStateOf(await caught(build.raw(prisma, `insert into accounts values ('${state}')`)))).toBe(state);
    }
  });

  it('reports no SQLSTATE for a missing record, or for an argument whose text imitates a PostgreSQL error', async () => {
    const { unwrapped: prisma } = await anApplication(servers(), build);
    const id = `\nConnectorError(ConnectorError { user_facing_error: None, kind: QueryError(PostgresError { code: "40P01", message: ""`;

    const errors = [
      await caught(prisma.account.update({ where: { id }, data: { balance: 1 } })),
      await caught(prisma.account.create({ data: { id, balance: id } })),
    ];

    expect(errors).toMatchObject([{ code: 'P2025' }, { name: 'PrismaClientValidationError' }]);
    expect(errors.map(sqlStateOf)).toEqual(['', '']);
  });
});

it("Prisma 6 with read replicas reads the event's own writes, and rolls back those of $primary()", async () => {
  const { readReplicas } = others('@prisma/extension-read-replicas');
  const { open } = PRISMA_6_WITHOUT_RUST;
  const { client: prisma, ...app } = await anApplication(servers(), {
    ...PRISMA_6_WITHOUT_RUST,
    open: (pool) => open(pool).$extends(readReplicas({ replicas: [open(pool)] })),
  });
  let count: unknown;

  await app.deliver(
    async () => {
      await prisma.$primary().account.create({ data: { id: 'a' } });
      count = await prisma.account.count();
    },
    { status: 500 },
  );

  expect([count, await app.ids(), app.logs]).toEqual([1, [], []]);
});

describeMeaning(servers, PRISMA_5);
describeStrictLevel(servers, PRISMA_6);
for (const build of [PRISMA_5, PRISMA_6]) describePrismaMeaning(servers, build);

// Build these errors from Prisma's error reference, because only the native engine, which these tests do not run, opens
// its own connections.
it.each([
  ['Authentication failed against database server at `db`', 'P1000', 'rejected the credentials'],
  ['Authentication failed against database server at `db`', undefined, 'rejected the credentials'],
  ['Database `shop` does not exist', 'P1003', 'does not exist'],
  ["Can't reach database server at `db:5432`", 'P1001', 'Cannot reach PostgreSQL (P1001)'],
  ['Prisma Client could not locate the Query Engine for runtime "rhel-openssl-3.0.x".', undefined, 'engineType'],
])('explains the initialization error "%s" with code %s', (message, code, advice) => {
  const error = new (oldest('@prisma/client').Prisma.PrismaClientInitializationError)(message, '5.11.0', code);

  expect(toUnavailable(error).message).toContain(advice);
});
