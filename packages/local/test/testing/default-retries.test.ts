import { expect, it } from 'vitest';
import { defineSources, type Handler, hmac, hours, onceConsumer } from '../../../../lambda/oncehook.ts';
import { testReceiver } from '../../testing.ts';

const provider = hmac({ header: 'x-signature', id: '$.id', type: '$.type', redelivers: true });

/** An event, and the message of another, each call an API that is down. */
async function anOutage(source: object = {}, options: { maxAttempts?: number } = {}) {
  const api = { isUp: false, calls: [] as string[] };
  const call = (name: string) => async () => {
    if (!api.isUp) throw new Error('503');
    api.calls.push(name);
  };
  const emit: Handler = async (_event, work) => work.emit('ship', {});
  const sources = defineSources({ shop: { provider, on: { paid: call('event'), packed: emit }, ...source } });
  const receiver = await testReceiver({ sources, consumer: onceConsumer({ ship: call('message') }), ...options });
  await receiver.send('shop', { id: '1', type: 'paid' });
  await receiver.send('shop', { id: '2', type: 'packed' });
  return { api, receiver, reasons: () => receiver.parked.map(({ source, reason }) => `${source} ${reason}`).sort() };
}

it.each([1, 19])('without options, an event and a message outlast an outage of %i hours', async (count) => {
  const { api, receiver, reasons } = await anOutage();
  await using _ = receiver;
  await receiver.advance(hours(count));
  api.isUp = true;

  await receiver.advance(hours(1));

  expect([api.calls.sort(), reasons()]).toEqual([['event', 'message'], []]);
});

it('without options, both are parked after 20 hours', async () => {
  const { receiver, reasons } = await anOutage();
  await using _ = receiver;

  await receiver.advance(hours(20.1));

  expect(reasons()).toEqual(['outbox: retry-period-ended', 'shop retry-period-ended']);
});

it.each([
  ['a rule without retryFor', {}, ['shop max-attempts']],
  ['no rule with retryFor', { retryFor: hours(2) }, []],
])('an explicit maxAttempts limits %s', async (_case, source, expected) => {
  const { receiver, reasons } = await anOutage(source, { maxAttempts: 5 });
  await using _ = receiver;

  await receiver.advance(hours(1));

  expect(reasons()).toEqual(expected);
});

it('under ask-provider, an event is parked at its fifth delivery', async () => {
  const { receiver, reasons } = await anOutage({ onFailure: 'ask-provider' });
  await using _ = receiver;

  for (let n = 0; n < 4; n += 1) await receiver.send('shop', { id: '1', type: 'paid' });

  expect(reasons()).toEqual(['shop max-attempts']);
});
