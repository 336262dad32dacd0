/** Parked work that is easy to overlook stays visible. */
import { expect, it } from 'vitest';
import { UserError } from '../../../lambda/core/user-error.ts';
import { defineSources, hmac } from '../../../lambda/oncehook.ts';
import { SHOP } from '../../support/flows/a-receiver.ts';
import { aKeeper } from '../../support/history/a-keeper.ts';
import { HISTORY_QUEUE, noise } from '../../support/history/test-system.ts';
import { DEAD_LETTERS } from '../../support/receiver.ts';

it("history's cleanup parks an event although one of another type has finished under its ID", async () => {
  const k = await aKeeper();
  k.deploySources(defineSources({ shop: { provider: hmac(SHOP), on: { paid: async () => {} }, unhandled: 'park' } }));
  await k.deliver('e1', 'refunded').then(() => k.workAll());
  k.setOutage(true);
  await k.deliver('e1', 'paid');
  k.setOutage(false);
  for (const url of [DEAD_LETTERS, HISTORY_QUEUE])
    for (const { id } of k.queues.messages(url)) k.queues.delete(url, id);

  await k.passDays(15);

  expect(await k.json('dlq list')).toMatchObject([{ eventId: 'e1', reason: 'no-handler' }]);
});

it('a discard in the console names the entry that keeps a body from being erased', async () => {
  const k = await aKeeper({ isOff: true });
  await k.deliverBatch([0, 1].map((n) => ({ id: `e${n}`, type: 'broken', text: noise(9000) })));
  await k.workAll();

  const results = await k.call('discard', { keys: ['batch#e0'], by: 'ada', reason: 'request' });

  expect(JSON.stringify(results)).toContain('batch#e1 still needs it');
});

it('a parked webhook can be listed and discarded after deliverTo is removed', async () => {
  const k = await aKeeper();
  k.queues.put(k.dlqs.deliveries, '{}', { id: 'shop#e1#1', topic: 'receipt', target: 'crm' });
  await k.keep();
  const { queue } = k.deployment;
  k.deployment.queue = (name) => (name === 'deliveries' ? Promise.reject(new UserError('no queue')) : queue(name));
  const exitCodeOf = async (command: string) => (await k.run(`dlq ${command} --queue deliveries`)).code;

  expect(await k.json('dlq list --queue deliveries')).toMatchObject([{ target: 'crm' }]);
  expect([await exitCodeOf('redrive --all'), k.kept.size]).toEqual([1, 1]);
  expect([await exitCodeOf('discard --all --reason removed --yes'), k.kept.size]).toEqual([0, 0]);
  expect(await exitCodeOf('list')).toBe(1);
});
