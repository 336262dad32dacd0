import { CreateQueueCommand, ReceiveMessageCommand, SendMessageCommand } from '@aws-sdk/client-sqs';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { createOperatorQueue, type OperatorQueue } from '../../../../cli/aws/operator-queue.ts';
import { type RunningSqs, startSqs } from '../../../../packages/local/test/fixtures/running-sqs.ts';
import { fromSdkMessage } from '../../../support/memory-sqs/records.ts';

/* These tests use the real SDK client against a local SQS server. */

let sqs: RunningSqs;
beforeAll(async () => {
  sqs = await startSqs();
});
afterAll(() => sqs?.stop());

async function aQueue(
  name: string,
  attributes?: Record<string, string>,
): Promise<OperatorQueue & { readonly url: string }> {
  await sqs.client.send(new CreateQueueCommand({ QueueName: name, ...(attributes && { Attributes: attributes }) }));
  const url = sqs.server.urlOf(name);
  return { ...createOperatorQueue({ client: sqs.client, url, isLocal: false }), url };
}

async function receive(QueueUrl: string) {
  const { Messages = [] } = await sqs.client.send(
    new ReceiveMessageCommand({
      QueueUrl,
      MaxNumberOfMessages: 10,
      MessageAttributeNames: ['All'],
      MessageSystemAttributeNames: ['All'],
    }),
  );
  return Messages.map((message) => fromSdkMessage(message, QueueUrl));
}

describe('the operator queue', () => {
  it('counts a delayed message in the depth', async () => {
    const queue = await aQueue('delayed');
    await sqs.client.send(new SendMessageCommand({ QueueUrl: queue.url, MessageBody: 'x', DelaySeconds: 600 }));

    expect(await queue.depth()).toBe(1);
  });

  it("sends a message's body and attributes", async () => {
    const queue = await aQueue('read');
    await queue.send({ body: 'body', attributes: { id: 'stripe#evt_1#1', topic: 'receipt' }, fifo: undefined });

    const [message] = await receive(queue.url);

    expect(message).toMatchObject({
      body: 'body',
      attributes: { id: 'stripe#evt_1#1', topic: 'receipt' },
      receives: 1,
      sentAt: expect.any(Number),
      groupId: undefined,
    });
  });

  it('sends a FIFO message with its group and deduplication ID', async () => {
    const queue = await aQueue('grouped.fifo', { FifoQueue: 'true' });
    await queue.send({ body: 'one', attributes: {}, fifo: { groupId: 'g', deduplicationId: 'd-1' } });
    await queue.send({ body: 'one', attributes: {}, fifo: { groupId: 'g', deduplicationId: 'd-1' } });

    const messages = await receive(queue.url);

    expect(messages.map(({ body, groupId }) => [body, groupId])).toEqual([['one', 'g']]);
  });

  it('escapes characters that SQS rejects, without changing the JSON value', async () => {
    const queue = await aQueue('characters');
    const body = JSON.stringify({ text: '\uffff' });
    await queue.send({ body, attributes: {}, fifo: undefined });

    const [message] = await receive(queue.url);

    expect(JSON.parse(message?.body ?? '')).toEqual({ text: '\uffff' });
  });

  it('throws a one-line error for a queue that does not exist', async () => {
    const queue = createOperatorQueue({ client: sqs.client, url: sqs.server.urlOf('nowhere'), isLocal: false });

    await expect(queue.depth()).rejects.toThrow('Cannot find queue nowhere in this account and Region');
  });
});
