import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { createServer, type Server } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { DynamoDBClient } from '@aws-sdk/client-dynamodb';
import { SetQueueAttributesCommand, SQSClient } from '@aws-sdk/client-sqs';
import { DynamoDBDocumentClient, GetCommand } from '@aws-sdk/lib-dynamodb';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { readDepth } from '../../lambda/adapters/sqs/queue-depth.ts';
import type { Envelope } from '../../lambda/core/queue/envelope.ts';
import { closeServer, listenOnLoopback } from '../../packages/local/base/loopback-server.ts';
import type { LocalAws } from '../../packages/local/emulator/local-aws.ts';
import { parkedIn } from '../support/parked-in-emulator.ts';
import {
  type DeliveryResponse,
  githubDelivery,
  type SignedDelivery,
  send,
} from '../support/providers/official-senders.ts';
import { startTestAws } from '../support/start-test-aws.ts';
import { skipQuietPeriods } from './quiet-periods.ts';

const MAX_ATTEMPTS = 3;

/** A handler that asks the test's server, by repository name, how this attempt should behave. */
const sourcesModule = (url: string) => `
  import { defineSources, github, tables } from 'oncehook';

  const push = async (event, work) => {
    const repository = event.body.repository.full_name;
    const answer = await fetch(${JSON.stringify(url)} + '/' + repository);
    switch (await answer.text()) {
      case 'fail':
        throw new Error('the ledger is closed');
      case 'exit':
        process.exit(1);
      case 'hang':
        await new Promise((resolve) => setTimeout(resolve, 600_000));
    }
    work.write({ Update: {
      TableName: tables.accounts,
      Key: { accountId: repository },
      UpdateExpression: 'ADD balance :commits, entries :one',
      ExpressionAttributeValues: { ':commits': event.body.commits.length, ':one': 1 },
    } });
  };

  export const sources = defineSources({ github: { provider: github(), on: { push } } });
`;

type Behavior = 'work' | 'fail' | 'exit' | 'hang';
const POISONS = ['exit', 'hang'] as const;

let folder: string;
let outside: Server;
let aws: LocalAws;
let tables: DynamoDBDocumentClient;
let sqs: SQSClient;
let skipping: AsyncDisposable;
/** The behaviour of each repository's handler, by attempt number. */
const behaviors = new Map<string, (attempt: number) => Behavior>();
const attempts = new Map<string, number>();
const deliveries = new Map<string, SignedDelivery>();

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'oncehook-test-'));
  outside = createServer((request, response) => {
    const repository = (request.url ?? '').slice(1);
    const attempt = (attempts.get(repository) ?? 0) + 1;
    attempts.set(repository, attempt);
    response.end(behaviors.get(repository)?.(attempt));
  });
  const port = await listenOnLoopback(outside, 0);
  await writeFile(join(folder, 'webhooks.ts'), sourcesModule(`http://127.0.0.1:${port}`));
  aws = await startTestAws({
    entry: join(folder, 'webhooks.ts'),
    schedules: false,
    context: {
      // Long enough for an instance's first attempt on a busy machine, because the tests count attempts exactly.
      workTimeoutSeconds: '5',
      retryAfterSeconds: '1',
      maxAttempts: String(MAX_ATTEMPTS),
    },
  });
  const access = { region: aws.region, credentials: { ...aws.credentials } };
  tables = DynamoDBDocumentClient.from(new DynamoDBClient({ ...access, endpoint: aws.endpoints.dynamodb }));
  sqs = new SQSClient({ ...access, endpoint: aws.endpoints.sqs });
  // The stack sets the visibility timeout to six times the function timeout. Shorten it to just over the lease of a
  // crashed worker.
  await sqs.send(
    new SetQueueAttributesCommand({ QueueUrl: aws.queues['events'], Attributes: { VisibilityTimeout: '7' } }),
  );
  skipping = skipQuietPeriods(aws);
  // One scenario has no time for the keeper's cold start.
  await aws.fireSchedule('keep');

  // Start these scenarios now, so that their timeouts overlap.
  await Promise.all([
    push('octo/recovers', (attempt) => (attempt < MAX_ATTEMPTS ? 'fail' : 'work')),
    push('octo/mixed', (attempt) => (attempt % 2 === 1 ? 'exit' : 'fail')),
    ...POISONS.map((poison) => push(`octo/${poison}`, () => poison)),
  ]);
});
afterAll(async () => {
  await skipping?.[Symbol.asyncDispose]();
  tables?.destroy();
  sqs?.destroy();
  await aws?.stop();
  await closeServer(outside);
  await rm(folder, { recursive: true, force: true });
});

const idOf = (repository: string): string => `delivery-${repository.replace('/', '-')}`;

/** Delivers a push once. GitHub never retries automatically. */
async function push(repository: string, behavior: (attempt: number) => Behavior): Promise<void> {
  behaviors.set(repository, behavior);
  const delivery = await githubDelivery(aws.secrets['github']?.[0] ?? '', idOf(repository), repository, 3);
  deliveries.set(repository, delivery);
  expect(await deliver(repository)).toEqual({ status: 200, outcome: 'queued' });
}

/** Sends the repository's delivery, as GitHub's Redeliver button does. */
async function deliver(repository: string): Promise<DeliveryResponse> {
  return send(aws.apiUrl, 'github', deliveries.get(repository) ?? { body: '', headers: {} });
}

async function rowOf(repository: string): Promise<Readonly<Record<string, unknown>> | undefined> {
  const key = { TableName: aws.tables['inbox'], Key: { id: `github#${idOf(repository)}` }, ConsistentRead: true };
  return (await tables.send(new GetCommand(key))).Item;
}

async function accountOf(repository: string): Promise<Readonly<Record<string, unknown>> | undefined> {
  const key = { TableName: aws.tables['accounts'], Key: { accountId: repository }, ConsistentRead: true };
  return (await tables.send(new GetCommand(key))).Item;
}

/** The event's only dead letter. */
async function parkedEnvelope(repository: string): Promise<Envelope | undefined> {
  await expect.poll(() => readDepth(sqs, aws.queues['eventsDlq'] ?? '')).toBe(0);
  const all = (await parkedIn(aws).deadLetters('events')).flatMap((each) =>
    each.kind === 'event' ? each.envelope : [],
  );
  const [envelope, ...others] = all.filter(({ eventId }) => eventId === idOf(repository));
  expect(others).toEqual([]);
  return envelope;
}

const bytesOf = ({ body }: Envelope): string | undefined =>
  body.kind === 'inline' ? Buffer.from(body.bytes).toString('utf8') : undefined;

const becomes = (repository: string, row: object) => expect.poll(() => rowOf(repository)).toMatchObject(row);

describe('a GitHub push', () => {
  it('whose handler succeeds only on the last attempt is applied once without a redelivery', async () => {
    await becomes('octo/recovers', {
      status: 'processed',
      attempts: MAX_ATTEMPTS,
      failures: MAX_ATTEMPTS - 1,
    });

    expect(await accountOf('octo/recovers')).toMatchObject({ balance: 3, entries: 1 });
    expect(attempts.get('octo/recovers')).toBe(MAX_ATTEMPTS);
    expect(await deliver('octo/recovers')).toEqual({ status: 200, outcome: 'queued' });
    await aws.logs.waitFor(
      ({ fields }) => fields?.['eventId'] === idOf('octo/recovers') && fields['outcome'] === 'duplicate',
    );
    expect(await accountOf('octo/recovers')).toMatchObject({ balance: 3, entries: 1 });
  });

  it('whose handler always fails is parked with its raw body, and applied when redelivered after a fix', async () => {
    // This scenario starts here, because its redelivery must come within ten seconds of the event being parked.
    await push('octo/fails', () => 'fail');
    await becomes('octo/fails', {
      status: 'parked',
      attempts: MAX_ATTEMPTS,
      failures: MAX_ATTEMPTS,
      lastError: { message: 'the ledger is closed' },
    });

    const envelope = await parkedEnvelope('octo/fails');
    expect(envelope?.wait?.parked).toEqual({
      reason: 'max-attempts',
      lastError: { name: 'Error', message: 'the ledger is closed' },
    });
    expect(envelope === undefined ? undefined : bytesOf(envelope)).toBe(deliveries.get('octo/fails')?.body);
    expect(await accountOf('octo/fails')).toBeUndefined();
    expect(attempts.get('octo/fails')).toBe(MAX_ATTEMPTS);

    behaviors.set('octo/fails', () => 'work');
    expect(await deliver('octo/fails')).toEqual({ status: 200, outcome: 'queued' });

    // A message queued within seconds of the event being parked could be an old duplicate, so the event gets only one
    // more attempt.
    await becomes('octo/fails', { status: 'processed', attempts: MAX_ATTEMPTS, failures: MAX_ATTEMPTS - 1 });
    expect(await accountOf('octo/fails')).toMatchObject({ balance: 3, entries: 1 });
  });

  it.each([
    { poison: 'exit', how: 'crashes its process', failures: 0 },
    { poison: 'hang', how: 'times out', failures: 0 },
    { poison: 'mixed', how: 'alternately crashes and throws', failures: 1 },
  ])(
    'whose handler $how is parked with its raw body after the maximum number of attempts',
    async ({ poison, failures }) => {
      const repository = `octo/${poison}`;
      await becomes(repository, { status: 'parked', failures, lastError: { name: 'Crashed' } });

      const envelope = await parkedEnvelope(repository);
      expect(envelope?.wait?.parked?.reason).toBe('crashes');
      expect(envelope?.wait?.parked?.lastError?.message).toContain(
        `${MAX_ATTEMPTS - failures} of ${MAX_ATTEMPTS} attempts ended`,
      );
      expect(envelope === undefined ? undefined : bytesOf(envelope)).toBe(deliveries.get(repository)?.body);
      expect(attempts.get(repository)).toBe(MAX_ATTEMPTS);
      expect(await accountOf(repository)).toBeUndefined();
    },
  );
});
