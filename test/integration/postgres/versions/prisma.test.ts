/** SQL handlers and routes on Prisma 6 with `engineType = "client"`. */
import { describe, expect, it } from 'vitest';
import { sqlStateOf } from '../../../../lambda/extensions/postgres/transaction/errors.ts';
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
import { others, PRISMA_6 } from './clients.ts';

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

    expect(outcome).toMatchObject({ kind: 'failed', error: { name: 'CommitRejected' } });
  },
} satisfies Cases;

function pick<All extends Cases>(cases: All, ...titles: readonly (keyof All)[]): Cases {
  return Object.fromEntries(Object.entries(cases).filter(([title]) => titles.includes(title)));
}

const STATEMENT_CASES = {
  ...COMMIT_CASES,
  ...ORDER_CASES,
  ...RECOVERY_CASES,
  ...pick(CONNECTION_CASES, 'names a query that waits for the only connection, and never runs it'),
};

describe(PRISMA_6.name, () => {
  const build = PRISMA_6;

  for (const [title, test] of Object.entries({ ...ENGINE_CASES, ...STATEMENT_CASES })) {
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
  const { open } = PRISMA_6;
  const { client: prisma, ...app } = await anApplication(servers(), {
    ...PRISMA_6,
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

describeMeaning(servers, PRISMA_6);
describeStrictLevel(servers, PRISMA_6);
describePrismaMeaning(servers, PRISMA_6);
