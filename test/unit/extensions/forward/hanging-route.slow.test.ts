import { expect, it } from 'vitest';
import type { PostResult } from '../../../../lambda/core/ports.ts';
import { epochMs } from '../../../../lambda/core/time.ts';
import { createForwardHandler } from '../../../../lambda/extensions/forward/handler.ts';
import { readForwardOptions } from '../../../../lambda/extensions/forward/options.ts';
import { defineSources, stripe } from '../../../../lambda/oncehook.ts';
import { testReceiver } from '../../../../packages/local/testing/test-receiver.ts';

/** Sends an event every ten seconds for five minutes, and returns the seconds between the route's requests. */
async function gapsBetweenRequests(name: string, exactlyOnce: boolean, reason: string): Promise<readonly number[]> {
  const times: number[] = [];
  const post = async (): Promise<PostResult> => {
    times.push(receiver.now.getTime() / 1000);
    return { kind: 'no-answer', reason };
  };
  const deps = { post, secret: async () => 'secret', wallClock: { now: () => epochMs(Date.now()) } };
  const options = readForwardOptions({ secret: 'app', exactlyOnce, timeoutSeconds: 30 });
  const handle = createForwardHandler(deps, `https://app.example.com/${name}-${reason}`, options);
  const sources = defineSources({ shop: { provider: stripe(), on: { '*': handle } } });
  await using receiver = await testReceiver({ sources, redirectSdk: false });
  for (let n = 0; n < 30; n += 1) {
    await receiver.send('shop', { id: `evt_${n}`, type: 'invoice.paid' });
    await receiver.advance(10_000);
  }
  return times.slice(1, 5).map((at, n) => at - (times[n] ?? 0));
}

it.each([
  ['events', false],
  ['probes', true],
])('a route whose %s keep timing out is skipped for up to three timeouts', async (name, exactlyOnce) => {
  expect(await gapsBetweenRequests(name, exactlyOnce, 'TIMEOUT')).toEqual([10, 60, 90, 90]);
});

it('a route that refuses connections is always skipped for ten seconds', async () => {
  expect(await gapsBetweenRequests('events', false, 'ECONNREFUSED')).toEqual([10, 10, 10, 10]);
});
