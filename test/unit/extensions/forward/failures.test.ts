import { afterEach, describe, expect, it, vi } from 'vitest';
import { hours, milliseconds, seconds } from '../../../../lambda/core/time.ts';
import { mayStillRun } from '../../../../lambda/extensions/forward/response-verdict.ts';
import { type Hooks, svix } from '../../../../lambda/oncehook.ts';
import { aForwarder, attemptOf, failing } from '../../../support/flows/a-forwarder.ts';
import type { Respond } from '../../../support/route-server.ts';

const marked = (mark: string) => ({ 'oncehook-route': `v1 ${mark}` });

afterEach(() => void vi.unstubAllEnvs());

describe('a failed request to a forwarding route', () => {
  it.each([
    [308, { location: '/other' }, 'Redirects are not followed'],
    [404, {}, "Check the URL's path"],
    [400, {}, 'the secret "app"'],
    [500, {}, "application's log"],
    [401, marked('rejected wrong-secret'), 'the secret "app"'],
    [500, marked('misconfigured missing-table'), 'oncehook postgres schema'],
    [500, marked('misconfigured no-transactions'), 'supports transactions'],
    [500, marked('misconfigured constructor'), 'reported "constructor"'],
    [200, marked('rolled-back'), 'rolled back'],
  ])(
    'with status %i and the headers %j has its cause named in the error, and the event is applied once that is fixed',
    async (status, headers, advice) => {
      const { receiver, requests, send, url } = await aForwarder(failing(status, headers));

      await send();
      const outcomes = await receiver.drain();

      expect(outcomes).toMatchObject([
        { outcome: 'failed', error: { name: 'ForwardFailed' } },
        { outcome: 'processed' },
      ]);
      expect(outcomes[0]?.error?.message).toMatch(new RegExp(`responded with ${status}\\..*${advice}`));
      expect(JSON.stringify(outcomes)).not.toMatch(new RegExp(`jo@example|${new URL(url).pathname}`));
      expect(requests).toHaveLength(2);
    },
  );

  it.each([
    ['busy', 'ForwardFailed'],
    ['database-unavailable', 'DatabaseUnavailable'],
  ])('does not count as an attempt when db.route reports %s', async (mark, name) => {
    const { receiver, send } = await aForwarder(failing(503, marked(mark)));

    await send();

    expect(await receiver.drain()).toMatchObject([
      { outcome: 'retry-later', error: { name } },
      { outcome: 'processed' },
    ]);
  });

  it('parks the event at once if the route committed part of its writes', async () => {
    const { receiver, send } = await aForwarder(failing(500, marked('misconfigured incomplete-record')));

    await send();

    expect(await receiver.drain()).toMatchObject([{ outcome: 'parked', reason: 'possibly-applied' }]);
  });

  it.each([
    ['1800', 1800],
    ['999999', 3600],
  ])('with Retry-After %s is repeated after %i seconds', async (asked, wait) => {
    const { receiver, send } = await aForwarder(failing(429, { 'retry-after': asked }));

    await send();

    expect(await receiver.advance(seconds(wait - 1))).toMatchObject([{ outcome: 'failed' }]);
    expect(await receiver.advance(seconds(2))).toMatchObject([{ outcome: 'processed' }]);
  });

  it.each([
    [{}, 20],
    [{ retryFor: hours(2) }, 2],
  ])('under a rule with the options %j parks the event after %i hours', async (rule, period) => {
    const { receiver, send } = await aForwarder(failing(500, {}, Number.POSITIVE_INFINITY), { rule });

    await send();
    await receiver.advance(hours(period - 0.1));
    const early = receiver.parked;
    await receiver.advance(hours(1));

    expect([early.length, receiver.parked.length]).toEqual([0, 1]);
  });

  it('appears as an exception in the around hook, which can neither suppress it nor fail a successful request', async () => {
    const seen: unknown[] = [];
    const around: Hooks['around'] = (_event, next) =>
      next().then(
        () => Promise.reject(new Error('after the request')),
        (error) => seen.push(error.name),
      );
    const { receiver, send } = await aForwarder(failing(500), { hooks: { around } });

    await send();

    expect(await receiver.drain()).toMatchObject([{ outcome: 'failed' }, { outcome: 'processed' }]);
    expect(seen).toEqual(['ForwardFailed']);
  });
});

describe('forward sends no request', () => {
  it('with an undecodable secret', async () => {
    const { receiver, requests, send } = await aForwarder(undefined, {
      provider: svix(),
      secrets: { app: 'not base64!' },
    });

    await send();
    const [first] = await receiver.advance(0);

    expect(first?.error?.message).toContain('The secret "app" is empty or not base64.');
    expect(requests).toEqual([]);
  });

  it('to a loopback address from a deployed function', async () => {
    // Set the Lambda environment variable in a microtask: after the secret is read, but before the address is checked.
    const url = (routeUrl: string) => {
      queueMicrotask(() => vi.stubEnv('AWS_LAMBDA_FUNCTION_NAME', 'work'));
      return routeUrl;
    };
    const { receiver, requests, send } = await aForwarder(undefined, { url, options: { allowPrivateNetwork: true } });

    await send();
    const [first] = await receiver.advance(0);

    expect(first?.error?.message).toMatch(/ADDRESS_REFUSED.*loopback works only locally/);
    expect(requests).toEqual([]);
  });

  it.each([
    ['TIMEOUT', 'http:'],
    ['trusted certificate', 'https:'],
  ])('for a short time after an earlier request got no response (cause: %s)', async (cause, protocol) => {
    const url = (routeUrl: string) => routeUrl.replace('http:', protocol);
    const { receiver, send, server } = await aForwarder(() => {}, {
      url,
      options: { timeoutSeconds: protocol === 'http:' ? 1 : 30 },
    });
    let connections = 0;
    server.on('connection', () => connections++);

    for (const id of ['a', 'b', 'c']) await send(id);
    const outcomes = await receiver.advance(0);

    const error = { message: expect.stringContaining(cause) };
    expect(outcomes).toMatchObject(['failed', 'retry-later', 'retry-later'].map((outcome) => ({ outcome, error })));
    expect(connections).toBeLessThanOrEqual(1);
  });
});

it('a route that is unreachable for six hours gets each event once afterward', async () => {
  let protocol = 'https:';
  const { receiver, requests, send } = await aForwarder(undefined, { url: (url) => url.replace('http:', protocol) });

  for (const id of ['a', 'b', 'c']) await send(id);
  await receiver.advance(hours(6));
  protocol = 'http:';
  await receiver.advance(hours(1));

  expect(receiver.parked).toEqual([]);
  expect(requests.map(({ body }) => JSON.parse(body.toString()).id).sort()).toEqual(['a', 'b', 'c']);
});

describe('forward with the serialize option', () => {
  const rule = { serialize: () => 'cus_1' };

  it('retries with a higher lock epoch if db.route rejects the request for having a lower one', async () => {
    const stored = Date.now() + hours(1000);
    const { receiver, requests, send } = await aForwarder(failing(409, marked(`lower-epoch ${stored}`)), { rule });

    await send();
    const outcomes = await receiver.drain();

    expect(outcomes.map(({ outcome }) => outcome)).not.toContain('failed');
    expect((await attemptOf(requests[1])).lock).toEqual({ key: expect.stringContaining('cus_1'), epoch: stored + 1 });
  });

  it.each<[string, boolean, Respond]>([
    ['a lost response', true, (response, count) => (count === 1 ? response.destroy() : response.end())],
    ["a gateway's timeout", true, failing(504)],
    ["the route's own 504", false, failing(504, marked('rolled-back'))],
    ['an error', false, failing(500)],
  ])(
    'after %s holds the lock only if the route may still be running (lock held: %s)',
    async (_case, isHeld, respond) => {
      const { receiver, requests, send } = await aForwarder(respond, { rule });

      await send('a');
      await send('b');
      await receiver.advance(0);

      expect(requests).toHaveLength(isHeld ? 1 : 2);
    },
  );
});

it.each([
  [502, 999, {}, false],
  [502, 1000, {}, true],
  [503, 999, {}, false],
  [503, 30_000, {}, true],
  [503, 30_000, marked('busy'), false],
  [500, 30_000, {}, false],
])(
  'a %i response that took %i ms, with the headers %j, shows whether the route may still be running (result: %s)',
  (status, ms, headers, expected) => {
    const response = { kind: 'answered', status, retryAfter: undefined, headers, duration: milliseconds(ms) } as const;

    expect(mayStillRun(response)).toBe(expected);
  },
);
