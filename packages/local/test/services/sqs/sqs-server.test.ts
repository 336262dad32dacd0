import {
  GetQueueAttributesCommand,
  PurgeQueueCommand,
  ReceiveMessageCommand,
  SendMessageBatchCommand,
  SendMessageCommand,
  SQSClient,
} from '@aws-sdk/client-sqs';
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { describeLostMessages } from '../../../services/sqs/lost-messages.ts';
import { type SqsServer, startSqsServer } from '../../../services/sqs/sqs-server.ts';
import { A_LOCATION } from '../../fixtures/a-template.ts';
import { clientOptions } from '../../fixtures/client-options.ts';
import { aQueue } from '../../fixtures/running-sqs.ts';

const CREDENTIALS = { accessKeyId: 'LOCALSHARED', secretAccessKey: 'secret' };

let server: SqsServer;
const clients: SQSClient[] = [];
beforeAll(async () => {
  server = await startSqsServer(A_LOCATION, CREDENTIALS);
});
afterAll(async () => {
  for (const client of clients) client.destroy();
  await server?.close();
});

function clientWith(accessKeyId: string): SQSClient {
  const client = new SQSClient(clientOptions(server.url, accessKeyId));
  clients.push(client);
  return client;
}

const attributesOf = async (name: string) =>
  (
    await clientWith(CREDENTIALS.accessKeyId).send(
      new GetQueueAttributesCommand({ QueueUrl: server.urlOf(name), AttributeNames: ['All'] }),
    )
  ).Attributes;

describe('the SQS server', () => {
  it('measures each state of a queue, and leaves a message out of its age after three receives', async () => {
    vi.useFakeTimers({ toFake: ['Date'] });
    onTestFinished(() => void vi.useRealTimers());
    const [client, QueueUrl] = [clientWith(CREDENTIALS.accessKeyId), server.urlOf('measured')];
    await server.createQueues([aQueue('measured')]);
    await server.send('measured', 'old');
    const ages: unknown[] = [];

    for (let receives = 1; receives <= 3; receives += 1) {
      vi.advanceTimersByTime(60_000);
      await client.send(new ReceiveMessageCommand({ QueueUrl, VisibilityTimeout: 30, WaitTimeSeconds: 1 }));
      ages.push(await server.measure('measured', 'ApproximateAgeOfOldestMessage'));
    }
    for (const DelaySeconds of [60, 60])
      await client.send(new SendMessageCommand({ QueueUrl, MessageBody: 'new', DelaySeconds }));

    const counts = ['Visible', 'NotVisible', 'Delayed'].map((state) =>
      server.measure('measured', `ApproximateNumberOfMessages${state}`),
    );
    expect([ages, await Promise.all(counts)]).toEqual([
      [60, 120, 0],
      [0, 1, 2],
    ]);
    await client.send(new PurgeQueueCommand({ QueueUrl }));
  });

  it('creates standard and FIFO queues with their attributes', async () => {
    const RedrivePolicy = JSON.stringify({ deadLetterTargetArn: aQueue('dead').arn, maxReceiveCount: 5 });

    await server.createQueues([
      aQueue('dead'),
      aQueue('plain', { VisibilityTimeout: '180', RedrivePolicy }),
      aQueue('first.fifo', { FifoQueue: 'true', ContentBasedDeduplication: 'false', VisibilityTimeout: '7' }),
    ]);

    expect(await attributesOf('plain')).toMatchObject({ QueueArn: aQueue('plain').arn, VisibilityTimeout: '180' });
    expect(JSON.parse((await attributesOf('plain'))?.['RedrivePolicy'] ?? '')).toEqual(JSON.parse(RedrivePolicy));
    expect(await attributesOf('first.fifo')).toMatchObject({ FifoQueue: 'true', VisibilityTimeout: '7' });
  });

  it('keeps the messages of a queue whose attributes change', async () => {
    await server.createQueues([aQueue('kept', { VisibilityTimeout: '1' })]);
    await server.send('kept', 'one');

    await server.createQueues([aQueue('kept', { VisibilityTimeout: '2' })]);

    expect(await attributesOf('kept')).toMatchObject({ VisibilityTimeout: '2', ApproximateNumberOfMessages: '1' });
  });

  it('counts visible, in-flight and delayed messages', async () => {
    await server.createQueues([aQueue('counted')]);
    const client = clientWith(CREDENTIALS.accessKeyId);
    const QueueUrl = server.urlOf('counted');
    await server.send('counted', 'in hand');
    await client.send(new ReceiveMessageCommand({ QueueUrl }));
    await server.send('counted', 'there');
    await client.send(new SendMessageCommand({ QueueUrl, MessageBody: 'later', DelaySeconds: 60 }));

    const counts = await server.countMessages();

    expect(counts).toMatchObject({ counted: 3 });
    expect(counts).not.toHaveProperty('dead');
  });

  it('rejects an unknown access key', async () => {
    await server.createQueues([aQueue('private')]);

    const sending = clientWith('LOCALOTHER').send(
      new SendMessageCommand({ QueueUrl: server.urlOf('private'), MessageBody: 'x' }),
    );

    await expect(sending).rejects.toMatchObject({ message: expect.stringContaining('security token') });
    expect(await attributesOf('private')).toMatchObject({ ApproximateNumberOfMessages: '0' });
  });
});

describe('the shutdown warning about discarded messages', () => {
  it('lists the count for each queue, and is omitted when there are none', () => {
    expect(describeLostMessages({})).toBeUndefined();
    expect(describeLostMessages({ outbox: 1 })).toBe(
      '1 message is discarded, because local queues are kept only with --data: 1 in outbox',
    );
    expect(describeLostMessages({ outbox: 2, dead: 1 })).toContain('3 messages are discarded');
  });
});

describe('the SQS server’s check of message characters', () => {
  beforeAll(() => server.createQueues([aQueue('unicode')]));

  it.each(['🎁', '\u{10000}\u{10FFFF}', '\t\n\r\uD7FF\uE000\uFFFD'])(
    'accepts %j in a single message and in a batch',
    async (text) => {
      const client = clientWith(CREDENTIALS.accessKeyId);
      const QueueUrl = server.urlOf('unicode');
      const message = { MessageBody: text, MessageAttributes: { topic: { DataType: 'String', StringValue: text } } };

      await client.send(new SendMessageCommand({ QueueUrl, ...message }));
      await client.send(new SendMessageBatchCommand({ QueueUrl, Entries: [{ Id: '1', ...message }] }));

      const received = await server.receive('unicode', {
        max: 10,
        waitSeconds: 0,
        signal: new AbortController().signal,
      });
      const expected = { Body: text, MessageAttributes: message.MessageAttributes };
      expect(received).toMatchObject([expected, expected]);
    },
  );

  it.each(['\0', '\uD83C', '\uFFFE'])('rejects %j', async (text) => {
    await expect(server.send('unicode', text)).rejects.toThrow('Invalid characters');
  });
});
