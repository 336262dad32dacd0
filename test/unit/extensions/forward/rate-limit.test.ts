import { expect, it } from 'vitest';
import { aForwarder, failing } from '../../../support/flows/a-forwarder.ts';

it('rateLimit paces the requests of an ordered forwarding rule, including its retries', async () => {
  const order = { resource: () => 'sub_1', sequence: ({ id }: { readonly id: string }) => Number(id) };
  const { receiver, send, requests } = await aForwarder(failing(429), {
    rule: { order, rateLimit: { perSecond: 0.01 } },
  });
  for (const id of ['2', '3', '1']) await send(id);

  const [rejected] = await receiver.advance(99_000);
  expect(requests).toHaveLength(1);
  const outcomes = await receiver.drain();

  expect(rejected?.error?.message).toContain('rateLimit');
  expect(outcomes.map(({ id, outcome }) => `${id} ${outcome}`)).toEqual([
    '3 processed',
    '1 superseded',
    '2 superseded',
  ]);
  expect(requests).toHaveLength(2);
});
