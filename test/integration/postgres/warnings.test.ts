/**
 * Tests `afterCommit`, and that warnings raised in a handler, consumer or route appear on the event that `testReceiver`
 * reports.
 */
import { once } from 'node:events';
import { createServer } from 'node:http';
import { getRequestListener } from '@hono/node-server';
import { Pool } from 'pg';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { Handler } from '../../../lambda/core/handler/handler.ts';
import { defineSources, forward, stripe } from '../../../lambda/oncehook.ts';
import * as entry from '../../../lambda/postgres.ts';
import { testReceiver } from '../../../packages/local/testing.ts';
import { startPglite } from '../../support/pglite.ts';
import { caught } from '../../support/postgres/ambient/application.ts';
import { SECRET } from '../../support/postgres/ambient/forwarded.ts';
import { useServers } from '../../support/postgres/conformance.ts';
import { resetDatabase } from '../../support/postgres/fixture.ts';
import { DRIZZLE, KYSELY, PG } from '../../support/postgres/libraries.ts';
import { urlOf } from '../../support/postgres/servers.ts';
import { describeHandlerMeaning } from './handler-meaning.ts';

const { afterCommit, ambient, fromPg, fromPglite, outsideTransaction, postgres } = entry;
const servers = useServers();
for (const library of [PG, DRIZZLE, KYSELY]) describeHandlerMeaning(servers, library);

const INSERT = 'insert into accounts values (gen_random_uuid())';

function aPool(): Pool {
  const pool = new Pool({ connectionString: urlOf(servers().port) });
  onTestFinished(() => pool.end());
  return pool;
}

/** Sends one event, and returns the last outcome. */
async function lastOutcome(handle: Handler, options: Partial<Parameters<typeof testReceiver>[0]> = {}) {
  await resetDatabase(servers());
  const sources = defineSources({ shop: { provider: stripe(), on: { '*': handle } } });
  await using receiver = await testReceiver({ sources, secrets: { app: SECRET }, ...options });
  await receiver.send('shop', { id: 'evt_1', type: 'invoice.paid' });
  await receiver.drain();
  return receiver.outcomes.at(-1);
}

/**
 * Simulates code that keeps its own duplicate marker outside PostgreSQL. The first run fails after it sets the marker.
 * The second run sees the marker, skips the insert and fails too.
 */
function withMarker(pool: Pool): () => Promise<void> {
  let runs = 0;
  return async () => {
    runs += 1;
    if (runs === 1) await pool.query(INSERT);
    if (runs < 3) throw new Error('API error');
  };
}

const WROTE_NOTHING = { outcome: 'parked', error: { name: 'RetryWroteNothing' } };

describe('a forwarded event', () => {
  async function serve(pool: Pool, body: () => unknown, options?: entry.PostgresOptions): Promise<Handler> {
    const handler = async () => Promise.resolve(body()).then(() => new Response());
    const route = postgres(() => fromPg(pool), options).route(handler, { secret: SECRET });
    const listener = getRequestListener((request) => route(request), { overrideGlobalObjects: false });
    const server = createServer(listener).listen(0, '127.0.0.1');
    await once(server, 'listening');
    onTestFinished(() => server.close().closeAllConnections());
    return forward(`http://127.0.0.1:${Object(server.address()).port}/webhook`, { secret: 'app' });
  }

  it("is parked if it writes nothing after an earlier attempt's writes were rolled back", async () => {
    const pool = ambient(aPool());

    expect(await lastOutcome(await serve(pool, withMarker(pool)))).toMatchObject(WROTE_NOTHING);
  });

  it('is not called again after the retry that wrote nothing', async () => {
    const pool = ambient(aPool());
    let calls = 0;
    const body = () => (++calls === 1 ? pool.query(INSERT).then(() => Promise.reject(new Error('down'))) : undefined);

    expect([await lastOutcome(await serve(pool, body)), calls]).toMatchObject([WROTE_NOTHING, 2]);
  });

  it('commits a retry without writes if retry-wrote-nothing is ignored', async () => {
    const pool = ambient(aPool());

    const outcome = await lastOutcome(await serve(pool, withMarker(pool), { ignoreWarnings: ['retry-wrote-nothing'] }));

    expect([outcome?.outcome, outcome?.warnings]).toEqual(['processed', undefined]);
  });

  it('is parked if it writes nothing after an earlier attempt lost its connection', async () => {
    const pool = ambient(aPool());
    const lose = [
      () => pool.query(INSERT).then(() => caught(pool.query('select pg_terminate_backend(pg_backend_pid())'))),
    ];

    expect(await lastOutcome(await serve(pool, () => lose.pop()?.()))).toMatchObject(WROTE_NOTHING);
  });

  it('gets only the warnings that are not ignored', async () => {
    const [pool, other] = [ambient(aPool()), ambient(aPool())];
    const body = () => caught(pool.query('table missing')).then(() => other.query(INSERT));

    const outcome = await lastOutcome(await serve(pool, body, { ignoreWarnings: ['caught-error'] }));

    expect(outcome?.warnings).toEqual(['outside-query']);
  });
});

it("reports a consumer's warnings, and runs its afterCommit function", async () => {
  const pool = ambient(aPool());
  const consumer = postgres(() => fromPg(pool)).consumer(async () => {
    await afterCommit(() => Promise.reject(new Error('cache is down')));
  });

  expect(await lastOutcome(async (_event, work) => work.emit('paid', null), { consumer })).toMatchObject({
    source: 'outbox:',
    outcome: 'processed',
    warnings: ['after-commit-failed'],
  });
});

describe('with a test database', () => {
  it.each<[string, (pool: Pool) => entry.Database<unknown>, string[] | undefined]>([
    ['the ambient pool', (pool) => fromPg(pool), undefined],
    ['a pool of its own', () => fromPg(aPool()), ['outside-query']],
    ['a secret that the test lacks', () => JSON.parse(''), ['outside-query']],
  ])(
    'a handler that uses an ambient pool gets the same warnings as in production, where postgres() uses %s',
    async (_title, connect, warnings) => {
      const pool = ambient(aPool());
      const db = postgres(() => connect(pool));
      const handle = db.handler(async () => void (await pool.query(INSERT)));

      const outcome = await lastOutcome(handle, { postgres: { db, database: fromPg(aPool()), checkConnect: true } });

      expect([outcome?.outcome, outcome?.warnings]).toEqual(['processed', warnings]);
    },
  );

  it("warns about an ambient pool that the test database uses but the application's postgres() does not", async () => {
    const pool = ambient(aPool());
    const db = postgres(() => fromPg(aPool()));
    const handle = db.handler(async () => void (await pool.query(INSERT)));

    expect(await lastOutcome(handle, { postgres: { db, database: fromPg(pool), checkConnect: true } })).toMatchObject({
      warnings: ['outside-query'],
    });
  });

  it('gives no warning for an ambient pool whose adapter was created at import', async () => {
    const pool = ambient(aPool());
    const adapter = fromPg(pool);
    const db = postgres(() => adapter);
    const handle = db.handler(async () => void (await pool.query(INSERT)));

    expect(
      await lastOutcome(handle, { postgres: { db, database: fromPg(aPool()), checkConnect: true } }),
    ).not.toHaveProperty('warnings');
  });

  it('warns about a query on a second ambient pool, without calling the function passed to postgres()', async () => {
    const [pool, other] = [ambient(aPool()), ambient(aPool())];
    let calls = 0;
    const db = postgres(() => {
      calls += 1;
      return fromPg(pool);
    });
    const handle = db.handler(async () => void (await pool.query(INSERT).then(() => other.query(INSERT))));

    const outcome = await lastOutcome(handle, { postgres: { db, database: fromPg(aPool()) } });

    expect([outcome?.warnings, calls]).toEqual([['outside-query'], 0]);
  });

  it('warns about a query on the original pool instead of the ambient one', async () => {
    const pool = aPool();
    const shared = ambient(pool);
    const db = postgres(() => fromPg(shared));
    const handle = db.handler(async () => void (await pool.query(INSERT)));

    expect(
      await lastOutcome(handle, { postgres: { db, database: fromPg(aPool()), checkConnect: true } }),
    ).toMatchObject({
      warnings: ['outside-query'],
    });
  });

  it('fails outsideTransaction immediately on PGlite, even if a custom adapter wraps PGlite', async () => {
    await using pglite = await startPglite();
    const db = postgres(() => fromPg(aPool()));
    const database: entry.Database<unknown> = {
      transaction: (run) =>
        pglite.transaction((tx) =>
          run(tx, async (text, values = []) => (await tx.query<entry.SqlRow>(text, [...values])).rows),
        ),
    };

    const outcome = await lastOutcome(
      db.handler(() => outsideTransaction(() => {})),
      { postgres: { db, database } },
    );

    expect(outcome?.error?.name).toBe('OutsideTransactionBlocked');
  });

  it('still reports caught errors and releases advisory locks on PGlite', async () => {
    await using pglite = await startPglite();
    const db = postgres(() => fromPg(aPool()));
    let error: unknown;
    const handle = db.handler(async (_event, { tx }) => {
      error = await caught(outsideTransaction(() => {}));
      await tx.query('select pg_advisory_lock(1)');
      await tx.query('savepoint s');
      await caught(tx.query('table missing'));
      await tx.query('rollback to s');
    });

    const outcome = await lastOutcome(handle, { postgres: { db, database: fromPglite(pglite) } });

    expect([error, outcome]).toMatchObject([{ name: 'OutsideTransactionBlocked' }, { warnings: ['caught-error'] }]);
    expect((await pglite.query("select from pg_locks where locktype = 'advisory'")).rows).toEqual([]);
  });
});
