import { Pool } from 'pg';
import { describe, expect, it, onTestFinished } from 'vitest';
import { afterCommit, ambient, outsideTransaction } from '../../../../lambda/postgres.ts';
import { anApplication, caught } from '../../../support/postgres/ambient/application.ts';
import type { SharedClient } from '../../../support/postgres/ambient/clients.ts';
import { createGate, runSql } from '../../../support/postgres/fixture.ts';
import { type Servers, urlOf } from '../../../support/postgres/servers.ts';
import { describeStrictLevel } from './strict-level.ts';

/** A statement that fails with `state`. */
export const raising = (state: string): string => `do $$ begin raise sqlstate '${state}'; end $$`;

const fail = (): never => {
  throw new Error('failure');
};

/** Tests that a route on an ambient client either produces the same data as on a pool or raises a warning. */
export function describeMeaning(servers: () => Servers, library: SharedClient): void {
  const { create, raw, transaction } = library;
  const count = async (from: string) => (await runSql(servers(), `select count(*)::int from ${from}`))[0]?.['count'];
  const ADVISORY_LOCKS = "pg_locks where locktype = 'advisory'";

  describeStrictLevel(servers, library);
  describe(`a route on ambient ${library.name}`, () => {
    it('commits, warns or rolls back, depending on which SQL error the route catches', async () => {
      const app = await anApplication(servers(), library);
      const cases = [
        ['select 1 / 0', '200 applied', []],
        ["insert into accounts values ('twice'), ('twice')", '200 applied', []],
        ['insert into accounts values (null)', '200 applied', ['caught-error']],
        ...['23503', '23514', '22001', 'P0001', '58P01', '53400'].map(
          (state) => [raising(state), '200 applied', ['caught-error']] as const,
        ),
        ['update accounts set missing = 1', '200 applied', ['caught-error']],
        [raising('42501'), '200 applied', ['caught-error']],
        ['select pg_cancel_backend(pg_backend_pid())::text, pg_sleep(1)::text', '500 rolled-back', []],
        ...['08006', '53100', '58030', 'XX001'].map((state) => [raising(state), '500 rolled-back', []] as const),
        [raising('XX000'), '200 applied', ['caught-error']],
        ['vacuum accounts', '200 applied', ['caught-error']],
        ['create database tenant', '500 rolled-back', []],
      ] as const;

      for (const [statement, summary, warnings] of cases) {
        const body = () => create(app.client, statement).then(() => caught(raw(app.client, statement)));
        const ended = [
          await app.deliver(body, { key: statement }),
          app.warnings(),
          (await app.ids()).includes(statement),
        ];

        expect([statement, ...ended]).toEqual([statement, summary, warnings, summary === '200 applied']);
      }
    });

    it('commits with a warning after it catches its own timeout', async () => {
      const app = await anApplication(servers(), library);
      const slow = (tx: object) =>
        raw(tx, 'set local statement_timeout = 200').then(() => raw(tx, 'select pg_sleep(5)::text'));

      await app.deliver(() =>
        caught(transaction(app.client, async (tx) => slow(tx))).then(() => create(app.client, 'a')),
      );

      expect([await app.ids(), app.warnings()]).toEqual([['a'], ['caught-error']]);
    });

    it.each([
      ['lock(-5000000000)', 'unlock(-5000000000)', 'lock(-5000000000)'],
      ['lock_shared(-1, 2)', 'unlock_shared(-1, 2)', 'lock(-1, 2)'],
    ])('holds pg_advisory_%s until the commit', async (lock, unlock, rival) => {
      const app = await anApplication(servers(), library);
      const isFree = async () => (await runSql(servers(), `select pg_try_advisory_xact_${rival} as free`))[0]?.['free'];
      let wasFree: unknown;

      await app.deliver(async () => {
        await raw(app.client, `select pg_advisory_${lock}::text`);
        // Divides by zero unless the unlock returns true.
        await raw(app.client, `select 1 / pg_advisory_${unlock}::int`);
        wasFree = await isFree();
      });

      expect([wasFree, await isFree(), app.warnings(), app.logs]).toEqual([false, true, [], []]);
    });

    it.each(['port', 'poolerPort'] as const)(
      'never returns a connection to the pool while it holds an advisory lock (%s)',
      async (port) => {
        const app = await anApplication(servers(), library, { port: servers()[port] });
        const endings = {
          'forgets to unlock': [() => {}, '200 applied'],
          throws: [fail, '500 rolled-back'],
          'loses a race': [() => raw(app.client, raising('55P03')), '503 busy'],
          'aborts a nested transaction': [
            () => transaction(app.client, async (tx) => raw(tx, raising('40P01'))),
            '503 busy',
          ],
        } as const;

        for (const [key, [then, expected]] of Object.entries(endings)) {
          const body = async () => raw(app.client, 'select pg_advisory_lock(1)::text').then(async () => then());

          expect([key, await app.deliver(body, { key }), await count(ADVISORY_LOCKS)]).toEqual([key, expected, 0]);
        }
      },
    );

    it.each([200, 500])("releases only the route's own advisory locks after a %i response", async (status) => {
      const app = await anApplication(servers(), library, { max: 1 });
      await raw(app.unwrapped, 'select pg_advisory_lock_shared(99)::text');

      await app.deliver(
        async () => {
          for (const call of ['xact_lock(1)', 'lock(1)', 'lock(1)', 'lock_shared(-1, 2)', 'lock(99)', 'unlock(1)'])
            await raw(app.client, `select pg_advisory_${call}::text`);
        },
        { status },
      );

      expect(await runSql(servers(), `select objid, mode from ${ADVISORY_LOCKS}`)).toEqual([
        { objid: 99, mode: 'ShareLock' },
      ]);
    });

    it('runs afterCommit functions in order after the commit, unless their transaction rolled back', async () => {
      const app = await anApplication(servers(), library);
      const seen: unknown[] = [];
      const note = (name: string) => afterCommit(async () => seen.push([name, await app.ids()]));

      await app.deliver(() => note('event rolled back'), { status: 500 });
      await app.deliver(async () => {
        await note('first');
        await caught(transaction(app.client, () => note('nested rollback').then(fail)));
        await transaction(app.client, async (tx) => create(tx, 'a').then(() => note('nested commit')));
        await afterCommit(() => create(app.client, 'b'));
        await note('last');
      });
      await app.deliver(() => note('duplicate'));

      expect(seen).toEqual([
        ['first', ['a']],
        ['nested commit', ['a']],
        ['last', ['a', 'b']],
      ]);
      expect(app.logs).toEqual([]);
    });

    it('keeps the writes of outsideTransaction after a rollback, without a warning', async () => {
      const app = await anApplication(servers(), library);
      const body = async () => {
        await outsideTransaction(() => create(app.client, 'query'));
        await outsideTransaction(() => transaction(app.client, async (tx) => create(tx, 'transaction')));
        await outsideTransaction(() => create(app.unwrapped, 'unwrapped'));
        await create(app.client, 'inside');
      };

      await app.deliver(body, { status: 500 });

      expect([await app.ids(), app.logs]).toEqual([['query', 'transaction', 'unwrapped'], []]);
    });

    it('runs an afterCommit function at once inside outsideTransaction', async () => {
      const app = await anApplication(servers(), library);

      await app.deliver(() => outsideTransaction(() => afterCommit(() => create(app.client, 'a'))), { status: 500 });

      expect([await app.ids(), app.logs]).toEqual([['a'], []]);
    });

    it('warns if outsideTransaction writes through a transaction of the event, but not if it reads', async () => {
      const app = await anApplication(servers(), library);
      const through = (run: (tx: object) => PromiseLike<unknown>) => () =>
        transaction(app.client, (tx) => outsideTransaction(() => run(tx)));

      await app.deliver(through((tx) => raw(tx, 'select 1')));
      expect(app.warnings()).toEqual([]);
      await app.deliver(
        through((tx) => create(tx, 'a')),
        { key: 'shop#2' },
      );
      expect([app.warnings(), app.logs]).toEqual([
        ['changed-semantics'],
        [expect.stringContaining('outsideTransaction')],
      ]);
    });

    it("fails outsideTransaction when it waits for the event's own lock", async () => {
      const app = await anApplication(servers(), library);
      let error: unknown;

      const summary = await app.deliver(async () => {
        await create(app.client, 'a');
        error = await caught(outsideTransaction(() => create(app.client, 'a')));
      });

      expect([summary, error]).toMatchObject(['200 applied', { name: 'OutsideTransactionBlocked' }]);
    });

    it('warns about a second ambient client', async () => {
      const app = await anApplication(servers(), library);
      const pool = new (library.Pool ?? Pool)({ connectionString: urlOf(servers().port) });
      onTestFinished(() => pool.end());
      const other = ambient(library.open(pool));

      await app.deliver(() => create(other, 'a'));

      expect(app.warnings()).toEqual(['outside-query']);
    });

    it('warns about a nested transaction only if it behaves differently from a real transaction', async () => {
      const app = await anApplication(servers(), library);
      const { client } = app;
      const asTenant = (then: (tx: object) => PromiseLike<unknown>) =>
        transaction(client, async (tx) => raw(tx, "select set_config('app.tenant', 'a', true)").then(() => then(tx)));
      const read = (on: object) => raw(on, 'select 1');
      const cases = {
        'setting outlives it': [() => asTenant(read).then(() => read(client)), ['changed-semantics']],
        'setting is repeated': [() => asTenant(read).then(() => asTenant(read)), []],
        'setting is rolled back': [() => caught(asTenant(fail)).then(() => read(client)), []],
        'shared write is undone': [
          () => caught(transaction(client, async () => create(client, 'a').then(fail))),
          ['changed-semantics'],
        ],
        'own write is undone': [() => caught(transaction(client, async (tx) => create(tx, 'a').then(fail))), []],
        listens: [() => raw(client, 'listen changes'), ['changed-semantics']],
      } as const;

      for (const [key, [body, warnings]] of Object.entries(cases)) {
        const summary = await app.deliver(body, { key });

        expect([key, app.warnings()]).toEqual([key, warnings]);
        // Skip the status check for `shared write is undone`. With pg, the shared client's write runs inside the nested
        // transaction, so rolling that transaction back also fails the event.
        if (key !== 'shared write is undone') expect(summary).toBe('200 applied');
      }
    });

    it('refuses a retry that writes nothing after its writes were rolled back', async () => {
      const app = await anApplication(servers(), library);
      const read = () => raw(app.client, 'select 1 from accounts for update');

      await app.deliver(read, { status: 500 });
      expect(app.header('oncehook-rollback')).toBeNull();
      await app.deliver(() => create(app.client, 'a'), { status: 500 });
      expect(app.header('oncehook-rollback')).toBe('writes');
      await app.deliver(() => create(app.client, 'a'), { followsRollback: true });
      expect([app.warnings(), app.header('oncehook-rollback')]).toEqual([[], null]);
      const skipped = await app.deliver(read, { key: 'shop#2', followsRollback: true });
      expect([skipped, await app.records()]).toEqual(['500 misconfigured retry-wrote-nothing', ['shop#evt_1']]);
    });

    it('undoes only the failed queries in a long series, and keeps few savepoints open', async () => {
      const app = await anApplication(servers(), library);
      const gate = createGate();
      const ids = Array.from({ length: 40 }, (_, n) => String(10 + n));

      const delivered = app.deliver(async () => {
        for (const id of ids.flatMap((each, n) => (n % 3 === 0 ? [each, each] : each)))
          await caught(create(app.client, id));
        await gate.pass();
      });
      await gate.reached;
      const locks = await count("pg_locks where locktype = 'transactionid'");
      gate.open();
      await delivered;

      expect(await app.ids()).toEqual(ids);
      expect(locks).toBeLessThanOrEqual(17);
    });
  });
}

/** Tests the error codes and the array form of `$transaction`, which only Prisma has. */
export function describePrismaMeaning(servers: () => Servers, library: SharedClient): void {
  describe(`a route on the models of ${library.name}`, () => {
    it('commits without a warning after it catches P2002, P2025 or a validation error', async () => {
      const app = await anApplication(servers(), library);
      const { account } = Object(app.client);
      const errors: unknown[] = [];

      await app.deliver(async () => {
        await account.create({ data: { id: 'a' } });
        errors.push(await caught(account.create({ data: { id: 'a' } })));
        errors.push(await caught(account.update({ where: { id: 'missing' }, data: { balance: 1 } })));
        errors.push(await caught(account.findUniqueOrThrow({ where: { id: 'missing' } })));
        errors.push(await caught(account.create({ data: { id: 1 } })));
        await account.create({ data: { id: 'b' } });
      });

      expect(errors.map((error) => Object(error).code)).toEqual(['P2002', 'P2025', 'P2025', undefined]);
      expect([await app.ids(), app.logs]).toEqual([['a', 'b'], []]);
    });

    it.each(["pg_notify('changed', 'x')", "to_tsvector('a')"])(
      'commits after it catches the error for a result of %s that Prisma cannot decode',
      async (column) => {
        const app = await anApplication(servers(), library);

        await app.deliver(async () => {
          await library.create(app.client, 'a');
          await caught(Object(app.client).$queryRawUnsafe(`select ${column}`));
        });

        expect(await app.ids()).toEqual(['a']);
      },
    );

    it('warns after it catches a violated foreign key', async () => {
      const app = await anApplication(servers(), library);
      await runSql(
        servers(),
        'create table owners (id text unique); alter table accounts add foreign key (id) references owners (id)',
      );

      await app.deliver(() => caught(library.create(app.client, 'a')));

      expect(app.warnings()).toEqual(['caught-error']);
    });

    it('warns after it catches a missing column, and rolls back after a canceled update', async () => {
      const app = await anApplication(servers(), library);
      const create = () => caught(library.create(app.client, 'a'));
      await runSql(
        servers(),
        `create function cancel() returns trigger language plpgsql as $$ begin raise query_canceled; end $$;
         create trigger cancel before insert on accounts execute function cancel()`,
      );

      expect(await app.deliver(create)).toBe('500 rolled-back');
      await runSql(servers(), 'alter table accounts drop balance');
      expect([await app.deliver(create), app.warnings()]).toEqual(['200 applied', ['caught-error']]);
    });

    it('fails outsideTransaction when the pool has no other connection', async () => {
      const app = await anApplication(servers(), library, { max: 1 });

      await app.deliver(() => outsideTransaction(() => library.create(app.client, 'a')));

      expect([app.logs, await app.ids()]).toEqual([[expect.stringContaining('OutsideTransactionBlocked')], []]);
    });

    it('raises no warning for array transactions with a local setting, even if one rolls back', async () => {
      const app = await anApplication(servers(), library);
      const prisma = Object(app.client);
      const asTenant = (...ids: string[]) =>
        prisma.$transaction([
          prisma.$executeRaw`select set_config('app.tenant', ${'a'}, true)`,
          ...ids.map((id) => library.create(prisma, id)),
        ]);

      await app.deliver(async () => {
        await asTenant('a');
        await caught(asTenant('b', 'a'));
        await asTenant('c');
      });

      expect([await app.ids(), app.logs]).toEqual([['a', 'c'], []]);
    });
  });
}
