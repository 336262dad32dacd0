import { createHash } from 'node:crypto';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { DynamoDBClient } from '@aws-sdk/client-dynamodb';
import { GetObjectCommand, ListObjectsV2Command, S3Client } from '@aws-sdk/client-s3';
import { DynamoDBDocumentClient, GetCommand } from '@aws-sdk/lib-dynamodb';
import { sign } from '@octokit/webhooks-methods';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { MAX_INLINE_MESSAGE_BYTES } from '../../lambda/adapters/sqs/event-message.ts';
import { toEnvelope } from '../../lambda/core/queue/envelope.ts';
import { encodeEnvelope } from '../../lambda/core/queue/envelope-codec.ts';
import { epochMs } from '../../lambda/core/time.ts';
import { github } from '../../lambda/providers/github.ts';
import type { LocalAws } from '../../packages/local/emulator/local-aws.ts';
import type { Call } from '../../packages/local/gateway/faults/fault.ts';
import { anEvent } from '../support/events.ts';
import { type DeliveryResponse, type SignedDelivery, send } from '../support/providers/official-senders.ts';
import { startTestAws } from '../support/start-test-aws.ts';

/** The default of the `maxBodyBytes` setting. */
const MAX_BODY_BYTES = 4 * 1024 * 1024;

/** The handler stores the hash and length of the body that it receives. */
const SOURCES = `
  import { createHash } from 'node:crypto';
  import { defineSources, github, tables } from 'oncehook';

  const push = async (event, work) => {
    work.write({ Update: {
      TableName: tables.accounts,
      Key: { accountId: event.id },
      UpdateExpression: 'SET bodyHash = :hash, bodyBytes = :bytes',
      ExpressionAttributeValues: {
        ':hash': createHash('sha256').update(event.rawBody).digest('hex'),
        ':bytes': event.rawBody.byteLength,
      },
    } });
  };

  export const sources = defineSources({ github: { provider: github(), on: { push } } });
`;

let folder: string;
let aws: LocalAws;
let tables: DynamoDBDocumentClient;
let s3: S3Client;

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'oncehook-test-'));
  await writeFile(join(folder, 'webhooks.ts'), SOURCES);
  aws = await startTestAws({
    entry: join(folder, 'webhooks.ts'),
    schedules: false,
    context: { history: 'false', workTimeoutSeconds: '20' },
  });
  const access = { region: aws.region, credentials: { ...aws.credentials } };
  tables = DynamoDBDocumentClient.from(new DynamoDBClient({ ...access, endpoint: aws.endpoints.dynamodb }));
  s3 = new S3Client({ ...access, endpoint: aws.endpoints.s3, forcePathStyle: true });
});
afterAll(async () => {
  tables?.destroy();
  s3?.destroy();
  await aws?.stop();
  await rm(folder, { recursive: true, force: true });
});

/** Signs a push whose body is exactly `bytes` long and includes non-ASCII characters. */
async function pushOf(id: string, bytes: number): Promise<SignedDelivery> {
  const start = '{"text":"é\\u0000😀';
  const body = `${start}${'x'.repeat(bytes - Buffer.byteLength(start) - 2)}"}`;
  expect(Buffer.byteLength(body)).toBe(bytes);
  return {
    body,
    headers: {
      'content-type': 'application/json',
      'user-agent': 'GitHub-Hookshot/044aadd',
      'x-github-delivery': id,
      'x-github-event': 'push',
      'x-hub-signature-256': await sign(aws.secrets['github']?.[0] ?? '', body),
    },
  };
}

const hashOf = ({ body }: SignedDelivery): string => createHash('sha256').update(body).digest('hex');

/** Reads the item that the handler wrote for an event. */
async function accountOf(id: string): Promise<unknown> {
  const { Item: account } = await tables.send(
    new GetCommand({ TableName: aws.tables['accounts'], Key: { accountId: id }, ConsistentRead: true }),
  );
  return account;
}

const keysInBucket = async (): Promise<readonly string[]> =>
  ((await s3.send(new ListObjectsV2Command({ Bucket: aws.buckets['bodies'] }))).Contents ?? []).map(
    ({ Key: key = '' }) => key,
  );

/** Sends a push and, if it is queued, waits until the handler has recorded its body. */
async function deliver(
  id: string,
  bytes: number,
): Promise<{ readonly delivery: SignedDelivery; readonly response: DeliveryResponse }> {
  const delivery = await pushOf(id, bytes);
  const response = await send(aws.apiUrl, 'github', delivery);
  if (response.outcome === 'queued') {
    await expect.poll(() => accountOf(id)).toEqual({ accountId: id, bodyHash: hashOf(delivery), bodyBytes: bytes });
  }
  return { delivery, response };
}

/** The size of the largest body that fits in an SQS message. Base64 encodes three bytes as four. */
function largestInMessage(headers: SignedDelivery['headers']): number {
  const empty = encodeEnvelope(
    toEnvelope({
      ...anEvent(),
      source: 'github',
      eventId: headers['x-github-delivery'] ?? '',
      types: ['push'],
      rawBody: Buffer.of(),
      headers: Object.fromEntries(Object.entries(headers).filter(([name]) => github().headers.includes(name))),
      receivedAt: epochMs(Date.now()),
    }),
  );
  return Math.floor((MAX_INLINE_MESSAGE_BYTES - Buffer.byteLength(empty)) / 4) * 3;
}

describe('the raw body of a queued delivery', () => {
  it('reaches the handler unchanged, inline while it fits in the message and through S3 when one byte larger', async () => {
    const { headers } = await pushOf('largest-in', 100);
    const most = largestInMessage(headers);

    const inMessage = await deliver('largest-in', most);
    const keys = await keysInBucket();
    const inBucket = await deliver('one-more-in', most + 1);

    expect(inMessage.response).toEqual({ status: 200, outcome: 'queued' });
    expect(keys).toEqual([]);
    expect(inBucket.response).toEqual({ status: 200, outcome: 'queued' });
    const key = `github/${hashOf(inBucket.delivery)}`;
    expect(await keysInBucket()).toEqual([key]);
    const { Body: stored } = await s3.send(new GetObjectCommand({ Bucket: aws.buckets['bodies'], Key: key }));
    expect(await stored?.transformToString()).toBe(inBucket.delivery.body);
  });

  it('is accepted at the maximum size, and rejected with 413 and not stored when one byte larger', async () => {
    const largest = await deliver('largest', MAX_BODY_BYTES);
    const keys = await keysInBucket();
    const tooLarge = await deliver('one-more', MAX_BODY_BYTES + 1);

    expect(largest.response).toEqual({ status: 200, outcome: 'queued' });
    expect(keys).toContain(`github/${hashOf(largest.delivery)}`);
    expect(tooLarge.response).toEqual({ status: 413, outcome: 'too-large' });
    expect(await keysInBucket()).toEqual(keys);
  });
});

describe('an event of a source that always queues', () => {
  const named = (calls: readonly Call[], key: string) =>
    calls.filter(({ functionKey }) => functionKey === key).map(({ service, action }) => `${service} ${action}`);

  it('costs one SQS call in receive and two DynamoDB calls in work, or one for a duplicate', async () => {
    await deliver('warm', 100);
    aws.gateway.calls.take();

    await deliver('counted', 100);
    const forNew = aws.gateway.calls.take();
    const { outcome } = await send(aws.apiUrl, 'github', await pushOf('counted', 100));
    await aws.logs.waitFor(({ fields }) => fields?.['eventId'] === 'counted' && fields['outcome'] === 'duplicate');
    const forDuplicate = aws.gateway.calls.take();

    expect(named(forNew, 'receive')).toEqual(['sqs SendMessageBatch']);
    expect(named(forNew, 'work')).toEqual(['dynamodb PutItem', 'dynamodb TransactWriteItems']);
    // Only the work function can detect the duplicate.
    expect(outcome).toBe('queued');
    expect(named(forDuplicate, 'receive')).toEqual(['sqs SendMessageBatch']);
    expect(named(forDuplicate, 'work')).toEqual(['dynamodb PutItem']);
  });
});
