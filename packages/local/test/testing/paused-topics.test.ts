import { beforeEach, expect, it, vi } from 'vitest';
import { defineSources, type Handler, hours, onceConsumer, standardWebhooks } from '../../../../lambda/oncehook.ts';
import { testReceiver } from '../../testing.ts';

beforeEach(() => {
  const warn = vi.spyOn(console, 'warn').mockReturnValue();
  return () => warn.mockRestore();
});

/** A shop whose carrier forgets idempotency keys, so that every request that it accepts ships. */
async function aShop(groupOf = (order: number) => `customer-${order % 5}`) {
  const carrier = { isDown: false, requests: 0, shipped: [] as number[] };
  const paid: Handler<{ readonly order: number }> = async ({ body: { order } }, work) =>
    work.emit('order.ship', { order }, { group: groupOf(order) });
  const receiver = await testReceiver({
    outboxFifo: true,
    sources: defineSources({ shop: { provider: standardWebhooks(), on: { paid } } }),
    consumer: onceConsumer({
      async 'order.ship'({ payload }: { readonly payload: { readonly order: number } }, work) {
        await work.step('ship', async (_key) => {
          carrier.requests += 1;
          if (carrier.isDown) throw new Error('503');
          carrier.shipped.push(payload.order);
        });
      },
    }),
  });
  return { receiver, carrier, pay: (order: number) => receiver.send('shop', { type: 'paid', order }) };
}

it('after a pause in a 30-hour outage, each later order ships once and in order, with no check by hand', async () => {
  const { receiver, carrier, pay } = await aShop();
  await using _ = receiver;
  const orders = Array.from({ length: 60 }, (_, n) => n);
  carrier.isDown = true;
  let requestsBeforePause = 0;

  for (const order of orders) {
    if (order === 2) {
      receiver.pauseTopic('order.ship');
      requestsBeforePause = carrier.requests;
    }
    await pay(order);
    await receiver.advance(hours(0.5));
  }
  expect([carrier.requests, receiver.parked]).toEqual([requestsBeforePause, []]);
  carrier.isDown = false;
  receiver.resumeTopic('order.ship');
  await receiver.drain();

  const ofCustomer = (list: readonly number[], n: number) => list.filter((order) => order % 5 === n);
  for (const n of [0, 1, 2, 3, 4]) expect(ofCustomer(carrier.shipped, n)).toEqual(ofCustomer(orders.slice(2), n));
  // The pause could not stop the clock of the first hour's two calls.
  expect(receiver.parked.map(({ reason }) => reason)).toEqual(['unconfirmed', 'unconfirmed']);

  receiver.redrive();
  await receiver.drain();
  expect(carrier.shipped).toHaveLength(58);
  receiver.redrive({ id: receiver.parked[0]?.id ?? '', processUnconfirmed: true });
  await receiver.drain();
  expect([carrier.shipped.length, receiver.parked.length]).toEqual([59, 1]);
});

it.each(['order.ship', '*'])(
  'drain() leaves the messages of %s waiting, and advance() can park them',
  async (topic) => {
    const { receiver, carrier, pay } = await aShop();
    await using _ = receiver;
    receiver.pauseTopic(topic);
    await pay(1);

    await receiver.drain();
    expect(receiver.parked).toEqual([]);
    await receiver.advance(hours(7 * 24));
    expect(receiver.parked).toMatchObject([{ reason: 'rate-limited', error: { name: 'TopicPaused' } }]);
    receiver.resumeTopic(topic);
    receiver.redrive();
    await receiver.drain();

    expect([carrier.shipped, receiver.parked]).toEqual([[1], []]);
  },
);

it('refuses to pause a topic that the consumer does not have', async () => {
  await using receiver = (await aShop()).receiver;

  expect(() => receiver.pauseTopic('order.shp')).toThrow(/Unknown topic "order.shp".*order.ship/);
});

it.each(['pause', 'rateLimit'])('a redrive that confirms a failed call repeats it once after a %s', async (wait) => {
  const calls: number[] = [];
  const paid: Handler<{ readonly order: number }> = async ({ body }, work) => work.emit('order.ship', body);
  await using receiver = await testReceiver({
    sources: defineSources({ shop: { provider: standardWebhooks(), on: { paid } } }),
    consumer: onceConsumer({
      'order.ship': {
        rateLimit: { perSecond: wait === 'pause' ? 100 : 1 / 60 },
        async handle({ payload }: { readonly payload: { readonly order: number } }, work) {
          await work.step('ship', async (_key) => {
            calls.push(payload.order);
            return { error: { status: 401 } };
          });
        },
      },
    }),
  });
  for (const order of [1, 2]) await receiver.send('shop', { type: 'paid', order });
  await receiver.advance(hours(1));
  expect(receiver.parked.map(({ error }) => error?.name)).toEqual(['FailedCall', 'FailedCall']);

  if (wait === 'pause') receiver.pauseTopic('order.ship');
  receiver.redrive({ processUnconfirmed: true });
  await receiver.advance(hours(1));
  receiver.resumeTopic('order.ship');
  await receiver.drain();
  expect(calls.toSorted()).toEqual([1, 1, 2, 2]);
  receiver.redrive();
  await receiver.drain();

  expect([calls.length, receiver.parked.length]).toEqual([4, 2]);
});

it("confirms the call of an event's step", async () => {
  let calls = 0;
  const paid: Handler = async (_event, work) => {
    await work.step('pay', async (_key) => {
      if (++calls === 1) throw new Error('504');
    });
  };
  const sources = defineSources({ shop: { provider: standardWebhooks(), on: { paid } } });
  await using receiver = await testReceiver({ sources, maxAttempts: 1 });
  await receiver.send('shop', { type: 'paid' });
  await receiver.advance(hours(24));
  receiver.redrive();
  await receiver.drain();
  expect([calls, receiver.parked[0]?.reason]).toEqual([1, 'unconfirmed']);

  receiver.redrive({ processUnconfirmed: true });

  expect([(await receiver.drain()).at(-1)?.outcome, calls]).toEqual(['processed', 2]);
});
