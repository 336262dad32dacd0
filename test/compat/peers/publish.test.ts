/** Runs release 0.4.0's worker and CLI on the rows of `publish`, after a rollback to a plain handler. */
import { expect, it } from 'vitest';
import type { Publication } from '../../../lambda/core/publication.ts';
import { hours } from '../../../lambda/core/time.ts';
import { defineSources, hmac, onceConsumer, publish } from '../../../lambda/oncehook.ts';
import { CONFIG, TABLES } from '../../support/config.ts';
import { aPublisher } from '../../support/flows/a-publisher.ts';
import { SHOP } from '../../support/flows/a-receiver.ts';
import { createTestSystem } from '../../support/history/test-system.ts';
import { EVENTS } from '../../support/receiver.ts';
import { invocationOf, loadRuntime, partsOf } from '../../support/releases/previous-runtime.ts';

const older = loadRuntime('0.4.0');

it('the 0.4.0 worker parks a partly published event, and a later redrive sends only the missing copy', async () => {
  const sent: [target: string, key: string][] = [];
  const down = new Set(['audit']);
  const h = await createTestSystem({
    sources: defineSources({ shop: { provider: hmac(SHOP), on: { paid: publish(['orders', 'audit']) } } }),
    targets: {
      checkBus: async () => undefined,
      send: async (target: string, { key }: Publication) =>
        down.has(target) ? { kind: 'failed', reason: 'down' } : { kind: 'accepted', id: `${sent.push([target, key])}` },
    },
  });
  await h.deliver('e1');
  h.clock.advance(hours(1));
  const runs: string[] = [];
  const paid = async ({ id }: { id: string }) => void runs.push(id);
  const sources = older.defineSources({ shop: { provider: older.hmac(SHOP), on: { paid } } });
  const work = older.createWorkFunction(CONFIG, { ...partsOf(h), sources, sqs: h.queues.client });
  const inbox = async () => older.createOperatorInbox({ client: h.stage.client, table: TABLES.inbox });
  const { context, printed } = h.operate();

  const message = h.queues.receive(EVENTS, 720_000);
  await work({ Records: [message] }, invocationOf(h));
  h.queues.delete(EVENTS, message?.messageId ?? '');
  await older.run('events show shop e1 --json --stack Test'.split(' '), {
    ...context,
    openDeployment: async () => ({ ...h.deployment, inbox }),
  });

  expect([runs, h.parked()]).toMatchObject([[], [{ parked: { reason: 'possibly-applied' } }]]);
  expect(printed.map((line) => JSON.parse(line))).toMatchObject([{ status: 'parked' }]);

  down.clear();
  await h.run('dlq redrive --all');
  await h.workAll();

  const key = sent[0]?.[1];
  expect(sent).toEqual([
    ['orders', key],
    ['audit', key],
  ]);
});

/** Computed by `buildPublication` of 0.5.0, whose bundle does not include `publish`. Readers store these keys. */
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
