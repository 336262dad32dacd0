/** `forward` and `db.route`, each with the other's previous release. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import { getRequestListener } from '@hono/node-server';
import { Pool } from 'pg';
import { expect, it, onTestFinished } from 'vitest';
import { defineSources, forward, stripe } from '../../../lambda/oncehook.ts';
import * as currentPostgres from '../../../lambda/postgres.ts';
import { testReceiver } from '../../../packages/local/testing.ts';
import { SECRET } from '../../support/postgres/ambient/forwarded.ts';
import { useServers } from '../../support/postgres/conformance.ts';
import { resetDatabase, runSql } from '../../support/postgres/fixture.ts';
import { urlOf } from '../../support/postgres/servers.ts';
import { forwardAsPrevious, previousPostgres } from '../../support/releases/previous-release.ts';

const servers = useServers();

/** Serves a route whose first run fails after its write, and whose second run commits but loses its response. */
async function startRoute({ ambient, fromPg, postgres }: typeof previousPostgres) {
  await resetDatabase(servers());
  const pool = ambient(new Pool({ connectionString: urlOf(servers().port) }));
  let runs = 0;
  const route = postgres(() => fromPg(pool)).route(
    async () => {
      runs += 1;
      await pool.query('insert into accounts (id) values ($1)', [`run ${runs}`]);
      return new Response(null, { status: runs === 1 ? 500 : 200 });
    },
    { secret: SECRET },
  );
  const listener = getRequestListener(
    async (request, { outgoing }) => {
      const before = runs;
      const response = await route(request);
      if (before === 1) outgoing.destroy();
      return response;
    },
    { overrideGlobalObjects: false },
  );
  const server = createServer(listener).listen(0, '127.0.0.1');
  await once(server, 'listening');
  onTestFinished(() => pool.end().then(() => server.close().closeAllConnections()));
  return `http://127.0.0.1:${Object(server.address()).port}/webhook`;
}

it('applies an event once through the db.route of the previous release', async () => {
  const handle = forward(await startRoute(previousPostgres), { secret: 'app' });
  const sources = defineSources({ shop: { provider: stripe(), on: { '*': { handle, serialize: () => 'cus_1' } } } });
  await using receiver = await testReceiver({ sources, secrets: { app: SECRET } });

  await receiver.send('shop', { id: 'evt_1', type: 'invoice.paid' });
  await receiver.drain();

  expect(await runSql(servers(), 'select id from accounts')).toEqual([{ id: 'run 2' }]);
  expect(await receiver.send('shop', { id: 'evt_1', type: 'invoice.paid' })).toMatchObject({ outcome: 'queued' });
  await receiver.drain();
  expect(receiver.outcomes.at(-1)).toMatchObject({ outcome: 'duplicate' });
});

it('applies an event from the forward of the previous release once, and again for a replay', async () => {
  const attempt = { url: await startRoute(currentPostgres), secret: SECRET };
  const kinds = [];

  for (const generation of [1, 1, 1, 2]) kinds.push((await forwardAsPrevious({ ...attempt, generation })).kind);

  expect(kinds).toEqual(['failed', 'failed', 'applied', 'applied']);
  expect(await runSql(servers(), 'select id from accounts order by id')).toEqual([{ id: 'run 2' }, { id: 'run 3' }]);
});
