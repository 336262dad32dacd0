/** Runs the previous release's worker and CLI on the rows of `publish`, after a rollback to a plain handler. */
import { expect, it } from 'vitest';
import type { Publication } from '../../../lambda/core/publication.ts';
import { hours } from '../../../lambda/core/time.ts';
import { defineSources, hmac, publish } from '../../../lambda/oncehook.ts';
import { CONFIG, TABLES } from '../../support/config.ts';
import { EVENTS } from '../../support/receiver.ts';
import { aHistory } from '../../unit/history/a-history.ts';
import { SHOP } from '../../unit/receive/a-receiver.ts';
import { invocationOf, loadRuntime, partsOf } from './previous-runtime.ts';

const previous = loadRuntime('84e760b0');

it('the previous worker parks a partly published event, and a later redrive sends only the missing copy', async () => {
  const sent: [target: string, key: string][] = [];
  const down = new Set(['audit']);
  const h = await aHistory({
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
  const sources = previous.defineSources({ shop: { provider: previous.hmac(SHOP), on: { paid } } });
  const work = previous.createWorkFunction(CONFIG, { ...partsOf(h), sources, sqs: h.queues.client });
  const inbox = async () => previous.createOperatorInbox({ client: h.stage.client, table: TABLES.inbox });
  const { context, printed } = h.operate();

  const message = h.queues.receive(EVENTS, 720_000);
  await work({ Records: [message] }, invocationOf(h));
  h.queues.delete(EVENTS, message?.messageId ?? '');
  await previous.run('events show shop e1 --json --stack Test'.split(' '), {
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
