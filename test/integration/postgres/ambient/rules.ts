import { createRequire } from 'node:module';
import { resolve } from 'node:path';
import { compileFunction } from 'node:vm';
import { buildSync } from 'esbuild';
import { Pool } from 'pg';
import { describe, expect, it, onTestFinished } from 'vitest';
import { epochMs } from '../../../../lambda/core/time.ts';
import { CLOCK_SKEW } from '../../../../lambda/extensions/forward/protocol/forward-header.ts';
import { createRoute } from '../../../../lambda/extensions/postgres/route/route.ts';
import { ambient } from '../../../../lambda/postgres.ts';
import { createMemoryStage } from '../../../support/dynamodb-stage.ts';
import { anEvent } from '../../../support/events.ts';
import { anApplication, caught } from '../../../support/postgres/ambient/application.ts';
import type { SharedClient } from '../../../support/postgres/ambient/clients.ts';
import { aForwardedRequest, SECRET, summaryOf } from '../../../support/postgres/ambient/forwarded.ts';
import { createGate, runSql } from '../../../support/postgres/fixture.ts';
import type { Entry } from '../../../support/postgres/libraries.ts';
import { type Servers, urlOf } from '../../../support/postgres/servers.ts';
import { createProtocol } from '../../../support/protocol.ts';
import { describeNesting } from './nesting.ts';

/** Another copy of `oncehook/postgres`, with its own module state. */
export function loadAgain(): Entry {
  const entryPoints = [resolve(import.meta.dirname, '../../../../lambda/postgres.ts')];
  const [bundle] = buildSync({ entryPoints, bundle: true, write: false, platform: 'node' }).outputFiles;
  const module = { exports: {} };
  compileFunction(bundle?.text ?? '', ['module', 'require'])(module, createRequire(import.meta.url));
  return module.exports as Entry;
}

/** The rules that every ambient client follows. */
export function describeAmbient(servers: () => Servers, library: SharedClient): void {
  const { create, raw, transaction } = library;
  describeNesting(servers, library);

  describe(`ambient ${library.name} in a route`, () => {
    it.each(['port', 'poolerPort'] as const)('commits once with the event, on one connection (%s)', async (port) => {
      const app = await anApplication(servers(), library, { max: 1, port: servers()[port] });
      const body = () => Promise.all([create(app.client, 'a'), transaction(app.client, async (tx) => create(tx, 'b'))]);

      expect(await app.deliver(body, { status: 500 })).toBe('500 rolled-back');
      expect(await app.ids()).toEqual([]);
      expect(await app.deliver(body)).toBe('200 applied');
      expect(await app.deliver(body)).toBe('200 already-applied');
      expect(await app.ids()).toEqual(['a', 'b']);
      expect(app.logs).toEqual([]);
    });

    it('uses the current transaction for a client member that was saved in a variable at import', async () => {
      const app = await anApplication(servers(), library);
      const insert = library.capture(app.client);

      await app.deliver(() => insert('rolled back'), { status: 500 });
      await app.deliver(() => insert('committed'));
      await insert('outside');

      expect(await app.ids()).toEqual(['committed', 'outside']);
    });

    it('joins a transaction that another copy of the module opened', async () => {
      const app = await anApplication(servers(), library);
      const copy = loadAgain();
      const handler = async () => new Response(null, { status: (await caught(create(app.client, 'a'))) ? 400 : 500 });
      const route = copy.postgres(() => library.adapt(copy, app.client, app.pool)).route(handler, { secret: SECRET });

      expect(summaryOf(await route(aForwardedRequest()))).toBe('500 rolled-back');
      expect(await app.ids()).toEqual([]);
      expect(copy.ambient(app.client) === app.client).toBe(true);
    });

    it('keeps queries that start in the same tick in their own transactions', async () => {
      const app = await anApplication(servers(), library);
      const gates = [createGate(), createGate()];
      const events = gates.map((gate, n) =>
        app.deliver(() => gate.pass().then(() => create(app.client, `event ${n}`)), {
          key: `shop#${n}`,
          status: n === 0 ? 500 : 200,
        }),
      );
      await Promise.all(gates.map(({ reached }) => reached));

      for (const gate of gates) gate.open();
      await Promise.all([
        ...events,
        create(app.client, 'query'),
        transaction(app.client, async (tx) => create(tx, 'transaction')),
      ]);

      expect(await app.ids()).toEqual(['event 1', 'query', 'transaction']);
    });

    it("does not join another client's transaction", async () => {
      const app = await anApplication(servers(), library);
      const pool = new (library.Pool ?? Pool)({ connectionString: urlOf(servers().port) });

      await app.deliver(() => create(ambient(library.open(pool)), 'other'), { status: 500 });
      await pool.end();

      expect(await app.ids()).toEqual(['other']);
    });

    it('commits queries that started before the route returned', async () => {
      const app = await anApplication(servers(), library);
      await app.pool.query('alter table accounts add began timestamptz default now()');

      await app.deliver(() => {
        void caught(create(app.client, 'a'));
        void transaction(app.client, async (tx) => create(tx, 'b').then(() => create(tx, 'c')));
      });

      const { rows } = await app.pool.query(
        'select id from accounts join oncehook.oncehook_events on began = processed_at',
      );
      expect(rows).toHaveLength(3);
    });

    it.each([
      ['runs queries that start after the commit outside the transaction', 200, ['a', 'b'], undefined],
      [
        'rejects queries that start after the transaction has rolled back',
        500,
        [],
        expect.objectContaining({ name: 'TransactionRolledBack' }),
      ],
    ])('%s', async (_title, status, ids, error) => {
      const app = await anApplication(servers(), library);
      const gate = createGate();
      let late: Promise<unknown> | undefined;
      const later = () =>
        Promise.all([create(app.client, 'a'), transaction(app.client, async (tx) => create(tx, 'b'))].map(caught));

      await app.deliver(
        () => {
          late = gate.pass().then(later);
        },
        { status },
      );
      gate.open();

      expect(await late).toEqual([error, error]);
      expect(await app.ids()).toEqual(ids);
    });

    it('warns once for a route that runs its queries after it has responded', async () => {
      const app = await anApplication(servers(), library);
      const gate = createGate();
      const late: Promise<unknown>[] = [];
      const handler = (): Response => {
        const id = `late ${late.length}`;
        late.push(gate.pass().then(() => create(app.client, id)));
        return new Response(null);
      };
      const route = createRoute(app.deps, handler, { secret: SECRET });

      for (const key of ['shop#1', 'shop#2']) await route(aForwardedRequest({ key }));
      gate.open();
      await Promise.all(late);

      expect(await app.ids()).toEqual(['late 0', 'late 1']);
      expect(app.logs).toEqual([expect.stringContaining('not retried')]);
    });

    it('delays a query that starts after the route has returned until COMMIT ends, and rejects it if COMMIT fails', async () => {
      const app = await anApplication(servers(), library);
      await app.pool.query('create table slots (n int unique deferrable initially deferred)');
      const blocker = await app.pool.connect();
      onTestFinished(() => blocker.release(true));
      await blocker.query('begin; insert into slots values (1)');
      const gate = createGate();
      let late: Promise<unknown> | undefined;

      const delivered = app.deliver(async () => {
        await raw(app.client, 'insert into slots values (1)');
        late = gate.pass().then(() => caught(create(app.client, 'late')));
      });
      await expect.poll(async () => (await app.pool.query('select from pg_locks where not granted')).rowCount).toBe(1);
      gate.open();
      await blocker.query('commit');

      expect(await delivered).toBe('500 rolled-back');
      expect(await late).toMatchObject({ name: 'TransactionRolledBack' });
      expect(await app.ids()).toEqual([]);
    });

    it('rejects the queries of a route that outlives its deadline', async () => {
      const app = await anApplication(servers(), library);
      await app.deliver(() => {}, { key: 'shop#connects' });
      const gate = createGate();
      let late: Promise<unknown> | undefined;
      const body = () => (late = gate.pass().then(() => caught(create(app.client, 'late'))));

      const summary = await app.deliver(body, { deadline: epochMs(Date.now() - CLOCK_SKEW + 2000) });
      gate.open();

      expect(summary).toBe('500 rolled-back');
      expect(await late).toMatchObject({ name: 'TransactionRolledBack' });
      expect(await app.ids()).toEqual([]);
    });

    it.each([
      ['do $$ begin raise deadlock_detected; end $$', '503 busy'],
      ['do $$ begin raise lock_not_available; end $$', '503 busy'],
      ['select pg_terminate_backend(pg_backend_pid())', '503 database-unavailable'],
      ['select 1; /* done */ COMMIT', '500 misconfigured transaction-control'],
    ])('commits nothing even if the route catches the error from: %s', async (statement, expected) => {
      const app = await anApplication(servers(), library);

      const summary = await app.deliver(() => create(app.client, 'a').then(() => caught(raw(app.client, statement))));

      expect(summary).toBe(expected);
      expect([await app.ids(), await app.records()]).toEqual([[], []]);
    });

    it('survives a connection that the server closes while the route waits', async () => {
      const app = await anApplication(servers(), library);
      const terminate =
        "select pg_terminate_backend(pid, 10000) from pg_stat_activity where state = 'idle in transaction'";

      const first = await app.deliver(() => create(app.client, 'a').then(() => runSql(servers(), terminate)));
      const second = await app.deliver(() => create(app.client, 'b'));

      expect([first, second, await app.ids()]).toEqual(['503 database-unavailable', '200 applied', ['b']]);
    });

    it('warns once when the route uses the unwrapped client', async () => {
      const app = await anApplication(servers(), library);

      await app.deliver(() => Promise.all([create(app.unwrapped, 'a'), create(app.unwrapped, 'b')]));

      expect(app.logs).toEqual([expect.stringContaining('ambient()')]);
    });
  });

  describe(`ambient ${library.name} in a SQL handler`, () => {
    it.each([
      ['rolls back the writes of failed attempts', 'client', ['3'], 0],
      ['lets the unwrapped client write, with a warning for each attempt', 'unwrapped', ['1', '2', '3'], 3],
    ] as const)('%s', async (_title, client, ids, warnings) => {
      const app = await anApplication(servers(), library);
      const protocol = createProtocol(await createMemoryStage(), { maxAttempts: 5 });
      let runs = 0;
      const handler = app.db.handler(async () => {
        runs += 1;
        await create(app[client], String(runs));
        if (runs < 3) throw new Error('not yet');
      });

      for (let n = 0; n < 4; n += 1) await protocol.process(anEvent(), handler);

      expect(await app.ids()).toEqual(ids);
      expect(protocol.warnings.filter(({ message }) => message.includes('ambient()'))).toHaveLength(warnings);
    });

    it('warns once for an event whose ambient queries continue after the commit', async () => {
      const app = await anApplication(servers(), library);
      const protocol = createProtocol(await createMemoryStage());
      let late: Promise<unknown> | undefined;
      const handler = app.db.handler(async () => {
        late = (async () => {
          for (const id of 'abcdef') await create(app.client, id);
        })();
      });

      await protocol.process(anEvent(), handler);
      await late;

      expect(protocol.warnings.map(({ message }) => message)).toEqual([expect.stringContaining('not retried')]);
    });

    it('keeps a write through work.tx that runs concurrently with a failing ambient query', async () => {
      const app = await anApplication(servers(), library);
      const handler = app.db.handler(async (_event, work) => {
        const own = async () => {
          for (const id of 'abc') await create(Object(work.tx), id);
        };
        await Promise.all([caught(raw(app.client, 'select 1 / 0')), own()]);
      });

      const outcome = await createProtocol(await createMemoryStage()).process(anEvent(), handler);

      expect([outcome.kind, await app.ids()]).toEqual(['processed', ['a', 'b', 'c']]);
    });

    it('fails a handler that keeps using work.tx after it returned', async () => {
      const app = await anApplication(servers(), library);
      const handler = app.db.handler(async (_event, work) => {
        const own = async () => {
          for (const id of 'abcdef') await create(Object(work.tx), id);
        };
        void caught(own());
      });

      const outcome = await createProtocol(await createMemoryStage()).process(anEvent(), handler);

      expect(outcome).toMatchObject({ kind: 'failed', error: { name: 'UnawaitedQuery' } });
      expect(await app.ids()).toEqual([]);
    });
  });
}
