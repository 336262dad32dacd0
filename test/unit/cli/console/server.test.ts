import { once } from 'node:events';
import { request } from 'node:http';
import { text } from 'node:stream/consumers';
import { expect, it, onTestFinished } from 'vitest';
import { listen } from '../../../../cli/console/server/listen.ts';
import { UserError } from '../../../../lambda/core/user-error.ts';
import { createManualClock } from '../../../support/manual-clock.ts';

/** A console on which every request that passes the checks gets status 422. */
async function aConsole({ canWrite = true, port = 0 } = {}) {
  const connect = () => Promise.reject(new UserError('reached AWS'));
  const server = await listen(
    { name: 'Shop', connect, canWrite, operator: 'ada', clock: createManualClock(), emulator: undefined },
    { port },
  );
  onTestFinished(server.close);
  const url = new URL(server.url);
  // Not fetch, which cannot set the Host header.
  async function call(path: string, headers: Record<string, string> = {}, body?: string) {
    const sent = request(new URL(path, url), { method: body === undefined ? 'GET' : 'POST', headers }).end(body);
    const [response] = await once(sent, 'response');
    return { status: response.statusCode, headers: response.headers, text: await text(response) };
  }
  return { url, origin: url.origin, call };
}

const KEYS = '{"keys":["stripe#evt_1"]}';

it('accepts requests from its own page, also through a forwarded port', async () => {
  const { call, origin } = await aConsole();

  expect(await call('api/events')).toMatchObject({ status: 422, text: 'reached AWS' });
  expect((await call('api/redrive', { origin }, KEYS)).status).toBe(422);
  expect((await call('api/redrive', { host: 'localhost:81', origin: 'http://localhost:81' }, KEYS)).status).toBe(422);
});

it('rejects a missing token and the token of another run', async () => {
  const [{ call }, other] = [await aConsole(), await aConsole()];

  for (const path of ['/', '/api/events', `${other.url.pathname}api/events`]) {
    expect(await call(path)).toMatchObject({ status: 404, text: expect.stringContaining('link is invalid') });
  }
});

it.each(['other.example', '127.0.0.1.other.example', 'notlocalhost'])('rejects the Host header %s', async (host) => {
  const { call } = await aConsole();

  expect((await call('api/events', { host })).status).toBe(403);
});

it.each(['https://other.example', 'http://127.0.0.1:1', 'null'])('rejects the Origin header %s', async (origin) => {
  const { call } = await aConsole();

  expect((await call('api/events', { origin })).status).toBe(403);
  expect((await call('api/redrive', { origin }, KEYS)).status).toBe(403);
});

it('rejects a write without an Origin header', async () => {
  const { call } = await aConsole();

  expect((await call('api/redrive', {}, KEYS)).status).toBe(403);
});

it.each(['api/redrive', 'api/discard'])('rejects %s when read-only', async (path) => {
  const { call, origin } = await aConsole({ canWrite: false });

  expect(await call(path, { origin }, KEYS)).toMatchObject({
    status: 403,
    text: expect.stringContaining('--allow-writes'),
  });
});

it.each(['', 'api/events', 'unknown'])('sends the security headers with %j', async (path) => {
  const { headers } = await (await aConsole()).call(path);

  expect(headers['content-security-policy']).toContain("default-src 'none'; script-src 'self';");
  expect(headers).toMatchObject({ 'cache-control': 'no-store', 'x-content-type-options': 'nosniff' });
});

it.each([
  ['api/events?status=parkd', undefined, 'Invalid status: use one of'],
  ['api/events?staus=parked', undefined, 'Invalid staus: there is no such filter'],
  ['api/events?status=parked&status=failed', undefined, 'takes one value'],
  ['api/events?from=yesterday', undefined, 'Invalid from: use an ISO 8601 date or time'],
  ['api/events?from=2026-02-01&to=2026-01-01', undefined, 'From must be earlier than To'],
  ['api/traffic?period=2y', undefined, 'Invalid period: use one of'],
  ['api/redrive', '{', 'must be JSON'],
  ['api/redrive', '{"keys":[]}', 'select at least one event'],
  ['api/discard', '{"keys":["a#b"],"by":"ada","reason":" "}', 'Invalid reason: a value is required'],
])('explains the invalid request %s %s', async (path, body, message) => {
  const { call, origin } = await aConsole();

  expect(await call(path, { origin }, body)).toMatchObject({ status: 400, text: expect.stringContaining(message) });
});

it('explains a port that is in use', async () => {
  const { url } = await aConsole();

  await expect(aConsole({ port: Number(url.port) })).rejects.toThrow('Choose another --port');
});
