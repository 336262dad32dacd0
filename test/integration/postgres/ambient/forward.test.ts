/** `forward` and `db.route` together, over HTTP. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import { getRequestListener } from '@hono/node-server';
import { drizzle } from 'drizzle-orm/pg-proxy';
import { Pool } from 'pg';
import { expect, it, onTestFinished } from 'vitest';
import { days } from '../../../../lambda/core/time.ts';
import { createRoute } from '../../../../lambda/extensions/postgres/route/route.ts';
import { createConnection } from '../../../../lambda/extensions/postgres/transaction/connection.ts';
import { defineSources, forward, stripe } from '../../../../lambda/oncehook.ts';
import { ambient, type Database, fromDrizzle, fromKysely, fromPg } from '../../../../lambda/postgres.ts';
import { testReceiver } from '../../../../packages/local/testing.ts';
import { anApplication } from '../../../support/postgres/ambient/application.ts';
import { KYSELY, PG } from '../../../support/postgres/ambient/clients.ts';
import { SECRET } from '../../../support/postgres/ambient/forwarded.ts';
import { useServers } from '../../../support/postgres/conformance.ts';
import { urlOf } from '../../../support/postgres/servers.ts';

const servers = useServers();

interface Mistake {
  readonly secret?: string;
  readonly schema?: string;
  readonly connect?: () => Database<unknown>;
  readonly dropsResponses?: boolean;
}

/** Queues one event for an application that has `mistake` until `fix` is called. */
async function anEventFor(mistake: Mistake) {
  const app = await anApplication(servers(), PG);
  let current = mistake;
  let runs = 0;
  const handler = async (): Promise<Response> => {
    runs += 1;
    await PG.create(app.client, `run ${runs}`);
    return new Response();
  };
  const listener = getRequestListener(
    async (request, { outgoing }) => {
      const { secret = SECRET, schema = 'oncehook', connect = () => fromPg(app.client) } = current;
      const connection = createConnection(connect, { schema, isolation: undefined });
      const response = await createRoute({ ...app.deps, connection }, handler, { secret })(request);
      if (current.dropsResponses) outgoing.destroy();
      return response;
    },
    { overrideGlobalObjects: false },
  );
  const server = createServer(listener).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const handle = forward(`http://127.0.0.1:${Object(server.address()).port}/webhook`, { secret: 'app' });
  const sources = defineSources({ shop: { provider: stripe(), on: { '*': { handle, serialize: () => 'cus_1' } } } });
  const receiver = await testReceiver({ sources, secrets: { app: SECRET } });
  onTestFinished(() => receiver.close().then(() => server.close().closeAllConnections()));
  const send = (id: string) => receiver.send('shop', { id, type: 'invoice.paid' });
  await send('evt_1');
  return {
    ...app,
    receiver,
    send,
    fix() {
      current = {};
    },
  };
}

function aPool(user: string): Pool {
  const pool = new Pool({ connectionString: urlOf(servers().port, user) });
  onTestFinished(() => pool.end());
  return pool;
}

it.each<[string, Mistake, string]>([
  ['a wrong secret', { secret: 'another' }, 'the secret "app"'],
  ['a missing table', { schema: 'other' }, 'oncehook postgres schema'],
  ['a missing grant', { connect: () => fromPg(ambient(aPool('limited'))) }, 'Grant'],
  ['a client that is not ambient', { connect: () => fromPg(aPool('app')) }, 'ambient()'],
  [
    'Kysely without its pool',
    { connect: () => fromKysely(ambient(KYSELY.open(aPool('app')))) },
    'fromKysely(db, pool)',
  ],
  [
    'a driver without transactions',
    { connect: () => fromDrizzle(ambient(drizzle(async () => ({ rows: [] })))) },
    'supports transactions',
  ],
])("%s is reported in the event's error, and the event is applied after the fix", async (_what, mistake, advice) => {
  const { receiver, fix, ids } = await anEventFor(mistake);

  const [first] = await receiver.advance(0);
  expect([first?.error?.message, await ids()]).toEqual([expect.stringContaining(advice), []]);
  fix();
  await receiver.drain();

  expect([receiver.outcomes.at(-1)?.outcome, await ids()]).toEqual(['processed', ['run 1']]);
});

it('an event whose responses were lost is processed by a redrive without running again', async () => {
  const { receiver, fix, ids } = await anEventFor({ dropsResponses: true });
  await receiver.drain();
  fix();

  receiver.redrive();

  expect([(await receiver.drain()).at(-1)?.outcome, await ids()]).toEqual(['processed', ['run 1']]);
});

it('an event whose responses were lost is parked as possibly-applied if it is redriven after its record was pruned', async () => {
  const { receiver, fix, ids, pool, deliver, records } = await anEventFor({ dropsResponses: true });
  await receiver.drain();
  fix();
  await receiver.advance(days(31));
  await pool.query("update oncehook.oncehook_events set expires_at = expires_at - interval '31 days'");
  await deliver(() => {}, { key: 'shop#prunes' });
  expect(await records()).toEqual(['shop#prunes']);

  receiver.redrive();
  await receiver.drain();

  expect(receiver.parked).toMatchObject([{ id: 'evt_1', reason: 'possibly-applied' }]);
  expect(await ids()).toEqual(['run 1']);
});

it('an event is applied although its lock has a higher epoch in PostgreSQL than in DynamoDB', async () => {
  const { receiver, send, ids, pool } = await anEventFor({});
  await receiver.drain();
  const raised = await pool.query('update oncehook.oncehook_sequences set sequence = sequence * 2');

  await send('evt_2');
  await receiver.drain();

  expect([raised.rowCount, receiver.parked, await ids()]).toEqual([1, [], ['run 1', 'run 2']]);
});
