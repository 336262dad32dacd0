/** An event's page says when no statement of its route joined the transaction. That is information, not a warning. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import { UpdateItemCommand } from '@aws-sdk/client-dynamodb';
import { getRequestListener } from '@hono/node-server';
import { Pool } from 'pg';
import { expect, it, onTestFinished, vi } from 'vitest';
import { describeStatus } from '../../../cli/console/web/describe-status.ts';
import { detailOf } from '../../../cli/records/event-summary.ts';
import { detailAsLines } from '../../../cli/records/report.ts';
import { decodeRecord } from '../../../lambda/adapters/dynamodb/inbox-record.ts';
import { defineSources, forward, onceConsumer, standardWebhooks } from '../../../lambda/oncehook.ts';
import * as current from '../../../lambda/postgres.ts';
import { TABLES } from '../../support/config.ts';
import { aForwardedRequest, summaryOf } from '../../support/postgres/ambient/forwarded.ts';
import { useServers } from '../../support/postgres/conformance.ts';
import { resetDatabase } from '../../support/postgres/fixture.ts';
import { createPipeline } from '../../support/postgres/pipeline.ts';
import { urlOf } from '../../support/postgres/servers.ts';
import { forwardAsPrevious, previousPostgres } from '../../support/releases/previous-release.ts';

const servers = useServers();
const SECRET = `whsec_${Buffer.alloc(32, 7).toString('base64')}`;
const NOTE = 'No statement joined the transaction';
const INSERT = "insert into accounts values ('a')";

function aPool(): Pool {
  const pool = new Pool({ connectionString: urlOf(servers().port) });
  onTestFinished(() => pool.end());
  return pool;
}

/** Serves a wrapped route, which passes its ambient pool to `body`. */
async function serve(body: (pool: Pool) => unknown, { losesFirstResponse = false } = {}) {
  await resetDatabase(servers());
  const pool = current.ambient(aPool());
  const handler = async () => Promise.resolve(body(pool)).then(() => new Response());
  const route = current.postgres(() => current.fromPg(pool)).route(handler, { secret: SECRET });
  let requests = 0;
  const listener = getRequestListener(
    async (request, { outgoing }) => {
      const response = await route(request);
      requests += 1;
      if (losesFirstResponse && requests === 1) outgoing.destroy();
      return response;
    },
    { overrideGlobalObjects: false },
  );
  const server = createServer(listener).listen(0, '127.0.0.1');
  await once(server, 'listening');
  onTestFinished(() => server.close().closeAllConnections());
  return `http://127.0.0.1:${Object(server.address()).port}/webhook`;
}

/** Forwards one event until it is processed, without a warning. */
async function forwardOnce(url: string) {
  vi.stubEnv('ONCEHOOK_TEST_SECRET_app', SECRET);
  onTestFinished(() => void vi.unstubAllEnvs());
  const on = { paid: forward(url, { secret: 'app' }) };
  const consumer = onceConsumer(async () => {});
  const pipeline = await createPipeline(defineSources({ shop: { provider: standardWebhooks(), on } }), consumer);
  await pipeline.deliver('shop', 'evt_1', { type: 'paid' });
  while ((await pipeline.pending()) > 0) {
    for (const job of await pipeline.poll()) await job();
    pipeline.advance(60_000);
  }
  const detail = async () =>
    detailOf({ record: undefined, inbox: decodeRecord((await pipeline.stage.rawItems('inbox'))[0] ?? {}) });
  expect(await detail()).toMatchObject({ status: 'processed', warnings: [] });
  async function hasNote(): Promise<boolean> {
    const event = await detail();
    const isInCli = detailAsLines(event).join().includes(NOTE);
    expect(describeStatus({ ...event, result: JSON.stringify(event.result) })?.includes(NOTE)).toBe(isInCli);
    return isInCli;
  }
  return { ...pipeline, hasNote };
}

it.each([
  ['writes through a pool that is not the ambient one', true, () => aPool().query(INSERT)],
  ['ignores the event', true, () => {}],
  ['only reads', false, (pool: Pool) => pool.query('select')],
  ['writes', false, (pool: Pool) => pool.query(INSERT)],
])('for a route that %s, the note is shown: %s', async (_title, isShown, body) => {
  const { hasNote } = await forwardOnce(await serve(body));

  expect(await hasNote()).toBe(isShown);
});

it('shows the note although the response was lost, and not once an earlier release has replayed the event', async () => {
  const { hasNote, stage } = await forwardOnce(await serve(() => {}, { losesFirstResponse: true }));
  expect(await hasNote()).toBe(true);

  // An earlier release leaves unknown attributes in place when it claims the row.
  await stage.client.send(
    new UpdateItemCommand({
      TableName: TABLES.inbox,
      Key: { id: { S: 'shop#evt_1' } },
      UpdateExpression: 'SET claimToken = :token',
      ExpressionAttributeValues: { ':token': { S: 'replay' } },
    }),
  );

  expect(await hasNote()).toBe(false);
});

it('a route without statements works with the forward and the route of the previous release', async () => {
  const attempt = { url: await serve(() => {}), secret: SECRET };
  const { ambient, fromPg, postgres } = previousPostgres;
  const pool = ambient(aPool());
  expect(await forwardAsPrevious(attempt)).toMatchObject({ kind: 'applied' });

  const earlier = postgres(() => fromPg(pool)).route(() => expect.unreachable('the route ran'), { secret: SECRET });
  const response = await earlier(aForwardedRequest({ key: 'stripe#evt_1', generation: 1 }, SECRET));

  expect([summaryOf(response), response.headers.get('oncehook-warnings')]).toEqual(['200 already-applied', null]);
});
