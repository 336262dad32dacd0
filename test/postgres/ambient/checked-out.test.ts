/** A connection that a route checks out, and then uses after releasing it or inside `outsideTransaction`. */
import { describe, expect, it } from 'vitest';
import { afterCommit, outsideTransaction } from '../../../lambda/postgres.ts';
import { useServers } from '../support/conformance.ts';
import { anApplication } from './application.ts';
import { KYSELY, PG, type SharedClient } from './clients.ts';

const servers = useServers();

type Use<Tx> = (connection: Tx) => Promise<unknown>;

function describeConnection<Client extends object, Tx>(
  library: SharedClient<Client, Tx>,
  checkOut: (client: Client, use: Use<Tx>) => Promise<unknown>,
): void {
  const { create, raw } = library;
  async function aRoute() {
    const app = await anApplication(servers(), library);
    const checkedOut = (): number => app.pool.totalCount - app.pool.idleCount;
    return {
      ...app,
      run: (use: Use<Tx>, status = 200) => app.deliver(() => checkOut(app.client, use), { status }),
      expectNoLeak: () => expect.poll(checkedOut, { timeout: 5000 }).toBe(0),
    };
  }

  describe(`a connection of ambient ${library.name}`, () => {
    it('keeps no connection for a query after its release', async () => {
      const { run, ids, expectNoLeak } = await aRoute();

      await run((connection) => afterCommit(() => create(connection, 'a')));

      // Kysely itself refuses such a query.
      expect(await ids()).toEqual(library.name === 'pg' ? ['a'] : []);
      await expectNoLeak();
    });

    it('refuses to begin a transaction after its release', async () => {
      const { run, logs, expectNoLeak } = await aRoute();

      await run((connection) => afterCommit(() => raw(connection, 'begin')));

      expect(logs.at(-1)).toMatch(/after-commit-failed.*released/);
      await expectNoLeak();
    });

    it('keeps the writes of outsideTransaction when the event rolls back', async () => {
      const { run, ids, logs, expectNoLeak } = await aRoute();

      await run(async (connection) => {
        await create(connection, 'before');
        await outsideTransaction(async () => {
          await create(connection, 'query');
          for (const end of ['rollback', 'commit']) {
            await raw(connection, 'begin');
            await create(connection, end);
            await raw(connection, end);
          }
        });
        await create(connection, 'after');
      }, 500);

      expect([await ids(), logs]).toEqual([['commit', 'query'], []]);
      await expectNoLeak();
    });
  });
}

describeConnection(PG, async (pool, use) => {
  const client = await pool.connect();
  await use(client).finally(() => client.release());
});

describeConnection(KYSELY, (db, use) => db.connection().execute(use));
