import { afterAll, describe, expect, it, onTestFinished } from 'vitest';
import {
  type DurationMs,
  defineSources,
  type Handler,
  hmac,
  hours,
  onceConsumer,
  Permanent,
  RetryLater,
} from '../../../lambda/oncehook.ts';
import { fromPglite, postgres } from '../../../lambda/postgres.ts';
import { testReceiver } from '../../../packages/local/testing.ts';
import { startPglite } from '../../support/pglite.ts';

const provider = hmac({ header: 'x-signature', id: '$.id', type: '$.type', redelivers: true });
const emit: Handler = async (_event, work) => work.emit('paid', {});
const pglite = await startPglite();
const db = postgres(() => fromPglite(pglite));
afterAll(() => pglite.close());
let lastId = 0;

describe.each(['handler', 'consumer', 'SQL handler', 'SQL consumer'])('a %s that calls an API', (kind) => {
  async function sendDuringOutage(retryFor: DurationMs | undefined, error: Error = new Error('the API is down')) {
    const api: { error: Error | undefined; successes: number } = { error, successes: 0 };
    const call = async (): Promise<void> => {
      if (api.error !== undefined) throw api.error;
      api.successes += 1;
    };
    const isSql = kind.startsWith('SQL');
    const handle = isSql ? db.handler(call) : call;
    const receiver = await testReceiver({
      sources: defineSources({
        shop: { provider, on: { paid: kind.endsWith('handler') ? { handle, retryFor } : emit } },
      }),
      consumer: isSql ? db.consumer(call, { retryFor }) : onceConsumer(call, { retryFor }),
      postgres: isSql ? [{ db, database: fromPglite(pglite) }] : [],
    });
    onTestFinished(receiver.close);
    const start = receiver.now.getTime();
    await receiver.send('shop', { id: `evt_${++lastId}`, type: 'paid' });
    const drain = async () => {
      await receiver.drain();
      return {
        parked: receiver.parked.map(({ reason }) => reason),
        hours: (receiver.now.getTime() - start) / hours(1),
      };
    };
    return { receiver, api, drain };
  }

  it('outlasts a six-hour outage and applies the event once', async () => {
    const { receiver, api, drain } = await sendDuringOutage(hours(20));

    await receiver.advance(hours(6));
    api.error = undefined;

    expect([(await drain()).parked, api.successes]).toEqual([[], 1]);
  });

  it.each([0.001, 20, 72])('is parked exactly when retryFor ends after %d hours', async (period) => {
    const { drain } = await sendDuringOutage(hours(period));

    expect(await drain()).toEqual({ parked: ['retry-period-ended'], hours: expect.closeTo(period, 3) });
  });

  it('gets a new period after a redrive', async () => {
    const { receiver, drain } = await sendDuringOutage(hours(2));
    await drain();

    receiver.redrive();

    expect(await drain()).toEqual({ parked: ['retry-period-ended'], hours: expect.closeTo(4) });
  });

  it('keeps its retry period across RetryLater waits', async () => {
    const { receiver, api, drain } = await sendDuringOutage(hours(3));

    for (const next of [new RetryLater(600, 'busy'), new Error('down again')]) {
      await receiver.advance(hours(1));
      api.error = next;
    }

    expect(await drain()).toEqual({ parked: ['retry-period-ended'], hours: expect.closeTo(3) });
  });

  it('gets its full retry period even if RetryLater waits began a day earlier', async () => {
    const later = new RetryLater(3600, 'busy');
    const { receiver, api, drain } = await sendDuringOutage(hours(20), later);

    await receiver.advance(hours(22.5));
    api.error = new Error('down');
    await receiver.advance(hours(1));
    api.error = later;

    expect((await drain()).hours).toBeGreaterThan(42);
  });

  it('waits longer than 24 hours on RetryLater if retryFor is longer', async () => {
    const { drain } = await sendDuringOutage(hours(48), new RetryLater(3600, 'busy'));

    expect(await drain()).toEqual({ parked: ['retry-later-too-long'], hours: expect.closeTo(48) });
  });

  it('is parked at once by Permanent', async () => {
    const { drain } = await sendDuringOutage(hours(20), new Permanent('no such account'));

    expect(await drain()).toEqual({ parked: ['permanent'], hours: 0 });
  });

  it('is parked after 20 hours without retryFor', async () => {
    const { drain } = await sendDuringOutage(undefined);

    expect(await drain()).toEqual({ parked: ['retry-period-ended'], hours: expect.closeTo(20) });
  });

  if (kind.endsWith('consumer')) {
    it('waits 24 hours on RetryLater(30)', async () => {
      const { drain } = await sendDuringOutage(undefined, new RetryLater(30, 'busy'));

      expect(await drain()).toEqual({ parked: ['retry-later-too-long'], hours: expect.closeTo(24, 1) });
    });
  }
});

it('rejects a retryFor as long as the dedup window', async () => {
  const sources = defineSources({ shop: { provider, retryFor: hours(24), on: { paid: emit } } });

  await expect(testReceiver({ sources, dedupWindowDays: 1 })).rejects.toThrow('must be shorter than dedupWindowDays');
});
