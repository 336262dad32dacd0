import { describe, expect, it } from 'vitest';
import { MAX_RECEIVES } from '../../../lambda/contract.ts';
import { paceReceives } from '../../../lambda/core/retry-period.ts';
import { days, milliseconds, plus, toIso } from '../../../lambda/core/time.ts';
import { defineSources, type Handler, hmac, hours, onceConsumer } from '../../../lambda/oncehook.ts';
import { aConsumer } from '../../support/flows/a-consumer.ts';
import { SHOP } from '../../support/flows/a-receiver.ts';
import { createTestSystem } from '../../support/history/test-system.ts';
import { lostResponse } from '../../support/protocol.ts';
import { MAX_ATTEMPTS } from '../../support/receiver.ts';

const provider = hmac(SHOP);
const fail = () => Promise.reject(new Error('the API is down'));

async function failingOnce() {
  const handler: { run: Handler } = { run: fail };
  const paid: Handler = (event, work) => handler.run(event, work);
  const app = await createTestSystem({
    sources: defineSources({ shop: { provider, retryFor: hours(20), on: { paid } } }),
  });
  await app.deliver('e1');
  async function passHours(count: number): Promise<void> {
    for (let n = 0; n < count; n += 1) {
      app.clock.advance(hours(1));
      await app.workAll();
    }
  }
  const reasons = () => app.parked().map(({ parked }) => parked?.reason);
  return { ...app, handler, passHours, reasons, in20Hours: () => toIso(plus(app.clock.now(), hours(20))) };
}

describe('an event with retryFor', () => {
  it('shows its retry deadline until it is parked', async () => {
    const { run, json, in20Hours, passHours } = await failingOnce();
    const until = in20Hours();
    await passHours(6);

    expect((await run('events show shop e1')).printed).toContain(`  retried     until ${until}`);
    expect((await run('inbox show shop e1')).printed).toContain(`  retried until  ${until}`);
    await passHours(14);
    const [parked] = await json('events show shop e1');
    expect([parked.parkReason, parked.retryUntil]).toEqual(['retry-period-ended', undefined]);
  });

  it('keeps its period when the provider sends a duplicate', async () => {
    const { json, deliver, in20Hours, passHours } = await failingOnce();
    const retryUntil = in20Hours();
    await passHours(6);

    await deliver('e1');

    expect(await json('events show shop e1')).toMatchObject([{ retryUntil }]);
  });

  it('starts a new period after a replay', async () => {
    const { run, json, handler, workAll, in20Hours, passHours } = await failingOnce();
    handler.run = async () => {};
    await passHours(30);
    handler.run = fail;

    await run('events replay shop e1 --yes --reason test');
    await workAll();

    expect(await json('events show shop e1')).toMatchObject([{ status: 'failed', retryUntil: in20Hours() }]);
  });

  it('is parked after maxAttempts crashes, whatever the number of earlier failures', async () => {
    const { handler, clock, work, passHours, reasons } = await failingOnce();
    await passHours(6);

    for (let n = 0; n < MAX_ATTEMPTS; n += 1) {
      clock.advance(hours(1));
      await new Promise((crash) => {
        handler.run = () => new Promise(() => crash(undefined));
        void work();
      });
    }
    await passHours(1);

    expect(reasons()).toEqual(['crashes']);
  });

  it('is not retried forever if no commit gets a response', async () => {
    const { handler, stage, passHours, reasons } = await failingOnce();
    handler.run = async (_event, work) => work.emit('paid', {});
    stage.intercept(({ name }) => (name === 'TransactWriteItemsCommand' ? { before: lostResponse() } : undefined));

    await passHours(19);
    expect(reasons()).toEqual([]);
    await passHours(MAX_ATTEMPTS + 1);
    expect(reasons()).toEqual(['crashes']);
  });

  it.each([MAX_RECEIVES.events, MAX_RECEIVES.consumer])(
    'is retried for three days within %i receives, even if jitter always picks a zero delay',
    (limit) => {
      const delays = Array.from({ length: limit - 1 }, (_, n) => paceReceives(milliseconds(0), n + 1, limit, days(3)));

      expect(delays.reduce((total: number, delay) => total + delay, 0)).toBeGreaterThan(days(3));
    },
  );
});

describe('a FIFO group with retryFor', () => {
  async function aGroup(size: number, outageHours: number) {
    const applied: string[] = [];
    let hour = 0;
    const { put, round, clock, queue } = await aConsumer(
      async ({ id }) => (hour < outageHours ? fail() : void applied.push(id)),
      { isFifo: true, options: { retryFor: hours(20) } },
    );
    for (let n = 0; n < size; n += 1) put({ id: `shop#e${n}#1`, group: 'acct-1' });
    for (; queue.waiting.length > 0; hour += 1) {
      await round();
      clock.advance(hours(1));
    }
    return { applied, deadLetters: queue.deadLetters, took: hours(hour) };
  }

  it('stays in order through a six-hour outage', async () => {
    expect(await aGroup(3, 6)).toMatchObject({ applied: ['shop#e0#1', 'shop#e1#1', 'shop#e2#1'], deadLetters: [] });
  });

  it('is dead-lettered long before SQS would delete its last messages', async () => {
    const { deadLetters, took } = await aGroup(20, Number.POSITIVE_INFINITY);

    expect(deadLetters).toHaveLength(20);
    expect(took).toBeLessThan(days(8));
  });
});

describe('the retryFor option', () => {
  it("of a rule overrides its source's", () => {
    const on = { plain: fail, own: { handle: fail, retryFor: hours(72) } };

    const rules = defineSources({ shop: { provider, retryFor: hours(20), on } }).get('shop')?.rules;

    expect([rules?.get('plain')?.retryFor, rules?.get('own')?.retryFor]).toEqual([hours(20), hours(72)]);
  });

  it.each([0, 20, 999, hours(72) + 1, Number.NaN, '20h'])('rejects %s', (given) => {
    const retryFor = given as never;
    const problem = /retryFor .*hours\(72\)/;

    expect(() => defineSources({ shop: { provider, retryFor, on: { paid: fail } } })).toThrow(problem);
    expect(() => defineSources({ shop: { provider, on: { paid: { handle: fail, retryFor } } } })).toThrow(problem);
    expect(() => onceConsumer(fail, { retryFor })).toThrow(problem);
  });

  it("cannot be combined with onFailure: 'ask-provider'", () => {
    const shop = { provider, onFailure: 'ask-provider', retryFor: hours(1), on: { paid: fail } } as const;

    expect(() => defineSources({ shop })).toThrow("retryFor cannot be combined with onFailure 'ask-provider'");
  });
});
