/** Parked work that is easy to overlook stays visible. */
import { expect, it } from 'vitest';
import { days } from '../../../lambda/core/time.ts';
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

it("history's cleanup parks the other events if one's body cannot be read, and then fails", async () => {
  const k = await aKeeper();
  const ids = Array.from({ length: 60 }, (_, n) => `e${n}`);
  await k.deliver('large', 'broken', { text: noise(500_000) });
  for (const id of ids) await k.deliver(id, 'broken');
  await k.workAll(HISTORY_QUEUE);
  for (const { id } of k.queues.messages(DEAD_LETTERS)) k.queues.delete(DEAD_LETTERS, id);
  k.clock.advance(days(15));
  const { get } = k.objects;
  k.objects.get = () => Promise.reject(new Error('AccessDenied'));

  await expect(k.cleanUp()).rejects.toThrow('AccessDenied');

  k.objects.get = get;
  expect(await k.json('dlq list')).toHaveLength(ids.length);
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

/** Replaces the row of `shop#e1` with a marker that has the same type and payload, and reserves the ID for another event. */
async function replaceWithMarker(k: Awaited<ReturnType<typeof aKeeper>>): Promise<void> {
  k.deploy('broken');
  await k.deliver('e2', 'broken');
  const rows = await k.stage.items('inbox');
  const [own, other] = ['shop#e1', 'shop#e2'].map((key) => rows.find(({ id }) => id === key));
  await k.stage.put('inbox', {
    ...other,
    id: 'shop#e1',
    eventId: 'e1',
    bodyHash: own?.['bodyHash'],
    markerOf: 'shop#e2',
  });
}

it("history's cleanup parks an event although its ID has a marker", async () => {
  const k = await aKeeper();
  await k.deliver('e1', 'broken');
  for (const { id } of k.queues.messages(DEAD_LETTERS)) k.queues.delete(DEAD_LETTERS, id);
  k.clock.advance(days(15));
  await replaceWithMarker(k);

  await k.cleanUp();

  expect(k.parked()).toMatchObject([{ eventId: 'e1' }]);
});

it('the keeper does not take a marker for the row of a parked event', async () => {
  const k = await aKeeper();
  await k.deliver('e1', 'broken');
  await replaceWithMarker(k);

  expect(await k.review()).toMatchObject({ ParkedEvents: 1 });
});
