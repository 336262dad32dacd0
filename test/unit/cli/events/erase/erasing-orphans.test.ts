import { gzipSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { shopPreset } from '../../../../support/flows/a-receiver.ts';
import { ANN, anUntaggedMailer } from '../../../../support/history/a-buyer.ts';
import { HISTORY_QUEUE, isHistoryCall, noise } from '../../../../support/history/test-system.ts';
import type { Call } from '../../../../support/memory-dynamodb/interception.ts';
import { ann, deliver, deployBatch, erase, other, type Shop, statesIn } from './an-erasure.ts';

describe('a body that was stored for a delivery whose duplicate then created the record', () => {
  /** The first delivery waits between its body and its record, which is also where a crash would leave it. */
  async function race(m: Shop, send: () => Promise<unknown>, resend = send): Promise<void> {
    const [reached, released] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
    m.stage.intercept((call) => {
      if (!isHistoryCall(call) || call.name !== 'UpdateItemCommand') return undefined;
      reached.resolve();
      return { wait: released.promise };
    });
    const first = send();
    await reached.promise;
    m.stage.intercept(() => undefined);
    m.clock.advance(1000);
    await resend();
    released.resolve();
    await first.then(() => m.pass(1));
  }

  it.each([
    ['an entry', 'batch a', (m: Shop) => m.deliverBatch([ann])],
    ['a large event', 'queued a', (m: Shop) => m.deliver('a', 'paid', { ...ann, notes: noise(30_000) }, 'queued')],
  ])('is erased with %s', async (_what, name, send) => {
    const m = await anUntaggedMailer();
    await race(m, () => send(m));

    expect([(await m.run(erase(name, ''))).code, await m.placesOf(ANN)]).toEqual([0, []]);
  });

  it.each([
    ['plain', (body: string) => ({ body })],
    ['compressed', (body: string) => ({ body: gzipSync(body), headers: { 'content-encoding': 'gzip' } })],
  ])('is erased if it is another %s batch with the entry', async (_kind, encode) => {
    const m = await anUntaggedMailer();
    await deliver(m, [other('c')]);
    const regrouped = () => m.sendSigned('batch', encode(JSON.stringify([other('c'), ann])));
    await race(m, regrouped, () => m.deliverBatch([ann]));

    expect((await m.run(erase('batch a', ''))).code).toBe(0);
    expect((await m.items()).filter((item) => 'payload' in item)).toHaveLength(1);
    expect(await statesIn(m)).toEqual({ 'batch#a': 'processed erased', 'batch#c': 'processed' });
  });

  it.each([
    ['an entry', [ann]],
    ['a whole batch', Array(101).fill(ann)],
  ])('is not confused with an equal body that is recorded for %s', async (_what, batch) => {
    const m = await anUntaggedMailer();
    deployBatch(m, shopPreset({ batch: '$', id: 'delivery' }));
    for (const _ of [1, 2]) await m.deliverBatch(batch).then(() => m.clock.advance(120_000));
    const [{ eventId }] = await m.json('events list');

    await m.run(erase(`batch ${eventId}`, ''));

    expect(Object.values(await statesIn(m)).sort()).toEqual(['queued', 'queued erased']);
    expect(await m.placesOf(ANN)).toContain('history');
  });
});

describe('a batch with the entry, whose other record', () => {
  const isRecordOfC = (call: Call) =>
    isHistoryCall(call) && call.name === 'UpdateItemCommand' && Object(call.input).Key.id.S === 'batch#c';
  async function expectLeftUntilRecorded(m: Shop, record: () => Promise<unknown>): Promise<void> {
    const { code, notes } = await m.run(erase('batch a', ''));
    await record().then(() => m.pass(1));

    expect([code, notes]).toEqual([2, expect.stringContaining('has not recorded its other events yet')]);
    expect((await m.run('events show batch c --body')).body).toContain('cus_c');
    expect([(await m.run(erase('batch a'))).code, await m.placesOf(ANN)]).toEqual([0, []]);
  }

  it('is in the history queue, stays and is reported', async () => {
    const m = await anUntaggedMailer();
    await deliver(m, [ann]);
    m.stage.intercept((call) => (isRecordOfC(call) ? { before: new Error('unavailable') } : undefined));
    await m.deliverBatch([other('c'), ann]);
    m.stage.intercept(() => undefined);
    m.clock.advance(600_000);

    await expectLeftUntilRecorded(m, () => m.workAll(HISTORY_QUEUE));
  });

  it('is being written, stays and is reported', async () => {
    const m = await anUntaggedMailer();
    await deliver(m, [ann]);
    const [reached, released] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
    m.stage.intercept((call) => {
      if (!isRecordOfC(call)) return undefined;
      reached.resolve();
      return { wait: released.promise };
    });
    const delivery = m.deliverBatch([other('c'), ann]);
    await reached.promise;

    await expectLeftUntilRecorded(m, () => Promise.all([released.resolve(), delivery]));
  });
});
