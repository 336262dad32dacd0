/** Runs release 0.4.0's worker on tenants' messages, after a rollback to a source of the same name without tenants. */
import { expect, it } from 'vitest';
import { encodeEnvelope } from '../../../lambda/core/queue/envelope-codec.ts';
import { encodeRetryMessage } from '../../../lambda/core/queue/retry-message.ts';
import { hours } from '../../../lambda/core/time.ts';
import type { Handler } from '../../../lambda/oncehook.ts';
import { CONFIG } from '../../support/config.ts';
import { SHOP } from '../../support/flows/a-receiver.ts';
import { envelopeOf, type Order, tenantSources } from '../../support/flows/a-tenant-worker.ts';
import { createTestSystem, HISTORY_QUEUE } from '../../support/history/test-system.ts';
import { HISTORY_CONFIG } from '../../support/history-table.ts';
import { createMemoryBodies } from '../../support/memory-bodies.ts';
import { EVENTS } from '../../support/receiver.ts';
import { invocationOf, loadRuntime, partsOf } from '../../support/releases/previous-runtime.ts';

const older = loadRuntime('0.4.0');

async function twoReleases() {
  const api = { isDown: false };
  const runs: (string | undefined)[] = [];
  const handle: Handler<Order> = async ({ tenant }, work) => {
    runs.push(tenant);
    if (api.isDown) throw new Error('down');
    work.alsoOnce('o7');
    const keys = [
      await work.step('a', async (key) => key),
      await work.step('b', async (key) => key, { key: 'event-id' }),
    ];
    work.emit('noted', { keys, object: work.objectKey('a.pdf') }, { group: 'o7' });
  };
  const order = { resource: () => 'o7', sequence: () => 1, scope: 'orders' };
  const definition = {
    on: { paid: { handle, order, serialize: () => 'o7' } },
    rateLimit: { perSecond: 9, key: () => 'k' },
  };
  const h = await createTestSystem({ sources: tenantSources(definition) });
  const source = { ...definition, provider: older.hmac(SHOP) };
  const work = older.createWorkFunction(CONFIG, {
    ...partsOf(h),
    sources: older.defineSources({ shop: source, market: source, plain: source }),
    sqs: h.queues.client,
    history: { ...HISTORY_CONFIG, objects: createMemoryBodies().objects },
  });
  return {
    ...h,
    api,
    runs,
    put: (name: string) => h.queues.put(EVENTS, encodeEnvelope(envelopeOf(name, '1001', h.clock.now()))),
    /** Gives the 0.4.0 worker one message, and returns whether it kept that message. */
    async isKeptByPrevious(queue: string = EVENTS): Promise<boolean> {
      const message = h.queues.receive(queue, 720_000);
      if (message === undefined) throw new Error('no message is visible');
      const { batchItemFailures } = await work({ Records: [message] }, invocationOf(h));
      return batchItemFailures.length > 0;
    },
  };
}

it("the 0.4.0 worker leaves a tenant's event unread, and the current one then applies it", async () => {
  const h = await twoReleases();
  h.put('shop/acme');

  expect([
    await h.isKeptByPrevious(),
    h.runs,
    h.stage.calls.filter(({ name }) => name !== 'CreateTableCommand'),
  ]).toEqual([true, [], []]);

  h.clock.advance(hours(2));
  await h.workAll();
  expect([h.runs, h.finalOutcomes()]).toEqual([['acme'], [{ eventId: '1001', kind: 'processed' }]]);
});

it("the 0.4.0 worker runs no handler for the retry message of a tenant's event", async () => {
  const h = await twoReleases();
  h.api.isDown = true;
  h.put('shop/acme');
  await h.workAll();
  h.api.isDown = false;

  h.queues.put(EVENTS, encodeRetryMessage('shop/acme#1001'));

  expect([await h.isKeptByPrevious(), h.runs]).toEqual([true, ['acme']]);
  h.clock.advance(hours(2));
  await h.workAll();
  expect([h.runs, h.parked()]).toEqual([['acme', 'acme'], []]);
});

it("the 0.4.0 worker keeps a tenant's queued history write for the current one", async () => {
  const h = await twoReleases();
  h.setOutage(true);
  h.put('shop/acme');
  await h.workAll();
  h.setOutage(false);

  expect([await h.isKeptByPrevious(HISTORY_QUEUE), await h.items()]).toEqual([true, []]);

  h.clock.advance(hours(2));
  await h.workAll(HISTORY_QUEUE);
  expect(await h.items()).toMatchObject([{ id: { S: 'shop/acme#1001' } }]);
});

it('a source without tenants has the same keys, messages and DynamoDB requests in both releases', async () => {
  const [current, earlier] = [await twoReleases(), await twoReleases()];
  const traceOf = async ({ stage, items }: typeof current) => ({
    requests: stage.calls.map(({ name }) => name).toSorted(),
    keys: [...(await stage.items('inbox')), ...(await stage.items('sequences'))].map(
      ({ id, resource }) => id ?? resource,
    ),
    outbox: await stage.items('outbox'),
    envelopes: (await items()).map(({ envelope }) => envelope),
  });
  for (const h of [current, earlier]) h.put('plain');

  await current.workAll();
  await earlier.isKeptByPrevious();

  const trace = await traceOf(current);
  expect(trace).toEqual(await traceOf(earlier));
  expect([trace.keys.length, trace.outbox.length, trace.envelopes.length]).toEqual([6, 1, 1]);
});
