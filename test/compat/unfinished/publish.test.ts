/** Published events keep their keys, and each target gets an event once. */
import { expect, it } from 'vitest';
import type { Publication, Targets } from '../../../lambda/core/publication.ts';
import { defineSources, type Handler, hmac, hours, onceConsumer, publish } from '../../../lambda/oncehook.ts';
import { aPublisher } from '../../support/flows/a-publisher.ts';
import { SHOP } from '../../support/flows/a-receiver.ts';
import { createTestSystem } from '../../support/history/test-system.ts';
import { type Application, CURRENT, twoReleases } from '../../support/releases/two-releases.ts';
import { storedStates } from './stored-states.ts';

const { open } = storedStates('publish');

/** An application that publishes to `orders` and `audit`, except the target that is down. */
function publishing(sent: [target: string, key: string][], down?: string): Application {
  const targets: Targets = {
    checkBus: async () => undefined,
    send: async (target, { key }) =>
      target === down ? { kind: 'failed', reason: 'down' } : { kind: 'accepted', id: `${sent.push([target, key])}` },
  };
  const on = { paid: publish(['orders', 'audit']) };
  return { targets, sources: () => defineSources({ shop: { provider: hmac(SHOP), on } }) };
}

it('a partly published event that a plain handler has parked is sent only to the target that lacks it', async () => {
  const sent: [target: string, key: string][] = [];
  const h = await open(
    ['possibly-applied', 'partly published'],
    () => twoReleases(publishing(sent)),
    async ({ on, clock }, runtime) => {
      const before: typeof sent = [];
      await on(CURRENT, publishing(before, 'audit')).deliver('shop', { id: 'e1', type: 'paid' });
      clock.advance(hours(1));
      const paid: Handler = async () => {};
      const sources = () => runtime.defineSources({ shop: { provider: runtime.hmac(SHOP), on: { paid } } });
      await on(runtime, { sources }).work();
      return before[0]?.[1];
    },
  );
  expect(h.parked()).toMatchObject([{ parked: { reason: 'possibly-applied' } }]);

  await h.run('dlq redrive --all');
  await h.current.work();

  expect(sent).toEqual([['audit', h.observed]]);
});

/** Computed by release 0.5.0. Readers store these keys. */
const KEYS = {
  event: '93e64080151f165817b682de84ffd7ae2538065c302e85715b1e1300ab86bf2e',
  replayedEvent: 'bc3fca2ee738f22e069c37c6b92515a8bf7937d1ec7c64eed3597743fa4b965c',
  message: 'c2ebf434aedd0d276473bed5f4b9a64651d2413dc10e50d044b123bdda7b3432',
};

it('an event and its replay are published under the keys of 0.5.0', async () => {
  const keys: string[] = [];
  const h = await createTestSystem({
    sources: defineSources({ shop: { provider: hmac(SHOP), on: { paid: publish('orders') } } }),
    targets: {
      checkBus: async () => undefined,
      send: async (_target: string, { key }: Publication) => ({ kind: 'accepted', id: `${keys.push(key)}` }),
    },
  });

  await h.deliver('e1');
  await h.run('events replay shop e1 --reason resend --yes');
  await h.workAll();

  expect(keys).toEqual([KEYS.event, KEYS.replayedEvent]);
});

it('a message is published under the key of 0.5.0', async () => {
  const consumer = onceConsumer(publish('audit'));
  const { receiver, send } = await aPublisher(async (_event, work) => void work.emit('receipt', {}), { consumer });

  await send('e1');
  await receiver.drain();

  expect(receiver.published.map(({ key }) => key)).toEqual([KEYS.message]);
});
