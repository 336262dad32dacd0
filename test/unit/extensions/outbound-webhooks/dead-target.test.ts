import { expect, it } from 'vitest';
import type { PostResult } from '../../../../lambda/core/ports.ts';
import { epochMs, hours, seconds } from '../../../../lambda/core/time.ts';
import { createDeliver } from '../../../../lambda/extensions/outbound-webhooks/deliver.ts';
import { createManualClock } from '../../../support/manual-clock.ts';
import { seededRandom } from '../../../support/simulated-time.ts';
import { aDeliverer, aMessage, anInvocation, aTarget } from './a-deliverer.ts';

const TARGETS = ['dead', 'healthy'].map((name) => aTarget({ name, url: `https://${name}.example.com` }));
const TIMEOUT: PostResult = { kind: 'no-answer', reason: 'TIMEOUT' };
const OK: PostResult = { kind: 'answered', status: 200, retryAfter: undefined };

async function afterOne(answer: PostResult) {
  const deliverer = aDeliverer(TARGETS);
  const send = (target: string, receives = 1) => deliverer.deliver(aMessage({ target }, { receives }), anInvocation());
  deliverer.controls.answer = answer;
  await send('dead');
  deliverer.controls.answer = OK;
  return { ...deliverer, send };
}

it('pauses requests to a target that timed out for three times its timeout, and still sends to other targets', async () => {
  const { send, clock, hidden } = await afterOne(TIMEOUT);

  expect([await send('dead'), await send('healthy')]).toEqual(['keep', 'done']);
  expect(hidden.at(-1)).toBe(30_000);
  clock.advance(30_000);
  expect(await send('dead')).toBe('done');
});

it('does not skip a target that responded with an error', async () => {
  const { send } = await afterOne({ ...OK, status: 500 });

  expect(await send('dead')).toBe('done');
});

it('does not skip a target that timed out if the message is on its last receive', async () => {
  const { send } = await afterOne(TIMEOUT);

  expect([await send('dead', 56), await send('dead', 57)]).toEqual(['keep', 'done']);
});

it('serves a healthy target within 10 s during an hour of timeouts at another, even without fair queueing', async () => {
  const { deps } = aDeliverer(TARGETS);
  const chance = { ...deps.chance, random: seededRandom(1) };
  // One message a second for each target, delivered in the order in which they become visible.
  const queue = Array.from({ length: 3600 }, (_, n) =>
    TARGETS.map(({ name }) => ({ target: name, visibleAt: n * 1000, receives: 1 })),
  ).flat();
  const instances = Array.from({ length: 50 }, () => {
    const clock = createManualClock(epochMs(0));
    const deliver = createDeliver({
      ...deps,
      clock,
      chance,
      async post({ url, timeout }) {
        clock.advance(url.includes('dead') ? timeout : 40);
        return url.includes('dead') ? TIMEOUT : OK;
      },
      visibility: {
        async hide({ receives }, wait) {
          const retry = { target: 'dead', visibleAt: clock.now() + wait, receives: receives + 1 };
          const next = queue.findIndex(({ visibleAt }) => visibleAt > retry.visibleAt);
          if (retry.visibleAt < hours(1) && next >= 0) queue.splice(next, 0, retry);
        },
      },
    });
    return { clock, deliver };
  });

  let longestWait = 0;
  for (let message = queue.shift(); message !== undefined; message = queue.shift()) {
    const { target, visibleAt, receives } = message;
    const { clock, deliver } = instances.reduce((a, b) => (b.clock.now() < a.clock.now() ? b : a));
    clock.set(epochMs(Math.max(clock.now(), visibleAt) + 20));
    if (target === 'healthy') longestWait = Math.max(longestWait, clock.now() - visibleAt);
    await deliver(aMessage({ target }, { receives }), anInvocation());
  }

  expect(longestWait).toBeLessThanOrEqual(seconds(10));
});
