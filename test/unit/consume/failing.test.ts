import { describe, expect, it } from 'vitest';
import type { MessageHandler } from '../../../lambda/authoring/once-consumer.ts';
import { toIso } from '../../../lambda/core/time.ts';
import { Permanent, RetryLater } from '../../../lambda/oncehook.ts';
import { aConsumer, addAmount, ID } from '../../support/flows/a-consumer.ts';
import { T0 } from '../../support/manual-clock.ts';
import { lostResponse, sdkError } from '../../support/protocol.ts';

const MINUTE = 60_000;
const HOUR = 60 * MINUTE;

const throwing =
  (error: unknown): MessageHandler<never> =>
  async () => {
    throw error;
  };

describe('a message that fails', () => {
  it('is dead-lettered with its reason after 20 hours, and its row is parked', async () => {
    const { put, round, clock, queue, rows } = await aConsumer(throwing(new Error('boom')));
    put({ group: 'acct-1' });

    for (let n = 0; n < 5; n += 1) {
      await round();
      clock.advance(5 * HOUR);
    }

    expect(queue.waiting).toEqual([]);
    expect(queue.hides.map(({ ms }) => ms)).toEqual([15_000, 30_000, 60_000, 120_000]);
    expect(queue.deadLetters).toMatchObject([
      {
        by: 'consumer',
        body: '{"amount":5}',
        attributes: {
          id: ID,
          topic: 'receipt.requested',
          group: 'acct-1',
          createdAt: toIso(T0),
          reason: 'retry-period-ended',
        },
      },
    ]);
    expect(await rows()).toMatchObject([{ status: 'parked', attempts: 5, failures: 5 }]);
  });

  it('does not count a receive that had no time for an attempt, and a redrive applies it', async () => {
    let isBroken = true;
    const { put, round, clock, queue, rows, balance } = await aConsumer(async (message, work) => {
      if (isBroken) throw new Error('boom');
      return addAmount(message, work);
    });
    put();
    await round(0);
    for (let n = 0; n < 5; n += 1) {
      clock.advance(5 * HOUR);
      await round();
    }
    expect(queue.deadLetters).toMatchObject([{ by: 'consumer', attributes: { id: ID } }]);
    expect(await rows()).toMatchObject([{ status: 'parked', attempts: 5 }]);

    isBroken = false;
    put({ attributes: queue.deadLetters[0]?.attributes ?? {} });
    await round();

    expect(await balance()).toBe(5);
  });

  it('by crashing on every receive is applied by a redrive, which restarts the attempt count', async () => {
    let isBroken = true;
    let begin = (): void => {};
    const { put, round, clock, queue, rows, consume } = await aConsumer(async (message, work) => {
      begin();
      if (isBroken) await new Promise(() => {});
      return addAmount(message, work);
    });
    put();
    for (let n = 0; n < 5; n += 1) {
      const begun = new Promise<void>((resolve) => {
        begin = resolve;
      });
      void consume(queue.receive());
      await begun;
      clock.advance(HOUR);
    }
    await round();
    expect(queue.deadLetters).toMatchObject([{ attributes: { reason: 'crashes' } }]);

    isBroken = false;
    // Redrives the message with the attributes that the CLI sends.
    put({ attributes: { ...queue.deadLetters[0]?.attributes, reason: 'receives' } });
    await round();

    expect(await rows()).toMatchObject([{ status: 'processed', attempts: 1 }]);
  });

  it('with Permanent is sent to the DLQ, then marked as parked, then deleted', async () => {
    const order: string[] = [];
    const { put, round, queue, stage } = await aConsumer(throwing(new Permanent('no such account')));
    put();
    const note = (name: string): undefined => {
      order.push(name);
    };
    queue.before = note;
    stage.intercept(({ name }) => note(name));

    const kept = await round();

    expect(order).toEqual(['GetItemCommand', 'PutItemCommand', 'SendMessageCommand', 'UpdateItemCommand']);
    expect(kept).toEqual([]);
    expect(queue.deadLetters).toMatchObject([{ attributes: { id: ID, reason: 'permanent' } }]);
  });

  it.each([
    ['it is sent to the DLQ', 'SendMessageCommand'],
    ['its row is marked as parked', 'UpdateItemCommand'],
  ])('with Permanent is not lost if the process crashes before %s', async (_before, dying) => {
    let isBroken = true;
    const { put, queue, stage, clock, round, rows, balance, consume } = await aConsumer(async (message, work) => {
      if (isBroken) throw new Permanent('no such account');
      return addAmount(message, work);
    });
    put();
    // Simulates a killed process with a request that is never sent.
    const { promise: died, resolve: die } = Promise.withResolvers<void>();
    const never = new Promise<never>(() => {});
    const dieBefore = (name: string): Promise<never> | undefined => {
      if (name !== dying) return undefined;
      die();
      return never;
    };
    queue.before = dieBefore;
    stage.intercept(({ name }) => {
      const wait = dieBefore(name);
      return wait === undefined ? undefined : { wait };
    });
    void consume(queue.receive());
    await died;
    stage.intercept(undefined);
    queue.before = () => undefined;
    expect(queue.waiting).toHaveLength(1);

    clock.advance(180_000);
    await round();

    expect(queue.waiting).toEqual([]);
    expect(queue.deadLetters.length).toBeGreaterThanOrEqual(1);
    expect(await rows()).toMatchObject([{ status: 'parked' }]);
    isBroken = false;
    for (const { attributes } of queue.deadLetters) put({ attributes });
    await round();
    expect(await balance()).toBe(5);
  });

  it('with Permanent is kept while the DLQ is unavailable, and parked later', async () => {
    const { put, round, queue, rows, clock } = await aConsumer(throwing(new Permanent('no')));
    put();
    queue.before = (command) => (command === 'SendMessageCommand' ? sdkError('ServiceUnavailable') : undefined);

    await round();

    expect(queue.waiting).toHaveLength(1);
    expect(await rows()).toMatchObject([{ status: 'failed' }]);
    queue.before = () => undefined;
    clock.advance(HOUR);
    await round();
    expect(queue.deadLetters).toMatchObject([{ attributes: { reason: 'permanent' } }]);
    expect(await rows()).toMatchObject([{ status: 'parked' }]);
  });

  it('with Permanent again after a redrive gets a new deduplication ID, so a FIFO DLQ does not drop it', async () => {
    const { put, round, queue } = await aConsumer(throwing(new Permanent('no')), { isFifo: true });
    put({ group: 'one' });
    await round();
    put({ attributes: queue.deadLetters[0]?.attributes ?? {}, group: 'one' });

    await round();

    expect(queue.deadLetters).toMatchObject([{ groupId: 'one' }, { groupId: 'one' }]);
    expect(new Set(queue.deadLetters.map(({ deduplicationId }) => deduplicationId)).size).toBe(2);
  });
});

describe('a message whose handler throws RetryLater', () => {
  it('waits the requested time without counting as an attempt', async () => {
    const { put, round, queue, rows } = await aConsumer(throwing(new RetryLater(90, 'not yet')));
    put();

    await round();

    expect(queue.hides).toEqual([{ id: ID, ms: 90_000 }]);
    expect(await rows()).toMatchObject([{ status: 'failed', attempts: 0, failures: 0 }]);
  });

  it('is attempted again within the SQS visibility limit, and is dead-lettered after a day', async () => {
    const { put, runFor, queue, kinds } = await aConsumer(throwing(new RetryLater(86_400, 'tomorrow')));
    put();

    for (const attempts of [1, 2]) {
      await runFor(12 * HOUR - 15 * MINUTE - 1);
      expect([kinds(), queue.deadLetters]).toEqual([Array(attempts).fill('retry-later'), []]);
      await runFor(1);
      expect(kinds()).toHaveLength(attempts + 1);
    }

    expect(queue.deadLetters).toMatchObject([{ attributes: { reason: 'retry-later-too-long' } }]);
  });
});

describe('while DynamoDB is unavailable', () => {
  it('a message is retried after its lease, then with delays that grow to five minutes', async () => {
    const { put, round, queue, clock, stage, kinds, balance } = await aConsumer(addAmount);
    put();
    stage.intercept(() => ({ before: lostResponse() }));

    for (let n = 0; n < 4; n += 1) {
      await round();
      clock.advance(queue.hides.at(-1)?.ms ?? 0);
    }

    expect(kinds()).toEqual(['store-down', 'store-down', 'store-down', 'store-down']);
    expect(queue.hides.map(({ ms }) => ms)).toEqual([36_000, 91_000, 5 * MINUTE, 5 * MINUTE]);
    stage.intercept(undefined);
    await round();
    expect(await balance()).toBe(5);
  });

  it('a message whose claim response was lost is applied after the lease expires', async () => {
    const { put, round, queue, clock, stage, balance } = await aConsumer(addAmount);
    put();
    stage.intercept(({ name }) => (name === 'PutItemCommand' ? { after: lostResponse() } : undefined));
    await round();
    stage.intercept(undefined);

    clock.advance(queue.hides.at(-1)?.ms ?? 0);
    await round();

    expect(await balance()).toBe(5);
  });
});
