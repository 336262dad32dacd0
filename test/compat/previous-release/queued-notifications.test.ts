/** The previous release gave a batch of notifications no hash of the request's ID, and the current one does. */
import { expect, it } from 'vitest';
import { SHOP } from '../../support/flows/a-receiver.ts';
import { EVENTS } from '../../support/receiver.ts';
import { twoReleases } from '../../support/releases/two-releases.ts';

/** Over 100 entries, so that it is queued whole, and the worker computes their IDs. */
const BATCH = Array.from({ length: 101 }, () => ({ type: 'paid' }));

it.each([
  ['previous', 'current', /^body_[0-9a-f]{64}_\d+_\d{13}$/],
  ['current', 'previous', /^body_[0-9a-f]{64}_\d+_\d{13}_[0-9a-f]{8}$/],
] as const)('a batch that the %s release has queued keeps its IDs in the %s worker', async (first, second, form) => {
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
  await stack[first].deliver('ledger', BATCH);
  const queued = stack.queues.messages(EVENTS).map(({ body }) => body);

  await stack[second].pass(1000);
  // SQS can deliver the batch again, also to the other release.
  for (const body of queued) stack.queues.put(EVENTS, body, {});
  await stack[first].pass(1000);

  expect(queued).toHaveLength(1);
  expect(ids).toEqual(BATCH.map(() => expect.stringMatching(form)));
});
