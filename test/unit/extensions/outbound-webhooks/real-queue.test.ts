import { randomUUID } from 'node:crypto';
import { DeleteMessageCommand, ReceiveMessageCommand } from '@aws-sdk/client-sqs';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { createMessageVisibility } from '../../../../lambda/adapters/sqs/message-visibility.ts';
import type { QueueMessage } from '../../../../lambda/core/queue/queue-message.ts';
import { createDeliveriesQueue } from '../../../../lambda/extensions/outbound-webhooks/adapters/deliveries-queue.ts';
import { createDeliver } from '../../../../lambda/extensions/outbound-webhooks/deliver.ts';
import { aQueue, type RunningSqs, startSqs } from '../../../../packages/local/test/fixtures/running-sqs.ts';
import { aDeliverer, aMessage, anInvocation, aTarget } from './a-deliverer.ts';

const MAX_RECEIVES = 3;

let sqs: RunningSqs;
beforeAll(async () => {
  sqs = await startSqs();
});
afterAll(() => sqs?.stop());

/** A deliveries queue with its DLQ, and a delivery function whose targets respond with `status`. */
async function aStage(isFifo: boolean, status: (url: string) => number) {
  const ending = `${randomUUID()}${isFifo ? '.fifo' : ''}`;
  const [name, dlqName] = [`deliveries-${ending}`, `dlq-${ending}`];
  const fifo = isFifo ? { FifoQueue: 'true', ContentBasedDeduplication: 'false' } : {};
  const dlq = aQueue(dlqName, fifo);
  const RedrivePolicy = JSON.stringify({ deadLetterTargetArn: dlq.arn, maxReceiveCount: MAX_RECEIVES });
  await sqs.server.createQueues([dlq, aQueue(name, { ...fifo, VisibilityTimeout: '60', RedrivePolicy })]);

  const { deps, posts, controls } = aDeliverer([
    aTarget(),
    aTarget({ name: 'mail', url: 'https://mail.example.com/' }),
  ]);
  // Removes the backoff, so a failed message is visible again at once.
  controls.random = 0;
  const url = sqs.server.urlOf(name);
  const deliver = createDeliver({
    ...deps,
    deliveries: createDeliveriesQueue(sqs.client, { url, isFifo }),
    visibility: createMessageVisibility(sqs.client, url, deps.telemetry),
    post: async (request) => {
      await deps.post(request);
      return { kind: 'answered', status: status(request.url), retryAfter: undefined };
    },
  });
  return {
    posts,
    split: (message: QueueMessage) => deliver(message, anInvocation()),
    /** Receives and processes one message as Lambda would, if there is one. */
    async turn() {
      const message = await receive(url);
      if (message === undefined) return;
      if ((await deliver(message, anInvocation())) === 'done') {
        await sqs.client.send(new DeleteMessageCommand({ QueueUrl: url, ReceiptHandle: message.receipt }));
      }
    },
    parked: () => receive(sqs.server.urlOf(dlqName)),
  };
}

async function receive(url: string): Promise<QueueMessage | undefined> {
  const { Messages: [message] = [] } = await sqs.client.send(
    new ReceiveMessageCommand({
      QueueUrl: url,
      MessageAttributeNames: ['All'],
      MessageSystemAttributeNames: ['ApproximateReceiveCount'],
    }),
  );
  if (message === undefined) return undefined;
  return aMessage(
    {},
    {
      receipt: message.ReceiptHandle ?? '',
      body: message.Body ?? '',
      receives: Number(message.Attributes?.ApproximateReceiveCount),
      attributes: Object.fromEntries(
        Object.entries(message.MessageAttributes ?? {}).map(([key, { StringValue = '' }]) => [key, StringValue]),
      ),
    },
  );
}

describe.each([false, true])('a target that is down, with outboxFifo %j', (isFifo) => {
  it('gets its message moved to the DLQ after the last attempt, without repeats at other targets', async () => {
    const { split, turn, parked, posts } = await aStage(isFifo, (url) => (url.includes('mail') ? 200 : 503));

    await split(aMessage({ group: 'acct-1' }));
    const to = (host: string) => posts.filter(({ url }) => url.includes(host));
    let found: QueueMessage | undefined;
    await expect
      .poll(
        async () => {
          await turn();
          found ??= await parked();
          return { parked: found !== undefined, mailed: to('mail').length > 0 };
        },
        { interval: 5 },
      )
      .toEqual({ parked: true, mailed: true });

    expect(found).toMatchObject({
      body: '{"amount":5}',
      attributes: { id: 'shop#e1#1', topic: 'receipt.requested', group: 'acct-1', target: 'billing' },
    });
    expect(to('billing')).toHaveLength(MAX_RECEIVES);
    expect(to('mail')).toHaveLength(1);
    expect(new Set(posts.map(({ headers }) => headers['idempotency-key']))).toEqual(new Set(['shop#e1#1']));
  });
});

it("a FIFO queue deduplicates a message that is split again, but not a replay's copy", async () => {
  const { split, turn, posts } = await aStage(true, () => 200);
  const [first, replayed] = ['2026-12-01T00:00:00.000Z', '2026-12-01T00:00:00.001Z'];

  await split(aMessage({ createdAt: first }, { body: '"wrong"' }));
  await split(aMessage({ createdAt: first }, { body: '"wrong"' }));
  await split(aMessage({ createdAt: replayed }, { body: '"right"' }));
  // One turn for each copy that was sent.
  for (let n = 0; n < 6; n += 1) await turn();

  expect(posts.filter(({ url }) => url.includes('mail')).map(({ body }) => Buffer.from(body).toString())).toEqual([
    '"wrong"',
    '"right"',
  ]);
});

describe('a FIFO group', () => {
  it('keeps its order at a target that was down, and does not delay other targets', async () => {
    let failures = 0;
    const { split, turn, posts } = await aStage(true, (url) => {
      if (url.includes('mail') || failures === MAX_RECEIVES - 1) return 200;
      failures += 1;
      return 503;
    });

    for (const n of [1, 2]) await split(aMessage({ id: `shop#e${n}#1`, group: 'acct-1' }));
    const to = (host: string) =>
      posts.filter(({ url }) => url.includes(host)).map(({ headers }) => headers['idempotency-key']);
    await expect
      .poll(
        async () => {
          await turn();
          return [to('billing').length, to('mail').length];
        },
        { interval: 5 },
      )
      .toEqual([4, 2]);

    expect(to('billing')).toEqual(['shop#e1#1', 'shop#e1#1', 'shop#e1#1', 'shop#e2#1']);
    expect(to('mail')).toEqual(['shop#e1#1', 'shop#e2#1']);
  });
});
