/** `calls: 'fail'` and `outboxFifo` with a topic's lock, the wait of `alreadyDone`, and a parked message's second copy. */
import { type AttributeValue, DynamoDBClient, PutItemCommand, ScanCommand } from '@aws-sdk/client-dynamodb';
import { beforeEach, describe, expect, it, vi } from 'vitest';
import {
  defineSources,
  type Handler,
  type MessageHandler,
  onceConsumer,
  Permanent,
  standardWebhooks,
} from '../../../../lambda/oncehook.ts';
import { type TestReceiver, testReceiver, testSchedules } from '../../testing.ts';
import { entriesOf, type Program, remote, schedulesOf, viaMockedFetch } from '../fixtures/a-remote-api.ts';

beforeEach(() => {
  const warn = vi.spyOn(console, 'warn').mockReturnValue();
  return () => warn.mockRestore();
});

const ALL_PASSED = { schedules: expect.any(Number), isSample: false };
const events = [{ source: 'shop', body: { type: 'paid' } }];
const serialize = () => 'a';

describe("a topic's serialize", () => {
  /** One event emits two texts in one group, and the consumer copies each. */
  function copying(outboxFifo: boolean): Program {
    const api = viaMockedFetch();
    const handle: MessageHandler<{ text: string }> = async ({ payload }) => void (await api('/copy', payload.text));
    return {
      rule: {
        async handle(_event, work) {
          for (const text of ['old', 'new']) work.emit('copy', { text }, { group: 'a' });
        },
      },
      consumer: onceConsumer({ copy: { serialize, handle } }),
      outboxFifo,
      check: ({ parked }) => entriesOf('/copy').at(-1) === 'new' && parked.length === 0,
    };
  }

  it('does not keep messages in order', async () => {
    const run = schedulesOf({ ...copying(false), calls: 'pause' });

    await expect(run).rejects.toThrow(/is held before it starts.*instead of taking it from the payload/s);
  });

  it('keeps the order of a FIFO group through every failure', async () => {
    expect(await schedulesOf({ ...copying(true), calls: 'fail' })).toEqual(ALL_PASSED);
  });
});

describe.each([false, true])('with outboxFifo %j', (outboxFifo) => {
  const paid: Handler = async (_event, work) => work.emit('ship', {}, { group: 'a' });

  it('a lookup may lag by just under a minute after a failed call', async () => {
    let receiver: TestReceiver;
    const api = viaMockedFetch();
    function run(lagMs: number) {
      const alreadyDone = async () => {
        const createdAt = await api('/shipments');
        return createdAt !== '' && receiver.now.getTime() >= Number(createdAt) + lagMs ? createdAt : undefined;
      };
      const ship: MessageHandler = async (_message, work) => {
        await work.step('ship', () => api('/shipments', String(receiver.now.getTime())), { alreadyDone });
      };
      return testSchedules({
        calls: 'fail',
        async receiver() {
          remote.clear();
          const sources = defineSources({ shop: { provider: standardWebhooks(), on: { paid } } });
          receiver = await testReceiver({ sources, consumer: onceConsumer(ship), outboxFifo });
          return receiver;
        },
        events,
        strictSteps: true,
        check: () => entriesOf('/shipments').length === 1,
      });
    }

    expect(await run(59_000)).toEqual(ALL_PASSED);
    await expect(run(120_000)).rejects.toThrow('gets a 504 after its call POST /shipments');
  });

  it('a second copy of a message that a failed call has parked makes no call, and a redrive makes one', async () => {
    const api = viaMockedFetch();
    const outbox = { TableName: 'oncehook.outbox' };
    let row: Record<string, AttributeValue> | undefined;
    async function onOutcome(): Promise<void> {
      row ??= (await new DynamoDBClient().send(new ScanCommand(outbox))).Items?.[0];
    }
    const park = (cause: unknown) => Promise.reject(new Permanent('It may have shipped.', { cause }));
    const handle: MessageHandler = async (_message, work) =>
      void (await work.step('ship', () => api('/shipments', 'order').catch(park)));
    const seen: object[] = [];

    await testSchedules({
      calls: 'fail',
      receiver() {
        remote.clear();
        return testReceiver({
          sources: defineSources({ shop: { provider: standardWebhooks(), on: { paid } } }, { onOutcome }),
          consumer: onceConsumer({ ship: { serialize, handle } }),
          outboxFifo,
          now: new Date('2026-01-01T00:00:00Z'),
        });
      },
      events,
      async check(receiver) {
        if (receiver.parked.length === 0) return;
        const before = entriesOf('/shipments').length;
        const progress = () => ({ calls: entriesOf('/shipments').length - before, parked: receiver.parked.length });
        // The dispatcher runs after the next delivery, and sends the restored row again.
        await new DynamoDBClient().send(new PutItemCommand({ ...outbox, Item: row }));
        await receiver.send('shop', { type: 'unhandled' });
        await receiver.drain();
        const afterCopy = progress();
        receiver.redrive();
        await receiver.drain();
        seen.push([afterCopy, progress()]);
      },
    });

    const expected = [
      { calls: 0, parked: 2 },
      { calls: 1, parked: 0 },
    ];
    expect(seen).toEqual([expected, expected, expected, expected]);
  });
});

describe('a chain', () => {
  /** Ships unless a lookup finds the shipment. `emits` decides about the email. */
  function shipping(emits: (isCreated: boolean) => boolean): Program {
    const api = viaMockedFetch();
    const ship: MessageHandler = async (_message, work) => {
      const isCreated = (await api('/shipments')) === '';
      if (isCreated) await api('/shipments', 's1');
      if (emits(isCreated)) work.emit('mail', {});
    };
    const mail: MessageHandler = async ({ id }, work) => work.write({ Put: { TableName: 'items', Item: { id } } });
    return {
      rule: { handle: async (_event, work) => work.emit('ship', {}) },
      consumer: onceConsumer({ ship, mail }),
      check: (receiver) => receiver.items('items').length === 1 && receiver.parked.length === 0,
    };
  }

  it('sends its child once in every schedule', async () => {
    expect(await schedulesOf({ ...shipping(() => true), calls: 'fail' })).toEqual(ALL_PASSED);
  });

  it('fails if only the attempt that made the call emits', async () => {
    await expect(schedulesOf(shipping((isCreated) => isCreated))).rejects.toThrow(/#1 gets a 504 after its call/);
  });

  it("crashes the child's consumer too", async () => {
    const api = viaMockedFetch();
    const run = schedulesOf({
      rule: { handle: async (_event, work) => work.emit('ship', {}) },
      consumer: onceConsumer({
        ship: async (_message, work) => work.emit('mail', {}),
        mail: async () => void (await api('/mails', 'sent')),
      }),
      calls: 'ignore',
      check: () => entriesOf('/mails').length === 1,
    });

    await expect(run).rejects.toThrow(/The consumer of .*#1\.e5d5b9-1 crashes/);
  });
});
