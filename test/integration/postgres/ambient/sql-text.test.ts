/** SQL whose statements are hard to tell apart, and savepoint commands that share a query, on an ambient `pg` pool. */
import type { PoolClient } from 'pg';
import { describe, expect, it } from 'vitest';
import { afterCommit } from '../../../../lambda/postgres.ts';
import { createMemoryStage } from '../../../support/dynamodb-stage.ts';
import { anEvent } from '../../../support/events.ts';
import { anApplication, caught } from '../../../support/postgres/ambient/application.ts';
import { PG } from '../../../support/postgres/ambient/clients.ts';
import { useServers } from '../../../support/postgres/conformance.ts';
import { createProtocol } from '../../../support/protocol.ts';

const servers = useServers();

const insert = (id: string): string => `insert into accounts values ('${id}')`;
const INVALID = 'insert into accounts values (null)';

describe.each([
  ['direct', 'port'],
  ['through PgBouncer', 'poolerPort'],
] as const)('a SQL handler at level 2, %s', (_route, port) => {
  async function start() {
    const app = await anApplication(servers(), PG, { port: servers()[port] });
    const { process } = createProtocol(await createMemoryStage());
    function send(apply: (tx: PoolClient) => Promise<unknown>) {
      const handle = app.db.handler(async (_event, { tx }) => void (await apply(Object(tx))));
      const rule = { handle };
      return process(anEvent(), rule);
    }
    return { ...app, send };
  }

  it.each([`${insert('a')}; /* a /* b */ */ commit`, `${insert('a')}; select 1 as a$$; commit; select 1 as b$$`])(
    'commits nothing for %j',
    async (sql) => {
      const { client, send, ids } = await start();

      const outcome = await send(() => client.query(sql));

      expect([outcome, await ids()]).toMatchObject([{ error: { name: 'TransactionControl' } }, []]);
    },
  );

  it.each([
    `/* old: /* x */ ; commit; */ ${insert('a')}`,
    `create or replace function pg_temp.one() returns int begin atomic select 1; end; ${insert('a')}`,
  ])('is processed for %j', async (sql) => {
    const { client, send, ids } = await start();

    expect([await send(() => client.query(sql)), await ids()]).toEqual([{ kind: 'processed', attempt: 1 }, ['a']]);
  });

  it('rolls back a nested transaction whose BEGIN follows a nested comment', async () => {
    const { client, send, ids } = await start();

    await send(async () => {
      await client.query(insert('kept'));
      const connection = await client.connect();
      for (const sql of ['/* a /* b */ */ begin', insert('undone'), 'rollback']) await connection.query(sql);
      connection.release();
    });

    expect(await ids()).toEqual(['kept']);
  });

  it.each([
    [['rollback to s; release s'], []],
    [['release s; savepoint s', 'rollback to s'], ['a']],
    [[`savepoint s; ${INVALID}`, 'rollback to s'], ['a']],
  ])('calls afterCommit only for the rows that remain after %j', async (queries, rows) => {
    const { send, ids } = await start();
    const mailed: string[] = [];

    await send(async (tx) => {
      await tx.query('/* optional */ savepoint s');
      await tx.query(insert('a'));
      await afterCommit(() => mailed.push('a'));
      for (const sql of queries) await caught(tx.query(sql));
    });

    expect([await ids(), mailed]).toEqual([rows, rows]);
  });

  it.each([
    [['/* optional */ savepoint s'], 'processed'],
    [['savepoint s', 'rollback to s; release s'], 'parked'],
  ])('that catches an error after %j is %s', async (queries, kind) => {
    const { client, send } = await start();

    const outcome = await send(async (tx) => {
      for (const sql of queries) await tx.query(sql);
      await caught(client.query(INVALID));
    });

    expect(outcome).toMatchObject({ kind });
  });
});
