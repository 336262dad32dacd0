import { Query } from 'pg';
import { describe, expect, it } from 'vitest';
import { intercept } from '../../../../lambda/extensions/postgres/adapters/intercept.ts';
import { afterCommit, ambient, outsideTransaction, postgres } from '../../../../lambda/postgres.ts';
import { anApplication, caught } from '../../../support/postgres/ambient/application.ts';
import { DRIZZLE, KYSELY, PG } from '../../../support/postgres/ambient/clients.ts';
import { useServers } from '../../../support/postgres/conformance.ts';
import { createGate, runSql } from '../../../support/postgres/fixture.ts';
import { describeMeaning } from './meaning.ts';
import { loadAgain } from './rules.ts';

const servers = useServers();
for (const library of [PG, DRIZZLE, KYSELY]) describeMeaning(servers, library);

it('twenty concurrent credits under a session advisory lock lose no update', async () => {
  const app = await anApplication(servers(), PG);
  await PG.create(app.client, 'a');
  const credit = async (): Promise<void> => {
    const client = await app.client.connect();
    await client.query('select pg_advisory_lock(1)');
    const { rows } = await client.query('select balance from accounts');
    await client.query('update accounts set balance = $1', [rows[0].balance + 10]);
    await client.query('select pg_advisory_unlock(1)');
    client.release();
  };

  await Promise.all(
    [0, 1, 2, 3].map(async (worker) => {
      for (let n = 0; n < 5; n += 1) await app.deliver(credit, { key: `${worker}#${n}` });
    }),
  );

  expect(await runSql(servers(), 'select balance from accounts')).toEqual([{ balance: 200 }]);
});

it('a route with ten queries takes 24 round trips', async () => {
  const app = await anApplication(servers(), PG);
  let roundTrips = 0;
  app.pool.on('connect', (client) =>
    intercept(client, 'query', (send) => {
      roundTrips += 1;
      return send();
    }),
  );

  await app.deliver(() => Promise.all([...'abcdefghij'].map((id) => PG.create(app.client, id))));

  expect([roundTrips, (await app.ids()).length]).toEqual([24, 10]);
});

it('a route is rolled back even if it catches the error for an unsupported cursor', async () => {
  const app = await anApplication(servers(), PG);
  const read = async () => app.client.query(new Query('select'));

  expect(await app.deliver(() => caught(read()))).toBe('500 rolled-back');
});

describe("a route's warning header", () => {
  it('reports early-response for a 202, and again for a duplicate request', async () => {
    const app = await anApplication(servers(), PG);

    expect([await app.deliver(() => {}, { status: 202 }), app.warnings()]).toEqual(['202 applied', ['early-response']]);
    expect([await app.deliver(() => {}), app.warnings()]).toEqual(['200 already-applied', ['early-response']]);
    expect(app.logs).toEqual([expect.stringContaining('early-response')]);
  });

  it("is stored with the event's record without preventing that record from being pruned", async () => {
    const app = await anApplication(servers(), PG);
    await app.deliver(() => {}, { status: 202 });
    await app.pool.query("update oncehook.oncehook_events set expires_at = now() - interval '1 day'");

    await app.deliver(() => {}, { key: 'shop#next' });

    expect(await app.records()).toEqual(['shop#next']);
  });

  it('reports a query on the shared client that had to run inside a nested transaction', async () => {
    const app = await anApplication(servers(), PG);

    await app.deliver(() => PG.transaction(app.client, async () => PG.create(app.client, 'a')));

    expect(app.warnings()).toEqual(['changed-semantics']);
  });

  it('reports a query that runs after the commit, whose failure is logged', async () => {
    const app = await anApplication(servers(), PG);
    let late: unknown;

    await app.deliver(() => {
      late = caught(app.client.query('select pg_sleep(0.1)').then(() => app.client.query('table missing')));
    });
    await late;

    expect([app.warnings(), app.logs.at(-1)]).toEqual([['outside-query'], expect.stringContaining('SQLSTATE 42P01')]);
  });

  it('reports nothing for a Drizzle database on the ambient pool', async () => {
    const app = await anApplication(servers(), PG);

    await app.deliver(() => DRIZZLE.create(ambient(DRIZZLE.open(app.client)), 'a'), { status: 500 });

    expect([await app.ids(), app.logs]).toEqual([[], []]);
  });

  it('cannot be configured with an unknown name in ignoreWarnings', () => {
    expect(() => postgres(() => Object(), { ignoreWarnings: [Object('outside').valueOf()] })).toThrow(
      /ignoreWarnings.*outside-query, caught-error/,
    );
  });
});

describe('afterCommit', () => {
  it('runs its function at once outside an event, and passes on its error', async () => {
    await expect(afterCommit(() => Promise.reject(new Error('cache')))).rejects.toThrow('cache');
  });

  it('runs the other functions after one throws, and warns', async () => {
    const app = await anApplication(servers(), PG);

    const summary = await app.deliver(async () => {
      await afterCommit(() => Promise.reject(new Error('cache is down')));
      await afterCommit(() => PG.create(app.client, 'a'));
    });

    expect([summary, app.warnings(), await app.ids()]).toEqual(['200 applied', ['after-commit-failed'], ['a']]);
    expect(app.logs).toEqual([expect.stringContaining('cache is down')]);
  });

  it('skips its function when COMMIT is rejected', async () => {
    const app = await anApplication(servers(), PG);
    await app.pool.query('create table slots (n int unique deferrable initially deferred)');

    const summary = await app.deliver(async () => {
      await app.client.query('insert into slots values (1), (1)');
      await afterCommit(() => PG.create(app.client, 'a'));
    });

    expect([summary, await app.ids()]).toEqual(['500 rolled-back', []]);
  });

  it.each([
    [200, ['a']],
    [500, []],
  ])('runs a function registered after a %i response only if the event committed', async (status, ids) => {
    const app = await anApplication(servers(), PG);
    const gate = createGate();
    let late: unknown;
    const body = (): void => {
      late = gate.pass().then(() => afterCommit(() => PG.create(app.client, 'a')));
    };

    await app.deliver(body, { status });
    gate.open();
    await late;

    expect(await app.ids()).toEqual(ids);
  });
});

describe('outsideTransaction', () => {
  it("returns its function's result outside an event", async () => {
    expect(await outsideTransaction(() => 1)).toBe(1);
  });

  it('fails when the pool has no other connection, and never sends the query', async () => {
    const app = await anApplication(servers(), PG, { max: 1 });

    await app.deliver(() => outsideTransaction(() => PG.create(app.client, 'a')));
    await app.pool.query('select');

    expect([app.logs, await app.ids()]).toEqual([[expect.stringContaining('OutsideTransactionBlocked')], []]);
  });

  it('lets a slow query finish', async () => {
    const app = await anApplication(servers(), PG);

    expect(await app.deliver(() => outsideTransaction(() => app.client.query('select pg_sleep(2.4)')))).toBe(
      '200 applied',
    );
  });
});

it('afterCommit and outsideTransaction work when imported from another copy of the module', async () => {
  const app = await anApplication(servers(), PG);
  const copy = loadAgain();

  await app.deliver(
    async () => {
      await copy.afterCommit(() => PG.create(app.client, 'dropped'));
      await copy.outsideTransaction(() => PG.create(app.client, 'kept'));
    },
    { status: 500 },
  );

  expect([await app.ids(), app.logs]).toEqual([['kept'], []]);
});
