import { afterEach, expect, it, vi } from 'vitest';
import { defineSources, onceConsumer, standardWebhooks } from '../../../../lambda/oncehook.ts';
import { testReceiver, testSchedules } from '../../testing.ts';

afterEach(() => void vi.useRealTimers());

const sources = defineSources({
  shop: { provider: standardWebhooks(), on: { paid: async (_event, work) => work.emit('download', {}) } },
});

/** Runs a consumer that takes this long. Returns whether its signal has fired by then. */
async function download(seconds: number, options: { readonly consumeTimeoutSeconds?: number } = {}) {
  vi.useFakeTimers({ toFake: ['performance', 'setTimeout', 'clearTimeout'] });
  let isAborted: boolean | undefined;
  const consumer = onceConsumer({
    async download(_message, { signal }) {
      vi.advanceTimersByTime(seconds * 1000);
      isAborted = signal.aborted;
    },
  });
  await using receiver = await testReceiver({ sources, consumer, ...options });
  await receiver.send('shop', { type: 'paid' });
  await receiver.drain();
  return isAborted;
}

it('gives a consumer the 30 seconds that it has on AWS', async () => {
  expect([await download(20), await download(29.5)]).toEqual([false, true]);
});

it('fails the test if a consumer takes longer, and names the option', async () => {
  await expect(download(35)).rejects.toThrow(/longer than its 30 seconds.*consumeTimeoutSeconds/);
});

it('gives a consumer the time of consumeTimeoutSeconds', async () => {
  expect(await download(35, { consumeTimeoutSeconds: 300 })).toBe(false);
});

it.each([
  [3, 180],
  [300, 1800],
])('with a timeout of %i seconds, hides the message of a crashed consumer for %i', async (seconds, hidden) => {
  const consumer = onceConsumer({ async download() {} });
  const now = new Date('2027-01-15T06:00:00Z');
  const waits: number[] = [];

  await testSchedules({
    receiver: () => testReceiver({ sources, consumer, now, consumeTimeoutSeconds: seconds }),
    events: [{ source: 'shop', body: { type: 'paid' } }],
    check: (receiver) => waits.push((receiver.now.getTime() - now.getTime()) / 1000),
  });

  expect(waits).toContain(hidden);
});

it('refuses a timeout that the construct would refuse', async () => {
  await expect(download(0, { consumeTimeoutSeconds: 301 })).rejects.toThrow('consumeTimeoutSeconds');
});
