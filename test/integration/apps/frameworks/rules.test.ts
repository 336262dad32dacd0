/** The rules of `db.nodeRoute` that hold in every framework, on real servers and PostgreSQL. */
import { once } from 'node:events';
import { request } from 'node:http';
import { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { finished, pipeline } from 'node:stream/promises';
import { describe, expect, it } from 'vitest';
import { epochMs } from '../../../../lambda/core/time.ts';
import { CLOCK_SKEW } from '../../../../lambda/extensions/forward/protocol/forward-header.ts';
import { BODY, summaryOf } from '../../../support/postgres/ambient/forwarded.ts';
import { useServers } from '../../../support/postgres/conformance.ts';
import { createGate } from '../../../support/postgres/fixture.ts';
import { aNodeApplication, deliver, headersFor, post } from './application.ts';
import { type Exchange, FRAMEWORKS } from './frameworks.ts';

const servers = useServers();

type Application = Awaited<ReturnType<typeof aNodeApplication>>;

describe.each(FRAMEWORKS)('db.nodeRoute in $name', ({ serve }) => {
  async function aRoute(handler: (exchange: Exchange, app: Application) => unknown, options = {}) {
    const app = await aNodeApplication(servers(), options);
    return { ...app, url: await serve(app.wrap, (exchange) => handler(exchange, app)) };
  }

  it("runs the handler once for concurrent requests, and sends the handler's response", async () => {
    let runs = 0;
    const { url, ids } = await aRoute(async ({ res, send }, { create }) => {
      await create(`run ${++runs}`);
      res.setHeader('set-cookie', ['a=1', 'b=2']);
      send(201);
    });

    const responses = await Promise.all([post(url), post(url), post(url)]);

    const applied = responses.find(({ status }) => status === 201);
    expect(responses.map(summaryOf).sort()).toEqual(['200 already-applied', '200 already-applied', '201 applied']);
    expect([await applied?.json(), applied?.headers.getSetCookie()]).toEqual([{ status: 201 }, ['a=1', 'b=2']]);
    expect(await ids()).toEqual(['run 1']);
  });

  it('rolls back a response that is not a 2xx, and sends it', async () => {
    const { url, ids } = await aRoute(({ send }, { create }) => create('a').then(() => send(400)));

    const response = await post(url);

    expect([summaryOf(response), await response.json(), await ids()]).toEqual(['400 rolled-back', { status: 400 }, []]);
  });

  it.each<[string, (exchange: Exchange) => unknown]>([
    ["the framework's method", ({ send }) => send(200)],
    ['an empty 204', ({ res }) => res.writeHead(204).end()],
    ['flushed headers', ({ res }) => [res.flushHeaders(), res.write('a'), res.end('b')]],
  ])('discards a response written with %s if COMMIT is rejected', async (_what, respond) => {
    const { url, ids } = await aRoute(async (exchange, { create, violateAtCommit }) => {
      await create('a');
      await violateAtCommit();
      exchange.res.setHeader('x-receipt', '1');
      respond(exchange);
    });

    const response = await post(url);

    expect([summaryOf(response), response.headers.get('x-receipt')]).toEqual(['500 rolled-back', null]);
    expect([await response.json(), await ids()]).toEqual([{ kind: 'rolled-back' }, []]);
  });

  it('commits the work of a handler that responds first, before the response leaves', async () => {
    const gate = createGate();
    const { url, ids } = await aRoute(async ({ res, send }, { create }) => {
      send(200);
      await create('first');
      await gate.pass();
      await create(`after ${res.socket?.bytesWritten} bytes`);
    });

    const summary = deliver(url);
    await gate.reached;
    const idsMeanwhile = await ids();
    gate.open();

    expect([idsMeanwhile, await summary, await ids()]).toEqual([[], '200 applied', ['after 0 bytes', 'first']]);
  });

  it('rolls back a handler that responds with 200 and then throws', async () => {
    const { url, ids, logs } = await aRoute(async ({ send }, { create }) => {
      send(200);
      await create('a');
      throw new Error('mail is down');
    });

    expect([await deliver(url), await ids()]).toEqual(['500 rolled-back', []]);
    expect(logs).toEqual([expect.stringContaining('mail is down')]);
  });

  it('rolls back a handler that throws, although the error handler would respond with 200', async () => {
    const { url, ids } = await aRoute((_exchange, { create }) => create('a').then(() => Promise.reject(new Error())));

    expect([await deliver(url), await ids()]).toEqual(['500 rolled-back', []]);
  });

  it.each<[string, (exchange: Exchange, app: Application) => Promise<unknown>]>([
    ['pipeline()', ({ res }) => pipeline(Readable.from(['o', 'k']), res)],
    ['the callback of end()', ({ res }) => new Promise<void>((resolve) => res.end('ok', resolve))],
    ['finished(), later', ({ res }, { client }) => client.query('select').then(finished.bind(res.end('ok'), res, {}))],
  ])('lets a handler await its own response with %s', async (_what, respond) => {
    const { url, ids } = await aRoute((exchange, app) => respond(exchange, app).then(() => app.create('a')));

    const response = await post(url);

    expect([summaryOf(response), await response.text(), await ids()]).toEqual(['200 applied', 'ok', ['a']]);
  });

  it.each([
    [200, '200 applied', [BODY]],
    [500, '500 rolled-back', []],
  ])("includes the writes of req.on('end') in a transaction that ends with %i", async (status, summary, rows) => {
    const { url, ids } = await aRoute(({ req, send }, { create }) => {
      let body = '';
      req.on('data', (chunk) => (body += chunk)).on('end', () => create(body).then(() => send(status)));
    });

    expect([await deliver(url), await ids()]).toEqual([summary, rows]);
  });

  it.each([
    ['an empty body', '', {}],
    ['4 MiB', 'é'.repeat(2 * 1024 * 1024), {}],
    ['a chunked body', 'é'.repeat(100_000), { 'transfer-encoding': 'chunked' }],
  ])('lets the handler read %s again', async (_what, body, framing) => {
    const { url } = await aRoute(async ({ req, send }) => send((await text(req)) === body ? 200 : 400));

    const sent = request(url, { method: 'POST', headers: { ...headersFor(body), ...framing } }).end(body);
    const [response] = await once(sent, 'response');

    expect([response.statusCode, response.resume().headers['oncehook-route']]).toEqual([200, 'v1 applied']);
  });

  it.each([
    ['a guarded', true],
    ['an unguarded', false],
  ])('keeps the 500 that a handler sent first, after %s attempt to send a 200', async (_what, isGuarded) => {
    const seen: boolean[] = [];
    const { url, ids } = await aRoute(async ({ res, send }, { create }) => {
      await create('a');
      seen.push(res.headersSent);
      send(500);
      seen.push(res.headersSent, res.writableEnded);
      if (!isGuarded || !res.headersSent) send(200);
    });

    const response = await post(url);

    expect([summaryOf(response), await response.json(), await ids()]).toEqual(['500 rolled-back', { status: 500 }, []]);
    expect(seen).toEqual([false, true, true]);
  });

  it('logs that a handler returned without responding, and ignores its response after the deadline', async () => {
    let respondLate: Exchange['send'] = () => expect.fail('The handler did not run.');
    const { url, logs, records } = await aRoute(({ send }) => {
      respondLate = send;
    });
    const deadline = epochMs(Date.now() - CLOCK_SKEW + 1500);

    expect([await deliver(url, { deadline }), await records()]).toEqual(['500 rolled-back', []]);
    expect(logs).toContainEqual(expect.stringContaining('returned without ending its response'));
    expect(() => respondLate(200)).not.toThrow();
  });

  it('rejects an altered body without running the handler', async () => {
    const { url, pool } = await aRoute(({ send }) => send(200));
    const acquired: unknown[] = [];
    pool.on('acquire', (client) => acquired.push(client));

    const response = await fetch(url, { method: 'POST', headers: headersFor(BODY), body: '{"amount":99}' });

    expect([summaryOf(response), acquired]).toEqual(['401 rejected altered', []]);
  });

  it.each([
    [false, '401 rejected missing', []],
    [true, '202 unmarked', ['a']],
  ])(
    'runs a callback-style handler for an unsigned request only if allowDirect is true (allowDirect: %s)',
    async (allowDirect, summary, rows) => {
      const { url, ids } = await aRoute(({ send }, { create }) => void create('a').then(() => send(202)), {
        allowDirect,
      });

      expect([summaryOf(await fetch(url, { method: 'POST' })), await ids()]).toEqual([summary, rows]);
    },
  );
});
