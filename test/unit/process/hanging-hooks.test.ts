/** `forward` and `publish` limit their own requests, but not the user's code around them. */
import { describe, expect, it } from 'vitest';
import type { HttpPost } from '../../../lambda/core/ports.ts';
import { hours } from '../../../lambda/core/time.ts';
import { createForwardHandler } from '../../../lambda/extensions/forward/handler.ts';
import { readForwardOptions } from '../../../lambda/extensions/forward/options.ts';
import { ROUTE_MARK_HEADER } from '../../../lambda/extensions/forward/protocol/route-mark.ts';
import { publish } from '../../../lambda/oncehook.ts';
import { aHangingApi, CURRENT } from '../../support/flows/a-hanging-api.ts';
import { isProbe } from '../../support/route-server.ts';

/** `sent` has the idempotency key of each request. */
async function aSender(
  store: 'forward' | 'publish',
  hangsIn: 'before' | 'after' | 'body',
  { status = 200, exactlyOnce = false } = {},
) {
  const h = await aHangingApi('queued');
  const callAt = async (place: typeof hangsIn) => place === hangsIn && h.api.call(place);
  const forwarded: unknown[] = [];
  const post: HttpPost = async ({ headers, body }) => {
    if (isProbe({ body: Buffer.from(body) }))
      return { kind: 'answered', status: 200, retryAfter: undefined, headers: { [ROUTE_MARK_HEADER]: 'v1 ready' } };
    forwarded.push(new Headers(headers).get('idempotency-key'));
    return { kind: 'answered', status, retryAfter: undefined };
  };
  const deps = { post, secret: async () => 'a secret of the route', wallClock: h.clock };
  const paid =
    store === 'forward'
      ? createForwardHandler(deps, 'https://app.example/hooks', readForwardOptions({ secret: 'app', exactlyOnce }))
      : publish('orders', { body: ({ body }) => callAt('body').then(() => body) });
  async function around(_event: unknown, next: () => Promise<unknown>) {
    await callAt('before');
    await next().finally(() => callAt('after'));
  }
  h.deploy(CURRENT, { on: { paid } }, hangsIn === 'body' ? {} : { around });
  await h.start();
  return { ...h, sent: store === 'forward' ? forwarded : h.published };
}

describe.each([
  ['forward', 'before'],
  ['publish', 'before'],
  ['publish', 'after'],
  ['publish', 'body'],
] as const)('code that hangs beside %s (%s)', (store, hangsIn) => {
  it('is retried until it recovers after six hours', async () => {
    const h = await aSender(store, hangsIn);
    await h.pass(hours(6));
    const lastError = { name: 'AttemptTimedOut', message: expect.stringContaining(`${store}()`) };
    expect(await h.unfinished()).toMatchObject({ lastError });

    h.api.state = 'works';
    await h.pass(hours(4.5));

    expect([await h.unfinished(), h.reasons()]).toEqual([undefined, []]);
    expect(h.sent).toEqual([expect.any(String)]);
  });

  it('is parked when retryFor ends, and is not reported as unsent', async () => {
    const h = await aSender(store, hangsIn);

    await h.pass(hours(21));

    expect(h.reasons()).toEqual(['retry-period-ended']);
    expect(h.api.calls.length).toBeLessThanOrEqual(12);
    expect(await h.unfinished()).not.toHaveProperty('unsentBy');
  });
});

describe('a hook that hangs after the route has responded', () => {
  it.each([false, true])('is limited by maxAttempts after a 200 (exactlyOnce: %s)', async (exactlyOnce) => {
    const h = await aSender('forward', 'after', { exactlyOnce });

    await h.pass(hours(21));

    expect([h.sent.length, new Set(h.sent).size, h.reasons()]).toEqual([5, 1, ['crashes']]);
  });

  it('is limited by retryFor after a 500', async () => {
    const h = await aSender('forward', 'after', { status: 500 });

    await h.pass(hours(21));

    expect(h.reasons()).toEqual(['retry-period-ended']);
  });
});
