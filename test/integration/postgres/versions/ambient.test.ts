/**
 * `ambient` uses private members of each library, so it is tested on several versions. The other suites test the newest
 * versions, and this suite tests the remaining ones.
 */
import { describe, expect, it } from 'vitest';
import { anApplication, caught } from '../../../support/postgres/ambient/application.ts';
import type { SharedClient } from '../../../support/postgres/ambient/clients.ts';
import { useServers } from '../../../support/postgres/conformance.ts';
import { runSql } from '../../../support/postgres/fixture.ts';
import { OLDEST_DRIZZLE, OLDEST_KYSELY, OLDEST_PG, oldest, PRISMA_6 } from './clients.ts';
import { drizzleOnPostgresJs, postgresJs } from './postgres-js-clients.ts';

const servers = useServers();
const CLIENTS: readonly SharedClient[] = [
  OLDEST_PG,
  OLDEST_DRIZZLE,
  OLDEST_KYSELY,
  PRISMA_6,
  postgresJs(3),
  postgresJs(4),
  drizzleOnPostgresJs(3, oldest),
  drizzleOnPostgresJs(4),
];

/** Fails the insert of the account `bad`, at once or at `COMMIT`. */
const failWith = (state: string, when: 'immediate' | 'deferred' = 'immediate') =>
  runSql(
    servers(),
    `create function fail() returns trigger language plpgsql as $$ begin raise exception 'no' using errcode = '${state}'; end $$;
     create constraint trigger fail after insert on accounts deferrable initially ${when}
     for each row when (new.id = 'bad') execute function fail()`,
  );

describe.each(CLIENTS)('ambient $name', (library) => {
  const { create, transaction } = library;

  it('rolls back a failed event, and commits its retry once, on one connection', async () => {
    const { client, deliver, ids } = await anApplication(servers(), library, { max: 1 });
    const captured = library.capture(client);
    const body = () =>
      Promise.all([create(client, 'a'), captured('b'), transaction(client, async (tx) => create(tx, 'c'))]);

    await deliver(body, { status: 500 });
    expect(await ids()).toEqual([]);
    expect([await deliver(body), await deliver(body)]).toEqual(['200 applied', '200 already-applied']);
    expect(await ids()).toEqual(['a', 'b', 'c']);
  });

  it('undoes only the query or nested transaction whose error the route catches', async () => {
    const { client, deliver, ids, logs } = await anApplication(servers(), library);

    const summary = await deliver(async () => {
      await create(client, 'a');
      await caught(create(client, 'a'));
      await caught(transaction(client, (tx) => Promise.resolve(create(tx, 'b')).then(() => create(tx, 'a'))));
      await create(client, 'c');
    });

    expect([summary, await ids(), logs]).toEqual(['200 applied', ['a', 'c'], []]);
  });

  it.each(['40P01', '40001', '55P03'])('retries the event when the route catches SQLSTATE %s', async (state) => {
    const { client, deliver, ids } = await anApplication(servers(), library);
    await failWith(state);

    const summary = await deliver(() => create(client, 'a').then(() => caught(create(client, 'bad'))));

    expect([summary, await ids()]).toEqual(['503 busy', []]);
  });

  it('fails the event when a deferred trigger rejects COMMIT', async () => {
    const { client, deliver, records } = await anApplication(servers(), library);
    await failWith('P0001', 'deferred');

    expect(await deliver(() => create(client, 'bad'))).toMatch(/^500 /);
    expect(await records()).toEqual([]);
  });

  it('reports that no statement joined the transaction only if the route sent none', async () => {
    const { client, deliver, header } = await anApplication(servers(), library);

    await deliver(() => {});
    expect(header('oncehook-statements')).toBe('none');
    await deliver(() => create(client, 'a'), { key: 'shop#2' });
    expect(header('oncehook-statements')).toBeNull();
  });

  it('warns when the route queries through the original client instead of the ambient one', async () => {
    const { unwrapped, deliver, logs } = await anApplication(servers(), library);

    await deliver(() => create(unwrapped, 'a'));

    expect(logs).toEqual([expect.stringContaining('ambient()')]);
  });

  it("reports that Oncehook's tables are missing", async () => {
    const { deliver, logs } = await anApplication(servers(), library);
    await runSql(servers(), 'drop schema oncehook cascade');

    expect(await deliver(() => {})).toBe('500 misconfigured missing-table');
    expect(logs.join()).toContain('tables are missing');
  });
});
