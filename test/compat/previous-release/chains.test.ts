/** During a deployment, the previous release's consumer can receive a child, or a second copy of its parent. */
import { expect, it } from 'vitest';
import { hours } from '../../../lambda/oncehook.ts';
import { SHOP } from '../../support/flows/a-receiver.ts';
import { addTo, CURRENT, twoReleases } from '../../support/releases/two-releases.ts';

type Release = 'previous' | 'current';

it.each<[Release, Release, string]>([
  ['previous', 'current', 'e1'],
  ['current', 'previous', 'e1'],
  ['previous', 'previous', 'e1'],
  ['previous', 'current', 'e'.repeat(240)],
  ['current', 'previous', 'e'.repeat(256)],
])('a child is applied once if the %s release gets it, and the %s its copy (%#)', async (first, second, id) => {
  const s = await twoReleases({
    sources: ({ defineSources, hmac }) =>
      defineSources({ ledger: { provider: hmac(SHOP), on: { paid: async (_event, work) => work.emit('ship', {}) } } }),
    consumer: (runtime) =>
      runtime.onceConsumer(async ({ topic }, work) => {
        work.write(addTo(topic, 1));
        if (topic === 'ship' && runtime === CURRENT) work.emit('mail', {});
      }),
  });
  async function copyWaiting() {
    await s.dispatch();
    return s.queues.messages(s.urls.outbox).map(({ body, attributes }) => ({ body, attributes }));
  }
  await s.current.deliver('ledger', { id, type: 'paid' });
  const parents = await copyWaiting();
  await s.current.consume();
  const children = await copyWaiting();

  await s[first].consume();
  for (const { body, attributes } of [...parents, ...children]) s.queues.put(s.urls.outbox, body, attributes);
  await s[second].pass(hours(0.1));

  expect([children.length, await s.balances(), s.inQueue('outbox'), s.inQueue('outboxDlq')]).toEqual([
    1,
    { ship: 1, mail: 1 },
    [],
    [],
  ]);
});
