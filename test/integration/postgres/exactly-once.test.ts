/** `exactlyOnce` on a real database, with the real worker and CLI, against this release's `db.route` and the previous one. */
import { createServer } from 'node:http';
import { getRequestListener } from '@hono/node-server';
import { Pool } from 'pg';
import { describe, expect, it, onTestFinished } from 'vitest';
import { epochMs, seconds } from '../../../lambda/core/time.ts';
import {
  FORWARD_HEADER,
  probeAttempt,
  signForwardHeader,
} from '../../../lambda/extensions/forward/protocol/forward-header.ts';
import { defineSources, forward, hmac } from '../../../lambda/oncehook.ts';
import * as currentPostgres from '../../../lambda/postgres.ts';
import { closeServer, listenOnLoopback } from '../../../packages/local/base/loopback-server.ts';
import { SHOP } from '../../support/flows/a-receiver.ts';
import { createTestSystem } from '../../support/history/test-system.ts';
import { aForwardedRequest, summaryOf } from '../../support/postgres/ambient/forwarded.ts';
import { useServers } from '../../support/postgres/conformance.ts';
import { resetDatabase, runSql } from '../../support/postgres/fixture.ts';
import { urlOf } from '../../support/postgres/servers.ts';
import { previousPostgres } from '../../support/releases/previous-release.ts';

const servers = useServers();

/** The value that the test receiver gives the secret `app`. */
const SECRET = 'app';

type Serve = (request: Request) => Response | Promise<Response>;

/** A route that credits one account for each event, with and without `db.route`. */
async function anApplication({ ambient, fromPg, postgres }: typeof previousPostgres, schema = 'oncehook') {
  await resetDatabase(servers());
  const pool = ambient(new Pool({ connectionString: urlOf(servers().port) }));
  onTestFinished(() => pool.end());
  await pool.query('drop table if exists credits; create table credits (id text primary key, times int)');
  let runs = 0;
  const plain: Serve = async (request) => {
    runs += 1;
    if (!request.headers.has(SHOP.header)) return new Response('no signature', { status: 400 });
    const { id } = Object(await request.json());
    await pool.query('insert into credits values ($1, 1) on conflict (id) do update set times = credits.times + 1', [
      id,
    ]);
    return new Response();
  };
  return {
    plain,
    wrapped: postgres(() => fromPg(pool), { schema }).route(plain, { secret: SECRET }),
    runs: () => runs,
    /** How many accounts were credited once, twice and so on. */
    credits: () => runSql(servers(), 'select times, count(*)::int as accounts from credits group by 1 order by 1'),
  };
}

/** A deployment that forwards to whatever `front.serve` is at the time. */
async function aDeployment(serve: Serve, exactlyOnce = true) {
  const front = { serve };
  const server = createServer(getRequestListener((request) => front.serve(request), { overrideGlobalObjects: false }));
  const url = `http://127.0.0.1:${await listenOnLoopback(server, 0)}/${crypto.randomUUID()}`;
  onTestFinished(() => closeServer(server));
  const on = { paid: forward(url, { secret: 'app', exactlyOnce }) };
  const h = await createTestSystem({ isOff: true, sources: defineSources({ shop: { provider: hmac(SHOP), on } }) });
  const work = () => Promise.all([h.workAll(), h.workAll(), h.workAll()]);
  let delivered = 0;
  return {
    ...h,
    front,
    /** Delivers each of `count` new events twice, five events at a time. */
    async deliverTwice(count: number) {
      for (const end = delivered + count; delivered < end; delivered += 5) {
        for (let n = 0; n < 10; n += 1) await h.deliver(`evt_${delivered + (n % 5)}`);
        await work();
      }
    },
    async wait(minutes: number) {
      for (let n = 0; n < minutes; n += 10) {
        h.clock.advance(seconds(600));
        await work();
      }
    },
  };
}

const PAGE: Serve = () => new Response('<h1>Back soon</h1>', { headers: { 'content-type': 'text/html' } });
const CHALLENGE: Serve = () => new Response(null, { status: 202, headers: { 'x-amzn-waf-action': 'challenge' } });

const RELEASES = [
  ['this release', currentPostgres],
  ['the previous release', previousPostgres],
] as const;

/** Delivers 300 events while a proxy serves a page, then a challenge, then 502s, some after the route has committed. */
async function throughOutages(release: typeof previousPostgres, exactlyOnce: boolean) {
  const app = await anApplication(release);
  const d = await aDeployment(app.wrapped, exactlyOnce);
  const badGateway: Serve = async (request) => {
    await app.wrapped(request);
    return new Response(null, { status: 502 });
  };
  for (const outage of [PAGE, CHALLENGE, badGateway]) {
    await d.deliverTwice(70);
    d.front.serve = outage;
    await d.deliverTwice(30);
    d.front.serve = app.wrapped;
  }
  await d.wait(60);
  return { ...app, ...d };
}

describe.each(RELEASES)('with exactlyOnce and the db.route of %s', (_name, release) => {
  it('300 duplicated events end with exact balances after one redrive', async () => {
    const d = await throughOutages(release, true);
    const reasons = new Set(d.parked().map(({ parked }) => parked?.reason));
    const unconfirmed = new Set(d.parked().map(({ eventId }) => eventId));

    const redrive = await d.run('dlq redrive --all --process-unconfirmed --yes');
    await d.wait(10);

    expect(reasons).toEqual(new Set(['unconfirmed']));
    // Only the requests that the three workers already had in flight reach the maintenance page.
    expect(unconfirmed.size).toBeLessThanOrEqual(3);
    expect([redrive.code, d.parked(), await d.credits()]).toEqual([0, [], [{ times: 1, accounts: 300 }]]);
  }, 120_000);

  it('events are not sent to a route without db.route, and are applied once after db.route is deployed', async () => {
    const app = await anApplication(release);
    const d = await aDeployment(app.plain);
    await d.deliverTwice(10);
    await d.wait(60);
    const before = await app.credits();

    d.front.serve = app.wrapped;
    const runs = app.runs();
    await d.wait(10);

    expect([before, d.parked(), await app.credits()]).toEqual([[], [], [{ times: 1, accounts: 10 }]]);
    expect(app.runs() - runs).toBe(10);
  });

  it('nothing is applied twice while wrapped and unwrapped instances share the URL', async () => {
    const app = await anApplication(release);
    let requests = 0;
    const d = await aDeployment((request) => (++requests % 3 === 0 ? app.plain : app.wrapped)(request));

    await d.deliverTwice(40);
    await d.wait(120);
    await d.run('dlq redrive --all');
    d.redrive('console');
    await d.wait(120);

    expect(new Set(d.parked().map(({ parked }) => parked?.reason))).toEqual(new Set(['unconfirmed']));
    expect(await app.credits()).toEqual([{ times: 1, accounts: 40 }]);
  });
});

it('without exactlyOnce, 30 credits are lost when an unrelated page responds with a 2xx during an outage', async () => {
  const d = await throughOutages(currentPostgres, false);

  expect([d.parked(), await d.credits()]).toEqual([[], [{ times: 1, accounts: 270 }]]);
}, 120_000);

describe('db.route', () => {
  function aProbe(deadline = Date.now(), secret = SECRET): Request {
    const body = Buffer.from('{}');
    const header = signForwardHeader(probeAttempt(epochMs(deadline)), { headers: {}, body }, secret);
    return new Request('http://127.0.0.1/webhook', { method: 'POST', headers: { [FORWARD_HEADER]: header }, body });
  }

  it.each([
    ['a probe', 'oncehook', () => aProbe(), '200 ready'],
    ['a probe without its tables', 'other', () => aProbe(), '500 misconfigured missing-table'],
    ['a probe with another secret', 'oncehook', () => aProbe(Date.now(), 'other'), '401 rejected wrong-secret'],
    ['a captured, old probe', 'oncehook', () => aProbe(Date.now() - seconds(62)), '401 rejected expired'],
    ['an expired event', 'oncehook', () => aForwardedRequest({ deadline: epochMs(0) }, SECRET), '401 rejected expired'],
  ])('responds to %s without running the route or keeping a record', async (_what, schema, request, summary) => {
    const app = await anApplication(currentPostgres, schema);

    expect(summaryOf(await app.wrapped(request()))).toBe(summary);
    expect([app.runs(), await runSql(servers(), 'select key from oncehook.oncehook_events')]).toEqual([0, []]);
  });
});
