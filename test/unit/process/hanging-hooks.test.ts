/** `forward` and `publish` limit their own requests, but not the user's code around them. */
import { describe, expect, it } from 'vitest';
import type { HttpPost } from '../../../lambda/core/ports.ts';
import { hours } from '../../../lambda/core/time.ts';
import { createForwardHandler } from '../../../lambda/forward/handler.ts';
import { readForwardOptions } from '../../../lambda/forward/options.ts';
import { publish } from '../../../lambda/oncehook.ts';
import { aHangingApi, CURRENT } from './a-hanging-api.ts';

/** `sent` has the idempotency key of each request. */
async function aSender(store: 'forward' | 'publish', hangsIn: 'before' | 'after' | 'body') {
  const h = await aHangingApi('queued');
  const callAt = async (place: typeof hangsIn) => place === hangsIn && h.api.call(place);
  const forwarded: unknown[] = [];
  const post: HttpPost = async ({ headers }) => {
    forwarded.push(new Headers(headers).get('idempotency-key'));
    return { kind: 'answered', status: 200, retryAfter: undefined };
  };
  const deps = { post, secret: async () => 'a secret of the route', wallClock: h.clock };
  const paid =
    store === 'forward'
      ? createForwardHandler(deps, 'https://app.example/hooks', readForwardOptions({ secret: 'app' }))
      : publish('orders', { body: ({ body }) => callAt('body').then(() => body) });
  async function around(_event: unknown, next: () => Promise<unknown>) {
    await callAt('before');
    await next();
    await callAt('after');
  }
  h.deploy(CURRENT, { on: { paid } }, hangsIn === 'body' ? {} : { around });
  await h.start();
  return { ...h, sent: store === 'forward' ? forwarded : h.published };
}

describe.each([
  ['forward', 'before'],
  ['forward', 'after'],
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
    expect([...new Set(h.sent)]).toEqual([expect.any(String)]);
    // A published copy is recorded at once, but a route's response only when the hook has returned.
    expect(h.sent).toHaveLength(store === 'forward' && hangsIn === 'after' ? h.api.calls.length : 1);
  });

  it('is parked when retryFor ends, and is not reported as unsent', async () => {
    const h = await aSender(store, hangsIn);

    await h.pass(hours(21));

    expect(h.reasons()).toEqual(['retry-period-ended']);
    expect(h.api.calls.length).toBeLessThanOrEqual(12);
    expect(await h.unfinished()).not.toHaveProperty('unsentBy');
  });
});
