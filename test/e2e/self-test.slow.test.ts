import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { DynamoDBClient, ScanCommand } from '@aws-sdk/client-dynamodb';
import { ListObjectsV2Command, S3Client } from '@aws-sdk/client-s3';
import { SendMessageCommand, SQSClient } from '@aws-sdk/client-sqs';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { clientConfig, type DeploymentTarget } from '../../cli/aws/deployment-target.ts';
import { openSelfTestAccess } from '../../cli/aws/self-test-access.ts';
import { readStack } from '../../cli/aws/stack.ts';
import { RULE_KEYS_KEY } from '../../lambda/adapters/dynamodb/key-record.ts';
import { textAttributes } from '../../lambda/adapters/sqs/send-batch.ts';
import { WINDOWS_KEY } from '../../lambda/contract.ts';
import { ECHO_HEADER } from '../../lambda/core/self-test.ts';
import type { LocalAws } from '../../packages/local/emulator/local-aws.ts';
import type { Access } from '../../packages/local/stack/specs/function-role.ts';
import { deepDoctor, placeOf, startWithEntry } from '../support/deep-doctor.ts';

const entry = (folder: string): string => `
import { existsSync } from 'node:fs';
import { defineSources, onceConsumer, stripe } from 'oncehook';
if (existsSync(${JSON.stringify(join(folder, 'broken'))})) throw new Error('libssl.so.1.1 is missing');
const trace = async () => console.log('user code ran');
const doctor = { provider: stripe(), on: { '*': trace } };
export const sources = defineSources({ doctor, shop: { ...doctor, findTenant: trace } }, { onOutcome: trace });
export const consumer = onceConsumer(trace, { onOutcome: trace });`;

let aws: LocalAws;
let folder: string;
let place: DeploymentTarget;
let outputs: Readonly<Record<string, string>>;
let stop: () => Promise<void>;
beforeAll(async () => {
  ({ aws, folder, stop } = await startWithEntry(entry, { history: 'true' }));
  place = placeOf(aws);
  ({ outputs } = await readStack(clientConfig(place, 'cloudformation'), aws.stackName));
});
afterAll(() => stop());

/** Every item and object but the window record, and every log line of user code or of a metric that has an alarm. */
async function traces(): Promise<readonly unknown[]> {
  const dynamodb = new DynamoDBClient(clientConfig(place, 'dynamodb'));
  const s3 = new S3Client(clientConfig(place, 's3'));
  const stored = await Promise.all([
    ...Object.values(aws.tables).map(
      async (TableName) =>
        (await dynamodb.send(new ScanCommand({ TableName }))).Items?.filter(
          ({ id }) => id?.S !== WINDOWS_KEY && id?.S !== RULE_KEYS_KEY,
        ) ?? [],
    ),
    ...Object.values(aws.buckets).map(
      async (Bucket) => (await s3.send(new ListObjectsV2Command({ Bucket }))).Contents ?? [],
    ),
  ]);
  return [
    ...stored.flat(),
    ...aws.logs.entries.filter(({ text }) => /user code ran|"(Received|Failed|Parked|NotAcknowledged)"/.test(text)),
  ];
}

async function withPolicies(...ids: readonly string[]) {
  const Statement = ids.flatMap((id) => aws.managedPolicy(outputs[id] ?? '')['Statement']);
  const { endpoints, credentials } = await aws.asPrincipal({ policy: { Version: '2012-10-17', Statement } });
  const queues = Object.entries(aws.queues).map(([key, url]) => [key, url.replace(aws.endpoints.sqs, endpoints.sqs)]);
  return { endpoints, credentials, queues: Object.fromEntries(queues) };
}

it('passes with the two documented policies, runs no user code and leaves nothing behind', async () => {
  const {
    ok,
    skip: _skip,
    ...rest
  } = await deepDoctor(aws, await withPolicies('OperatorPolicyArn', 'SelfTestPolicyArn'));

  expect(rest).toEqual({ code: 0, warn: [], fail: [] });
  expect(ok.slice(-14)).toEqual([
    ...['receive', 'work', 'dispatch', 'sweep', 'keep', 'consume'].map((role) =>
      expect.stringMatching(`^${role} function: version \\d.*, cold start \\d+ ms`),
    ),
    'route of doctor: a 2 MB non-ASCII body arrived unchanged',
    'route of shop: a non-ASCII body arrived unchanged',
    'concurrent copies: 10 copies, 1 commit',
    'guarded read: a concurrent write cancelled the commit, and the handler ran again',
    'queued event: passed the queue, worker, stream and consumer',
    'requeued event: processed after 20 requeues',
    'large body: 2 MB passed through S3 and history unchanged',
    'cleanup: deleted 5 synthetic events',
  ]);
  expect(aws.gateway.calls.take().filter(({ action }) => action === 'SendMessage')).toHaveLength(20);
  expect([aws.gateway.iam.denied, await traces()]).toEqual([[], []]);
  expect(aws.logs.entries.filter(({ text }) => text.includes('outside-write'))).toEqual([]);
});

it('lists the probes that got a validation error, and does not count them as checked', async () => {
  const access = await openSelfTestAccess(place);
  const { probes = 0, inconclusive = [] } =
    (await access?.invoke('receive', { step: 'check', tables: access.tables ?? {} })) ?? {};

  const { code, ok, skip } = await deepDoctor(aws);

  const listed = skip.find((line) => line.startsWith('other permissions of the receive function: not confirmed'));
  expect(listed).toMatch(/dynamodb:GetItem, .*dynamodb:ConditionCheckItem on \S*Accounts.*; sqs:SendMessage on /);
  expect(listed).not.toMatch(/Inbox|Sequences|secretsmanager/);
  expect(ok).toContainEqual(
    expect.stringMatching(`^receive function: .*, ${probes - inconclusive.length} permissions`),
  );
  expect(code).toBe(0);
});

describe('doctor --deep diagnoses', () => {
  const nameOf = ({ functionKey, action, resource }: Access): string => `${functionKey} ${action} ${resource}`;

  it('each missing permission that the self-test can check', async () => {
    const access = await openSelfTestAccess(place);
    // Permissions that the self-test does not check. Only history's cleanup lists the bucket of parked work.
    const withoutProbe =
      / logs:| sqs:ReceiveMessage|\/stream\/|\/index\/|StreamFailures|^(?!keep)\w+ s3:(Put|Delete)Object|^work .*parked|documents\.json/i;
    const grants = aws.gateway.iam.grants.filter((grant) => !withoutProbe.test(nameOf(grant)));
    const unnoticed: string[] = [];
    for (const grant of grants) {
      const restore = aws.gateway.iam.withhold(grant);
      const response = await access
        ?.invoke(grant.functionKey, { step: 'check', tables: access.tables ?? {} })
        .finally(restore);
      if (response?.problems.join().includes(grant.action) !== true) unnoticed.push(nameOf(grant));
    }

    expect(grants.length).toBeGreaterThan(50);
    expect(unnoticed).toEqual([]);
  });

  it.each([
    [/^work dynamodb:PutItem .*Outbox/, /^work function: dynamodb:PutItem on .*Outbox.* the role lacks/],
    [/^keep s3:PutObject/, /^keep function: s3:PutObject on .*parked.* the role lacks s3:PutObject/],
    [/^receive s3:PutObject .*bodies/, /^large body: s3:PutObject on the bodies bucket .* the role lacks/],
  ])('the removed permission %s, without failing an event', async (removed, message) => {
    const { iam } = aws.gateway;
    for (const grant of iam.grants.filter((each) => removed.test(nameOf(each)))) onTestFinished(iam.withhold(grant));

    expect(await deepDoctor(aws)).toMatchObject({ code: 1, fail: [expect.stringMatching(message)] });
    expect(await traces()).toEqual([]);
  });

  it('a disabled mapping', async () => {
    await aws.mappings.pause('dispatch');
    onTestFinished(() => aws.mappings.resume('dispatch'));

    expect(await deepDoctor(aws)).toMatchObject({
      fail: ['mapping of the outbox stream: is Disabled. Enable it in Lambda.'],
      warn: ['synthetic events: not sent. Fix the mapping of the outbox stream first.'],
    });
  });

  it('a disabled mapping of the keeper', async () => {
    await aws.mappings.pause('keep');
    onTestFinished(() => aws.mappings.resume('keep'));

    expect((await deepDoctor(aws)).fail).toContain('mapping of the events DLQ: is Disabled. Enable it in Lambda.');
  });

  it('a bundle that cannot load', async () => {
    writeFileSync(join(folder, 'broken'), '');
    onTestFinished(() => rmSync(join(folder, 'broken')));
    await aws.killInstances('consume');

    expect((await deepDoctor(aws)).fail).toContainEqual(
      expect.stringMatching(/^consume function: failed to load.*libssl\.so\.1\.1 is missing/),
    );
  });

  it('an operator without the self-test policy', async () => {
    const { fail } = await deepDoctor(aws, await withPolicies('OperatorPolicyArn'));

    expect(fail[0]).toMatch(/Access denied: lambda:InvokeFunction .* SelfTestPolicyArn/);
  });
});

it("the operator and self-test policies do not allow deleting a real event's inbox row", async () => {
  const access = await openSelfTestAccess(placeOf(aws, await withPolicies('OperatorPolicyArn', 'SelfTestPolicyArn')));

  await expect(access?.deleteItem('inbox', 'doctor#evt_1')).rejects.toThrow('Access denied');
});

it.each([
  ['doctor', {}, 401],
  ['doctor', { [ECHO_HEADER]: '1' }, 401],
  ['doctor:', {}, 404],
])('creates no event for an HTTP request to %s with %j', async (source, headers, status) => {
  const body = JSON.stringify({
    oncehook: 'self-test',
    step: 'deliver',
    scenario: 'duplicates',
    body: '{"id":"a","type":"duplicates"}',
  });

  expect((await fetch(aws.webhookUrl(source), { method: 'POST', headers, body })).status).toBe(status);
  expect(await traces()).toEqual([]);
});

it('the consumer still receives a real message that resembles a self-test message', async () => {
  await new SQSClient(clientConfig(place, 'sqs')).send(
    new SendMessageCommand({
      QueueUrl: aws.queues['outbox'],
      MessageBody: '{"v":1,"source":"doctor:","oncehook":"self-test"}',
      MessageAttributes: textAttributes({ id: 'doctor#doctor:#1', topic: 'consumed' }),
    }),
  );

  expect(await aws.logs.waitFor(({ text }) => text.includes('user code ran'))).toMatchObject({
    functionKey: 'consume',
  });
});
