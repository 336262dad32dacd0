import { resolve } from 'node:path';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { build } from 'esbuild';
import { describe, expect, it } from 'vitest';
import { days, epochMs, toEpochSeconds } from '../../../../lambda/core/time.ts';
import { CLOCK_SKEW, FORWARD_HEADER } from '../../../../lambda/extensions/forward/protocol/forward-header.ts';
import { MAX_FORWARDED_BYTES } from '../../../../lambda/extensions/postgres/route/body-limit.ts';
import { createRoute } from '../../../../lambda/extensions/postgres/route/route.ts';
import type { RouteOptions } from '../../../../lambda/postgres.ts';
import { anApplication } from '../../../support/postgres/ambient/application.ts';
import { PG } from '../../../support/postgres/ambient/clients.ts';
import { aForwardedRequest, BODY, SECRET, summaryOf } from '../../../support/postgres/ambient/forwarded.ts';
import { useServers } from '../../../support/postgres/conformance.ts';
import { createGate } from '../../../support/postgres/fixture.ts';

const servers = useServers();

/** A route that writes one account per run, on a clock that the test sets. */
async function aRoute(options: Partial<RouteOptions> = {}, finish: () => unknown = () => new Response()) {
  const app = await anApplication(servers(), PG);
  const time = { now: Date.now() };
  let runs = 0;
  const handler = async (): Promise<Response> => {
    runs += 1;
    await PG.create(app.client, `run ${runs}`);
    return finish() as Response;
  };
  const clock = { ...app.deps.clock, now: () => epochMs(time.now) };
  const route = createRoute({ ...app.deps, clock }, handler, { secret: SECRET, ...options });
  return { ...app, time, send: async (request = aForwardedRequest()) => summaryOf(await route(request)) };
}

function withHeader(name: string, change: (value: string) => string): Request {
  const request = aForwardedRequest();
  request.headers.set(name, change(request.headers.get(name) ?? ''));
  return request;
}

const aDirectRequest = (): Request => new Request('http://127.0.0.1/webhook', { method: 'POST', body: BODY });

describe('authentication', () => {
  const otherEvent = aForwardedRequest({ key: 'shop#evt_2' }).headers.get(FORWARD_HEADER)?.split('.')[1];

  it.each([
    ['another secret', () => aForwardedRequest({}, 'another'), 'wrong-secret'],
    ['an empty secret', () => aForwardedRequest({}, ''), 'wrong-secret'],
    [
      'an altered event key',
      () => withHeader(FORWARD_HEADER, (value) => value.replace(/\..*\./, `.${otherEvent}.`)),
      'wrong-secret',
    ],
    ['an altered provider header', () => withHeader('x-event', () => 'refunded'), 'altered'],
    ['an altered body', () => new Request(aForwardedRequest(), { method: 'POST', body: '{"amount":99}' }), 'altered'],
    ['an expired header', () => aForwardedRequest({ deadline: epochMs(Date.now() - 2 * CLOCK_SKEW) }), 'expired'],
    ['an empty header', () => withHeader(FORWARD_HEADER, () => ''), 'malformed'],
    ['a later version', () => withHeader(FORWARD_HEADER, (value) => value.replace('v1', 'v2')), 'unknown-version'],
  ])('rejects %s before it connects, even with allowDirect', async (_what, request, reason) => {
    const route = await aRoute({ allowDirect: true, secret: ['', SECRET] });

    expect(await route.send(request())).toBe(`401 rejected ${reason}`);
    expect(route.pool.totalCount).toBe(0);
  });

  it('rejects a direct request by default', async () => {
    expect(await (await aRoute()).send(aDirectRequest())).toBe('401 rejected missing');
  });

  it('logs rejected direct requests once a minute, because they reveal a wrapped catch-all route', async () => {
    const route = await aRoute();
    const logCounts: number[] = [];

    for (const elapsedMs of [0, 59_999, 1]) {
      route.time.now += elapsedMs;
      await route.send(aDirectRequest());
      logCounts.push(route.logs.length);
    }

    expect(logCounts).toEqual([1, 1, 2]);
    expect(route.logs[0]).toContain("wrap only the webhook's path");
  });

  it('stops reading a body that is larger than forward can send', async () => {
    const megabyte = new Uint8Array(1024 * 1024);
    let sentBytes = 0;
    const body = new ReadableStream({
      pull(controller) {
        sentBytes += megabyte.length;
        if (sentBytes < 300 * megabyte.length) controller.enqueue(megabyte);
        else controller.close();
      },
    });
    const request = new Request(aForwardedRequest(), { method: 'POST', body, duplex: 'half' });

    expect(await (await aRoute()).send(request)).toBe('401 rejected altered');
    expect(sentBytes).toBeLessThan(MAX_FORWARDED_BYTES + 4 * megabyte.length);
  });

  it('passes a direct request with a warning and no record under allowDirect', async () => {
    const route = await aRoute({ allowDirect: true });

    expect(await route.send(aDirectRequest())).toBe('200 unmarked');
    expect([await route.ids(), await route.records(), route.logs]).toEqual([
      ['run 1'],
      [],
      [expect.stringContaining('allowDirect')],
    ]);
  });

  it('accepts any secret of a list, and a clock that is ahead', async () => {
    const route = await aRoute({ secret: ['new', undefined, SECRET] });

    expect(await route.send(aForwardedRequest({ deadline: epochMs(route.time.now - 50_000) }))).toBe('200 applied');
  });

  it.each([[undefined], [''], [[]]])(
    'fails requests instead of throwing at import when the secret is %j',
    async (secret) => {
      expect(await (await aRoute({ secret })).send()).toBe('500 misconfigured no-secret');
    },
  );

  it('reports a body that middleware has already read', async () => {
    const request = aForwardedRequest();
    await request.text();

    expect(await (await aRoute()).send(request)).toBe('500 misconfigured body-consumed');
  });

  it('reports tables of another schema version', async () => {
    const { pool, send, ids } = await aRoute();
    await pool.query('insert into oncehook.oncehook_versions values (99)');

    expect([await send(), await ids()]).toEqual(['500 misconfigured schema-version', []]);
  });

  it("rejects a misspelled secret option without the advice for Lambda's secrets", async () => {
    await expect(aRoute({ secrets: SECRET } as never)).rejects.toThrow(/"secrets".*maxConcurrency\.$/);
  });

  it('rejects invalid options without quoting the secret', async () => {
    await expect(aRoute({ secret: [SECRET, 1], maxConcurrency: 0 } as never)).rejects.toThrow(
      /^db.route\(\) needs secret to be a string or a list of strings\n.*maxConcurrency.*got 0$/,
    );
  });
});

describe('the transaction', () => {
  it("passes on the request, the other arguments and the route's response", async () => {
    const { db } = await anApplication(servers(), PG);
    const sent = aForwardedRequest();
    const handler = async (request: Request, id: string) =>
      Response.json([request === sent, await request.text()], { status: 202, headers: { id } });

    const response = await db.route(handler, { secret: SECRET })(sent, '7');

    expect([summaryOf(response), response.headers.get('id'), await response.json()]).toEqual([
      '202 applied',
      '7',
      [true, BODY],
    ]);
  });

  it.each([
    ['redirects', () => Response.redirect('http://127.0.0.1/login'), 302],
    ['returns 400', () => new Response(null, { status: 400 }), 400],
    ['throws', () => Promise.reject(new Error('failed')), 500],
    ['throws a 2xx response that it fetched', async () => Promise.reject(await fetch('data:,declined')), 500],
    ['returns no response', () => undefined, 500],
  ])('rolls back a route that %s', async (_what, finish, status) => {
    const route = await aRoute({}, finish);

    expect(await route.send()).toBe(`${status} rolled-back`);
    expect([await route.ids(), await route.records()]).toEqual([[], []]);
  });

  it('commits a route that throws its own 2xx response, as Remix actions do', async () => {
    const route = await aRoute({}, () => Promise.reject(new Response()));

    expect([await route.send(), await route.ids()]).toEqual(['200 applied', ['run 1']]);
  });

  it("keeps the request's clone alive, because some releases of Node.js cancel the body when it is collected", async () => {
    const { db } = await anApplication(servers(), PG);
    let clone: WeakRef<Request> | undefined;
    const sent: Request = Object.assign(aForwardedRequest(), {
      clone() {
        clone = new WeakRef(Request.prototype.clone.call(sent));
        return clone.deref();
      },
    });
    const handler = async (request: Request) => {
      setFlagsFromString('--expose-gc');
      runInNewContext('gc')();
      return Response.json([clone?.deref() !== undefined, await request.text()]);
    };

    expect(await (await db.route(handler, { secret: SECRET })(sent)).json()).toEqual([true, BODY]);
  });

  it('runs the route once for concurrent requests', async () => {
    const route = await aRoute();

    const summaries = await Promise.all([route.send(), route.send(), route.send()]);

    expect(summaries.sort()).toEqual(['200 already-applied', '200 already-applied', '200 applied']);
    expect(await route.ids()).toEqual(['run 1']);
  });

  it('runs the route again for a replay, but not for a delayed request from before the replay', async () => {
    const route = await aRoute();

    for (const generation of [0, 1, 1, 0]) await route.send(aForwardedRequest({ generation }));

    expect(await route.ids()).toEqual(['run 1', 'run 2']);
  });

  it('rejects a request with an outdated lock epoch, and reports the current epoch', async () => {
    const route = await aRoute();
    const send = (key: string, epoch: number) =>
      route.send(aForwardedRequest({ key, lock: { key: 'lock:cus_1', epoch } }));

    expect([await send('b', 8), await send('a', 7), await send('a', 9), await send('b', 8)]).toEqual([
      '200 applied',
      '409 lower-epoch 8',
      '200 applied',
      '200 already-applied',
    ]);
    expect(await route.ids()).toEqual(['run 1', 'run 2']);
  });

  it('does not commit after the deadline and the allowed skew', async () => {
    const route = await aRoute({}, (): Response => {
      route.time.now += days(1);
      return new Response();
    });

    expect([await route.send(), await route.ids()]).toEqual(['500 rolled-back', []]);
  });

  it('is limited to four at a time per process, and a fifth request waits unless its deadline is near', async () => {
    const route = await aRoute({ maxConcurrency: 5 });
    const gates = Array.from({ length: 4 }, createGate);
    const held = gates.map((gate, n) => route.deliver(gate.pass, { key: `held#${n}`, status: 500 }));
    await Promise.all(gates.map(({ reached }) => reached));

    const waiting = route.deliver(() => {}, { key: 'waiting' });
    const whileHeld = [await route.deliver(() => {}, { deadline: epochMs(Date.now() + 100) }), await route.send()];
    expect(await route.records()).toEqual(['shop#evt_1']);
    for (const gate of gates) gate.open();
    await Promise.all(held);

    expect([...whileHeld, await waiting]).toEqual(['503 busy', '200 applied', '200 applied']);
  });
});

describe('pruning', () => {
  it("deletes routes' expired records in batches, and keeps those of SQL handlers", async () => {
    const route = await aRoute();
    await route.deliver(() => {}, { key: 'live' });
    await route.pool.query(`
      insert into oncehook.oncehook_events select 'old' || n, 0, '2020-01-02', now(), output from oncehook.oncehook_events, generate_series(1, 51) n;
      insert into oncehook.oncehook_events values ('handler', 0, '2020-01-01', now(), '{"messages":[]}')`);

    await route.send();
    expect(await route.records()).toEqual(['handler', 'live', expect.stringMatching(/^old/), 'shop#evt_1']);
    for (let generation = 1; generation <= 10; generation += 1) await route.send(aForwardedRequest({ generation }));
    expect(await route.records()).toEqual(['handler', 'live', 'shop#evt_1']);
  });

  it("keeps a record that has expired only on the application's clock", async () => {
    const route = await aRoute();
    await route.deliver(() => {}, { key: 'live' });
    route.time.now += days(400);

    await route.send(aForwardedRequest({ deadline: epochMs(route.time.now) }));

    expect(await route.records()).toEqual(['live', 'shop#evt_1']);
  });

  it('treats a request as already applied if its own record has expired but still exists', async () => {
    const route = await aRoute();
    await route.deliver(() => {}, { recordExpiresAt: toEpochSeconds(epochMs(days(1))) });

    expect(await route.send()).toBe('200 already-applied');
  });
});

it('oncehook/postgres imports nothing from AWS', async () => {
  const entryPoints = [resolve(import.meta.dirname, '../../../../lambda/postgres.ts')];

  const { metafile } = await build({ entryPoints, bundle: true, write: false, platform: 'node', metafile: true });

  expect(Object.keys(metafile.inputs).filter((path) => path.includes('node_modules'))).toEqual([]);
});

it('logs the name of a covered header that a proxy has dropped', async () => {
  const app = await anApplication(servers(), PG);
  const request = aForwardedRequest();
  request.headers.delete('x-event');

  const response = await createRoute(app.deps, () => new Response(), { secret: SECRET })(request);

  expect([summaryOf(response), app.logs]).toEqual(['401 rejected altered', [expect.stringContaining('lacks x-event')]]);
});
