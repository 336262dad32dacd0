import { describe, expect, it } from 'vitest';
import { messagesIn, NO_MESSAGES, nextVisibleAt, receive, setTime } from '../support/memory-sqs/queues.ts';
import { receiptOf, toAttributes } from '../support/memory-sqs/records.ts';
import { createSqs } from '../support/memory-sqs/requests.ts';

const MIB = 1024 * 1024;
const HIDDEN_MS = 30_000;

function aQueue(url = 'queue') {
  const world = { state: NO_MESSAGES };
  const sqs = createSqs(world);
  const ask = (action: string, input: object) => sqs(action, { QueueUrl: url, ...input });
  return {
    world,
    ask,
    send: (MessageBody: string, MessageGroupId = 'a') =>
      ask('SendMessage', {
        MessageBody,
        ...(url.endsWith('.fifo') && { MessageGroupId, MessageDeduplicationId: MessageBody }),
      }),
    receive: (most = 10) => receive(world, url, most, HIDDEN_MS),
    bodies: () => messagesIn(world, url).map(({ body }) => body),
  };
}

/** Returns a queue with one message, which was received at time 0. */
function aReceivedMessage(url?: string) {
  const queue = aQueue(url);
  queue.send('one');
  const [ReceiptHandle] = queue.receive().map(receiptOf);
  return {
    ...queue,
    hide: (VisibilityTimeout: number) => queue.ask('ChangeMessageVisibility', { ReceiptHandle, VisibilityTimeout }),
    remove: () => queue.ask('DeleteMessage', { ReceiptHandle }),
  };
}

const errorNamed = (name: string) => expect.objectContaining({ name });

describe('a FIFO queue of the in-memory SQS', () => {
  it('returns several messages of one group in a batch, and blocks the group while one is in flight', () => {
    const { send, receive, world } = aQueue('queue.fifo');
    for (const body of ['a1', 'a2', 'a3', 'b1']) send(body, body[0]);

    const batches = [receive(2), receive()].map((batch) => batch.map(({ body }) => body));

    expect(batches).toEqual([['a1', 'a2'], ['b1']]);
    expect(nextVisibleAt(world, 'queue.fifo')).toBe(HIDDEN_MS);
  });

  it.each([
    [299_999, ['one']],
    [300_000, ['one', 'one']],
  ])('that gets a deduplication ID again after %i ms holds %j', (ms, expected) => {
    const { send, world, bodies } = aQueue('queue.fifo');
    send('one');

    setTime(world, ms);
    send('one');

    expect(bodies()).toEqual(expected);
  });
});

describe('a receipt handle of the in-memory SQS', () => {
  it('neither hides nor deletes a message that was received again', () => {
    const { world, receive, hide, remove, bodies } = aReceivedMessage();
    setTime(world, HIDDEN_MS);
    receive();

    remove();

    expect(bodies()).toEqual(['one']);
    expect(() => hide(1)).toThrow(errorNamed('ReceiptHandleIsInvalid'));
  });

  it('deletes a message after its visibility timeout only from a standard queue, and cannot hide it', () => {
    const [standard, fifo] = [aReceivedMessage(), aReceivedMessage('queue.fifo')];
    for (const { world } of [standard, fifo]) setTime(world, HIDDEN_MS);

    expect(() => standard.hide(1)).toThrow(errorNamed('MessageNotInflight'));
    expect(fifo.remove).toThrow(errorNamed('InvalidParameterValue'));
    standard.remove();
    expect([standard.bodies(), fifo.bodies()]).toEqual([[], ['one']]);
  });

  it('hides a message for at most 12 hours from its receive', () => {
    const { world, hide } = aReceivedMessage();
    setTime(world, 1000);

    expect(() => hide(43_199)).not.toThrow();
    expect(() => hide(43_200)).toThrow(errorNamed('InvalidParameterValue'));
  });
});

describe('the in-memory SQS', () => {
  const batchOf = (...bodies: readonly string[]) => ({
    Entries: bodies.map((MessageBody, n) => ({ Id: String(n), MessageBody })),
  });
  const attributes = (count: number) =>
    toAttributes(Object.fromEntries(Array.from({ length: count }, (_, n) => [`a${n}`, 'x'])));

  it.each<[string, number, string, (n: number) => object]>([
    ['bytes in a message', MIB, 'SendMessage', (n) => ({ MessageBody: 'x'.repeat(n) })],
    ['seconds of delay', 900, 'SendMessage', (n) => ({ MessageBody: 'x', DelaySeconds: n })],
    ['attributes', 10, 'SendMessage', (n) => ({ MessageBody: 'x', MessageAttributes: attributes(n) })],
    ['characters in a group ID', 128, 'SendMessage', (n) => ({ MessageBody: 'x', MessageGroupId: 'g'.repeat(n) })],
    ['bytes in a batch', MIB, 'SendMessageBatch', (n) => batchOf('x', 'x'.repeat(n - 1))],
    ['entries in a batch', 10, 'SendMessageBatch', (n) => batchOf(...'x'.repeat(n))],
    ['messages in a receive', 10, 'ReceiveMessage', (n) => ({ MaxNumberOfMessages: n })],
  ])('limits the %s to %i', (_what, limit, action, inputOf) => {
    const { ask } = aQueue();

    expect(() => ask(action, inputOf(limit))).not.toThrow();
    expect(() => ask(action, inputOf(limit + 1))).toThrow();
  });

  it('fails only the invalid entry of a batch', () => {
    expect(aQueue().ask('SendMessageBatch', batchOf('\uffff', '😀'))).toEqual({
      Successful: [{ Id: '1' }],
      Failed: [{ Id: '0', Code: 'InvalidMessageContents', SenderFault: true }],
    });
  });
});
