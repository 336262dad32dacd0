/** 0.26.0 gave a batch of notifications no hash of the request's ID, and the current release does. */
import { expect, it } from 'vitest';
import { SHOP } from '../../support/flows/a-receiver.ts';
import { DEAD_LETTERS, EVENTS } from '../../support/receiver.ts';
import { loadBundle } from '../../support/releases/bundles.ts';
import { type Application, CURRENT, twoReleases } from '../../support/releases/two-releases.ts';

/** Over 100 entries, so that it is queued whole, and the worker computes their IDs. */
const BATCH = Array.from({ length: 101 }, () => ({ type: 'paid' }));

it('a batch that 0.26.0 has queued keeps its IDs', async () => {
  const ids: string[] = [];
  const stack = await twoReleases({
    sources: ({ defineSources, hmac }) =>
      defineSources({
        ledger: {
          provider: { ...hmac({ ...SHOP, id: 'body-hash', batch: '$' }), unnamed: 'delivery', parkEqualEntries: false },
          on: { paid: async ({ id }) => void ids.push(id) },
        },
      }),
  });
  await stack.earlier('0.26.0').deliver('ledger', BATCH);
  const queued = stack.queues.messages(EVENTS).map(({ body }) => body);

  await stack.earlier('0.26.0').pass(1000);
  // SQS can deliver the batch again.
  for (const body of queued) stack.queues.put(EVENTS, body, {});
  await stack.current.pass(1000);

  expect(queued).toHaveLength(1);
  expect(ids).toEqual(BATCH.map(() => expect.stringMatching(/^body_[0-9a-f]{64}_\d+_\d{13}$/)));
});

type Preset = (hmac: typeof CURRENT.hmac) => ReturnType<typeof CURRENT.hmac>;

it.each<[string, Preset]>([
  ["id: 'delivery'", (hmac) => hmac({ ...SHOP, batch: '$', id: 'delivery' })],
  [
    "unnamed: 'delivery'",
    (hmac) => ({ ...hmac({ ...SHOP, batch: '$', id: 'body-hash' }), unnamed: 'delivery', parkEqualEntries: false }),
  ],
])('a batch that was queued before its source got %s has the same IDs in both releases', async (_, changed) => {
  const ids: string[] = [];
  const using = (preset: Preset): Application => ({
    sources: ({ defineSources, hmac }) =>
      defineSources({ ledger: { provider: preset(hmac), on: { paid: async ({ id }) => void ids.push(id) } } }),
  });
  const stack = await twoReleases(using((hmac) => hmac({ ...SHOP, batch: '$', id: '$.id' })));
  await stack.previous.deliver('ledger', BATCH);
  const spare = stack.queues.messages(EVENTS)[0]?.body ?? expect.fail();

  await stack.on(loadBundle('runtime'), using(changed)).pass(1000);
  stack.queues.put(EVENTS, spare, {});
  await stack.on(CURRENT, using(changed)).pass(1000);

  expect(ids).toHaveLength(BATCH.length);
});

it("a spare copy of a MissingId dead letter is not applied again after the source got id: 'delivery'", async () => {
  const ids: string[] = [];
  const using = (id: '$.id' | 'delivery'): Application => ({
    sources: ({ defineSources, hmac }) =>
      defineSources({ ledger: { provider: hmac({ ...SHOP, id }), on: { paid: async ({ id }) => void ids.push(id) } } }),
  });
  const stack = await twoReleases(using('$.id'));
  await stack.previous.deliver('ledger', { type: 'paid' });
  await stack.previous.pass(1000);
  const { body, attributes } = stack.queues.messages(DEAD_LETTERS)[0] ?? expect.fail();
  expect(body).toContain('MissingId');

  for (const runtime of [loadBundle('runtime'), CURRENT]) {
    const release = stack.on(runtime, using('delivery'));
    stack.queues.put(DEAD_LETTERS, body, attributes);
    await release.run('dlq redrive --all --yes');
    await release.pass(1000);
    expect(ids).toHaveLength(1);
  }
});
