import { describe, expect, it } from 'vitest';
import { toIso } from '../../../../lambda/core/time.ts';
import { newRecord } from '../../../../lambda/extensions/history/records/history-record.ts';
import { defineSources, hmac } from '../../../../lambda/oncehook.ts';
import { DATED } from '../../../support/history/a-shared-id.ts';
import { createTestSystem, HISTORY_QUEUE, isHistoryCall } from '../../../support/history/test-system.ts';

async function aQueuedSource() {
  const h = await createTestSystem();
  return {
    ...h,
    deliver: (type = 'paid') => h.deliver('e1', type, {}, 'queued'),
    record: () => h.services.history?.read('queued#e1'),
    /** The DynamoDB requests that `act` causes. */
    async requestsOf(act: () => Promise<unknown>): Promise<readonly string[]> {
      const before = h.stage.calls.length;
      await act();
      const names = { GetItemCommand: 'read', UpdateItemCommand: 'write' } as Record<string, string>;
      return h.stage.calls.slice(before).map((call) => (isHistoryCall(call) ? `${names[call.name]}` : 'inbox'));
    },
  };
}

it('a receiver with history opens a connection for each of the two first writes before its first delivery', async () => {
  const h = await createTestSystem();
  // The first instance of a release also records its keys.
  await h.makeReady();
  const start = h.stage.calls.length;

  await h.makeReady();

  expect(h.stage.calls.slice(start).map(({ name }) => name)).toEqual(['GetItemCommand', 'GetItemCommand']);
});

it('a recent duplicate writes no history on the instance that has seen it, until 1,000 other keys have followed', async () => {
  const h = await createTestSystem();
  h.deploySources(defineSources({ shop: { provider: hmac(DATED), on: { paid: async () => {} } } }));
  const at = toIso(h.clock.now());
  const deliver = (id: string) => h.sendSigned('shop', { body: JSON.stringify({ id, type: 'paid', at }) });
  async function requestsOfDuplicate(): Promise<readonly string[]> {
    const before = h.stage.calls.length;
    await deliver('first');
    return h.stage.calls.slice(before).map((call) => (isHistoryCall(call) ? 'history' : 'inbox'));
  }
  await deliver('first');

  for (let n = 0; n < 999; n += 1) await deliver(`e${n}`);
  expect(await requestsOfDuplicate()).toEqual(['inbox']);

  await deliver('last');
  expect((await requestsOfDuplicate()).toSorted()).toEqual(['history', 'inbox']);
});

describe('history requests for a queued event', () => {
  it('reads the record of a new event once', async () => {
    const h = await aQueuedSource();

    expect(await h.requestsOf(h.deliver)).toEqual(['write']);
    expect(await h.requestsOf(h.workAll)).toEqual(['inbox', 'read', 'inbox', 'write']);
    expect(await h.record()).toMatchObject({ state: 'finished', expiresAt: expect.any(Number) });
  });

  it('leaves a finished record finished while its duplicate waits, and then records the delivery', async () => {
    const h = await aQueuedSource();
    await h.deliver();
    await h.workAll();

    expect(await h.requestsOf(h.deliver)).toEqual(['write']);
    expect(await h.record()).toMatchObject({ state: 'finished' });
    expect(await h.requestsOf(h.workAll)).toEqual(['inbox', 'read', 'write']);
    expect(await h.record()).toMatchObject({ state: 'finished', redeliveredAt: [h.clock.now()] });
  });

  it('suspends the expiry of a finished record when a redelivery is claimed again', async () => {
    const h = await aQueuedSource();
    await h.deliver();
    await h.workAll();
    await h.passDays(20);
    h.deployFailing('paid');

    await h.deliver();
    await h.workAll();

    expect(await h.record()).toMatchObject({ state: 'queued', expiresAt: undefined });
  });

  it('keeps an erasure that happens between the claim and the last write', async () => {
    const h = await aQueuedSource();
    await h.deliver();
    h.stage.intercept(({ name }) => {
      if (name !== 'TransactWriteItemsCommand') return undefined;
      h.stage.intercept(undefined);
      return { wait: erase() };
    });
    async function erase(): Promise<void> {
      const record = await h.record();
      const erased = { at: h.clock.now(), by: 'robin', reason: 'request' };
      if (record !== undefined) await h.services.history?.save({ ...record, erased, tags: [] }, 'erase');
    }

    await h.workAll();

    expect(await h.record()).toMatchObject({ state: 'finished', erased: { by: 'robin' }, tags: [] });
    expect((await h.items())[0]).not.toHaveProperty('payload');
  });
});

describe("history requests for a batch's entries", () => {
  const entries = (count: number) =>
    Array.from({ length: count }, (_, n) => ({ id: `e${n}`, type: 'paid', customer: 'cus_7' }));

  it.each([20, 300])('are two for each of %i entries, and a few for the batch', async (count) => {
    const h = await createTestSystem();
    const start = h.stage.calls.length;

    await h.deliverBatch(entries(count));
    if (count > 100) await h.work().then(() => h.workAll(HISTORY_QUEUE));
    await h.workAll();

    expect(h.stage.calls.length - start - 4 * count).toBeLessThanOrEqual(5 + count / 50);
    expect(await h.json('events list --source batch --status processed --limit 1000')).toHaveLength(count);
    expect(await h.services.history?.read('batch#e7')).toMatchObject({ state: 'finished', tags: ['cus_7'] });
  });

  it('are as many if the entries are applied before their queued records are written', async () => {
    const h = await createTestSystem();
    const start = h.stage.calls.length;

    await h.deliverBatch(entries(100));
    await h.workAll();
    await h.workAll(HISTORY_QUEUE);

    const bodyWrites = h.stage.calls.filter((call) => isHistoryCall(call) && call.name === 'PutItemCommand').length;
    expect(h.stage.calls.length - start - bodyWrites).toBe(4 * 100 + 1);
    expect(await h.services.history?.read('batch#e7')).toMatchObject({ state: 'finished', tags: ['cus_7'] });
  });

  it("keep the tombstone that an erasure created before the entry's record", async () => {
    const h = await createTestSystem();
    h.setOutage(true);
    await h.deliverBatch(entries(1));
    h.setOutage(false);
    h.clock.advance(10_000);
    const erased = { at: h.clock.now(), by: 'robin', reason: 'request' };
    const record = newRecord('batch#e0', { types: ['paid'], receivedAt: h.clock.now(), itemIndex: 0 }, 30);
    await h.services.history?.save({ ...record, erased }, 'erase');

    await h.workAll();

    expect(await h.services.history?.read('batch#e0')).toMatchObject({ erased, tags: [], bodyId: undefined });
  });

  it('store no body for a redelivery whose entries are all erased', async () => {
    const h = await createTestSystem();
    await h.deliverBatch(entries(3));
    await h.workAll();
    await h.run('events erase --tag cus_7 --reason request --yes');
    h.clock.advance(1000);

    await h.deliverBatch(entries(3));
    await h.workAll();

    expect((await h.items()).filter((item) => 'payload' in item)).toEqual([]);
  });
});
