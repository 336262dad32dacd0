import type { SendMessageBatchCommand, SQSClient } from '@aws-sdk/client-sqs';
import { describe, expect, it } from 'vitest';
import {
  type AddressedMessage,
  createDeliveriesQueue,
} from '../../../../lambda/extensions/outbound-webhooks/adapters/deliveries-queue.ts';

type Batch = SendMessageBatchCommand['input'];

/** Creates the queue with a fake SQS client that records each batch and returns the given response. */
function aQueue(isFifo = false, respond: (batch: Batch) => unknown = takeAll) {
  const batches: Batch[] = [];
  const client = {
    async send({ input }: SendMessageBatchCommand) {
      batches.push(input);
      const response = respond(input);
      if (response instanceof Error) throw response;
      return response;
    },
  };
  const queue = createDeliveriesQueue(client as unknown as Pick<SQSClient, 'send'>, {
    url: 'https://queue.example/deliveries',
    isFifo,
  });
  return { queue, batches };
}

const takeAll = ({ Entries = [] }: Batch) => ({ Successful: Entries.map(({ Id }) => ({ Id })) });

const aMessage = (changes: Partial<AddressedMessage> = {}): AddressedMessage => ({
  id: 'shop#e1#1',
  topic: 'receipt.requested',
  group: undefined,
  payload: '{"amount":5}',
  target: 'billing',
  ...changes,
});
const many = (count: number, changes: Partial<AddressedMessage> = {}) =>
  Array.from({ length: count }, (_, n) => aMessage({ target: `target-${n}`, ...changes }));

describe('messages for targets', () => {
  it('carry their ID, topic, group and target as message attributes', async () => {
    const { queue, batches } = aQueue();

    await queue.send([aMessage({ group: 'acct-1' })]);

    expect(batches).toEqual([
      {
        QueueUrl: 'https://queue.example/deliveries',
        Entries: [
          {
            Id: '0',
            MessageBody: '{"amount":5}',
            MessageGroupId: 'billing',
            MessageAttributes: {
              id: { DataType: 'String', StringValue: 'shop#e1#1' },
              topic: { DataType: 'String', StringValue: 'receipt.requested' },
              group: { DataType: 'String', StringValue: 'acct-1' },
              target: { DataType: 'String', StringValue: 'billing' },
            },
          },
        ],
      },
    ]);
  });

  it.each([
    [10, [10]],
    [11, [10, 1]],
  ])('are sent in batches of ten when there are %d', async (count, sizes) => {
    const { queue, batches } = aQueue();

    const results = await queue.send(many(count));

    expect(batches.map(({ Entries }) => Entries?.length)).toEqual(sizes);
    expect(results).toEqual(many(count).map(() => ({ kind: 'sent' })));
  });

  it.each([
    // Two messages fill 1 MiB exactly: each has 65 bytes of attribute names, types and values besides its payload.
    [524_288 - 65, [2]],
    [524_288 - 64, [1, 1]],
  ])('are split into batches of at most 1 MiB with payloads of %d bytes', async (bytes, sizes) => {
    const { queue, batches } = aQueue();

    await queue.send(many(2, { payload: JSON.stringify('x'.repeat(bytes - 2)) }));

    expect(batches.map(({ Entries }) => Entries?.length)).toEqual(sizes);
  });

  it('each get their own result, and count as not sent if the SQS response omits them', async () => {
    const { queue } = aQueue(false, () => ({
      Successful: [{ Id: '1' }],
      Failed: [{ Id: '0', Code: 'InternalError' }],
    }));

    expect(await queue.send(many(3))).toEqual([
      { kind: 'not-sent', reason: 'InternalError' },
      { kind: 'sent' },
      { kind: 'not-sent', reason: 'missing from the SQS response' },
    ]);
  });

  it('count as not sent if the request to SQS times out', async () => {
    const { queue } = aQueue(false, () => Object.assign(new Error('silence'), { name: 'TimeoutError' }));

    expect(await queue.send(many(2))).toEqual([
      { kind: 'not-sent', reason: 'TimeoutError' },
      { kind: 'not-sent', reason: 'TimeoutError' },
    ]);
  });
});

describe('messages for targets in a FIFO queue', () => {
  const idsOf = async (...messages: readonly AddressedMessage[]) => {
    const { queue, batches } = aQueue(true);
    await queue.send(messages);
    return batches.flatMap(({ Entries = [] }) =>
      Entries.map(({ MessageGroupId: group = '', MessageDeduplicationId: id = '' }) => ({ group, id })),
    );
  };

  it('share a message group only if both their group and their target match', async () => {
    const [first, second, elsewhere] = await idsOf(
      aMessage({ id: 'shop#e1#1', group: 'acct-1' }),
      aMessage({ id: 'shop#e2#1', group: 'acct-1' }),
      aMessage({ id: 'shop#e1#1', group: 'acct-1', target: 'mail' }),
    );

    expect(first?.group).toBe(second?.group);
    expect(first?.group).not.toBe(elsewhere?.group);
    expect(new Set([first?.id, second?.id, elsewhere?.id]).size).toBe(3);
    expect(Object.values({ ...first }).every((id) => /^[0-9a-f]{64}$/.test(id))).toBe(true);
  });

  it('without a group each get a message group of their own', async () => {
    const [first, second, grouped] = await idsOf(
      aMessage({ id: 'shop#e1#1' }),
      aMessage({ id: 'shop#e2#1' }),
      aMessage({ id: 'shop#e3#1', group: 'shop#e1#1' }),
    );

    expect(new Set([first?.group, second?.group, grouped?.group]).size).toBe(3);
  });

  it('get the same group and deduplication IDs when they are sent again', async () => {
    expect(await idsOf(aMessage())).toEqual(await idsOf(aMessage()));
  });
});
