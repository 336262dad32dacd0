/** `pause`, `resume`, `events retry`, `events park` and `events repair` against the emulator, with the stack's own policies. */

import { mkdtemp, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { GetObjectCommand, ListObjectsV2Command, S3Client } from '@aws-sdk/client-s3';
import { Stripe } from 'stripe';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { openDeployment } from '../../cli/aws/deployment.ts';
import { clientConfig } from '../../cli/aws/deployment-target.ts';
import { readStack } from '../../cli/aws/stack.ts';
import { systemClock } from '../../lambda/adapters/system.ts';
import { DOCUMENTS_KEY } from '../../lambda/contract.ts';
import type { LocalAws } from '../../packages/local/emulator/local-aws.ts';
import type { Principal } from '../../packages/local/emulator/principal.ts';
import { anOperator } from '../support/cli/an-operator.ts';
import { placeOf } from '../support/deep-doctor.ts';
import { sectionOf } from '../support/docs/pages.ts';
import { startRoute } from '../support/route-server.ts';
import { pauseConsumer, startTestAws } from '../support/start-test-aws.ts';

const POLLING = { timeout: 60_000, interval: 100 };

const ROOT = resolve(import.meta.dirname, '../..');

const project = (url: string) => ({
  'cdk.json': '{ "app": "node app.mjs" }',
  'app.mjs': `
    import { App, Stack } from 'aws-cdk-lib/core';
    import { Secret } from 'aws-cdk-lib/aws-secretsmanager';
    import { Oncehook } from ${JSON.stringify(join(ROOT, 'lib/oncehook.ts'))};
    const stack = new Stack(new App(), 'Shop');
    new Oncehook(stack, 'Webhooks', { entry: 'webhooks.ts', secrets: { app: new Secret(stack, 'App') } });`,
  'webhooks.ts': `
    import { defineSources, forward, onceConsumer, RetryLater, stripe } from 'oncehook';
    const on = { '*': forward('${url}', { secret: 'app' }), receipt: async (event, work) => work.emit('receipt', {}) };
    const repairs = { wrong: { '*': async () => {} }, undo: { '*': async () => {} } };
    export const sources = defineSources({ stripe: { provider: stripe(), on, repairs, tags: ({ id }) => ['cus_' + id] } });
    export const consumer = onceConsumer(() => Promise.reject(new RetryLater(3600, 'the mail API is down')));`,
});

let aws: LocalAws;
let operator: Principal;
let withPayloads: Principal;
let status = 200;
let hold: Promise<void> | undefined;
const received: string[] = [];
const applied: string[] = [];
const cleanups: (() => Promise<unknown>)[] = [];

beforeAll(async () => {
  const route = await startRoute(async (response, _count, { body }) => {
    const { id } = JSON.parse(body.toString());
    received.push(id);
    await hold;
    if (status === 200) applied.push(id);
    response.writeHead(status, { 'retry-after': '3600' }).end();
  });
  cleanups.push(route.close);
  const directory = await mkdtemp(join(tmpdir(), 'oncehook-control-'));
  cleanups.push(() => rm(directory, { recursive: true }));
  await symlink(join(ROOT, 'node_modules'), join(directory, 'node_modules'));
  for (const [name, text] of Object.entries(project(route.url))) await writeFile(join(directory, name), text);
  aws = await startTestAws({ directory, secrets: { app: 'whsec_of-the-application' }, schedules: false });
  cleanups.push(aws.stop);
  const { outputs } = await readStack(clientConfig(placeOf(aws), 'cloudformation'), aws.stackName);
  const arnOf = (output: string) => Object.entries(outputs).find(([id]) => id.endsWith(output))?.[1] ?? '';
  const statements = (output: string) => [aws.managedPolicy(arnOf(output))['Statement']].flat();
  const principal = (...outputs: readonly string[]) =>
    aws.asPrincipal({ policy: { Version: '2012-10-17', Statement: outputs.flatMap(statements) } });
  operator = await principal('OperatorPolicyArn');
  withPayloads = await principal('OperatorPolicyArn', 'HistoryPayloadPolicyArn');
});
afterAll(async () => {
  for (const cleanUp of cleanups.toReversed()) await cleanUp();
});

async function run(line: string, { endpoints, credentials }: Principal = operator) {
  const cli = anOperator({
    clock: systemClock,
    openDeployment,
    readLocalState: () => placeOf(aws, { endpoints, credentials }).state,
  });
  const code = await cli.run(...line.split(' '));
  return { code, said: [...cli.noted, ...cli.printed].join('\n') };
}

async function deliver(id: string, type = 'invoice.paid', more: object = {}): Promise<number> {
  const payload = JSON.stringify({ id, type, ...more });
  const signature = Stripe.webhooks.generateTestHeaderString({ payload, secret: aws.secrets['stripe']?.[0] ?? '' });
  return (
    await fetch(aws.webhookUrl('stripe'), { method: 'POST', body: payload, headers: { 'stripe-signature': signature } })
  ).status;
}

it('doctor warns of nothing on an idle receiver with history and forwarding, with only the operator policy', async () => {
  const { said } = await run('doctor --no-probes');

  expect(said).toMatch(/ 0 warn, 0 fail$.*^ok +backfill:/ms);
  expect(operator.denied).toEqual([]);
});

it('pause waits for the running attempt, holds acknowledged events, and resume applies each once', async () => {
  const gate = Promise.withResolvers<void>();
  hold = gate.promise;
  await deliver('running');
  await expect.poll(() => received, POLLING).toEqual(['running']);

  const pausing = run('pause --reason migration --by ada').then((result) => ({ ...result, applied: [...applied] }));
  await expect
    .poll(async () => (await run('doctor --no-probes')).said, POLLING)
    .toMatch(/paused by ada since .*\(migration\)/);
  gate.resolve();
  expect(await pausing).toMatchObject({ code: 0, applied: ['running'] });

  expect([await deliver('a'), await deliver('b'), await deliver('a')]).toEqual([200, 200, 200]);
  await expect
    .poll(async () => (await run('events list --status queued')).said, POLLING)
    .toMatch(/stripe a.*stripe b|stripe b.*stripe a/s);
  await run('doctor --no-probes');
  expect(received).toEqual(['running']);

  expect((await run('resume')).code).toBe(0);
  await expect.poll(() => applied.toSorted(), POLLING).toEqual(['a', 'b', 'running']);
  expect(operator.denied).toEqual([]);
});

it('`events retry` needs only the operator policy, and `events park` also needs the payload policy', async () => {
  status = 503;
  applied.length = 0;
  for (const id of ['good', 'poison']) await deliver(id);
  await expect.poll(async () => (await run('events list --status failed')).said, POLLING).toMatch(/poison.*good/s);
  status = 200;

  expect(await run('events park stripe poison --yes')).toMatchObject({
    code: 1,
    said: expect.stringContaining('HistoryPayloadPolicyArn'),
  });
  expect((await run('events park stripe poison --yes', withPayloads)).code).toBe(0);
  expect(await run('events retry --all --yes')).toMatchObject({
    code: 0,
    said: expect.stringContaining('1 event queued'),
  });

  await expect.poll(() => applied, POLLING).toEqual(['good']);
  expect((await run('dlq list')).said).toMatch(/operator +stripe poison/);
});

it('only the payload policy can search payloads, and it reads them in bulk', async () => {
  const search = 'events list --payload-value GOOD';

  expect(await run(search)).toMatchObject({ code: 1, said: expect.stringContaining('HistoryPayloadPolicyArn') });
  expect(await run(search, withPayloads)).toMatchObject({ code: 0, said: expect.stringContaining('stripe good') });
  expect(withPayloads.denied).toEqual([]);
});

it('only the payload policy can check the history queue, and a backfill succeeds without that', async () => {
  const note = 'Could not check for queued history writes';

  expect(await run('events backfill --yes')).toEqual({ code: 0, said: expect.stringContaining(note) });
  expect(await run('events backfill --yes', withPayloads)).toEqual({
    code: 0,
    said: expect.not.stringContaining(note),
  });
});

it('a waiting message is found, retried, parked and discarded with only the operator policy', async () => {
  const denied = [...operator.denied];
  await deliver('7', 'receipt');
  await expect.poll(async () => (await run('events list --message-status failed')).said, POLLING).toContain('stripe 7');
  await pauseConsumer(aws);

  for (const [line, said] of [
    ['doctor --no-probes', '1 message waiting'],
    ['events retry --all', 'Left out: 1 waiting outbox message'],
    ['events retry --messages --all --yes', '1 message queued'],
    ['events park --messages --tag cus_7 --yes', '1 message parked'],
    ['dlq discard --queue outbox --tag cus_7 --reason request --yes', '1 discarded'],
    ['events list --message-status discarded', 'stripe 7'],
  ] as const)
    expect((await run(line)).said).toContain(said);

  expect(operator.denied).toEqual(denied);
  expect(await run('events erase --tag cus_7 --reason request --yes', withPayloads)).toMatchObject({ code: 0 });
});

it('`events erase --complete` needs only the operator and payload policies', async () => {
  await deliver('8', 'receipt');
  await expect.poll(async () => (await run('events list --message-status failed')).said, POLLING).toContain('stripe 8');
  await pauseConsumer(aws);

  for (const [selection, said] of [
    ['--tag cus_8', '1 event erased. 1 outbox message discarded.'],
    ['--payload-value poison', '1 event erased. 1 event discarded.'],
  ] as const) {
    const erased = await run(`events erase ${selection} --complete --reason request --yes`, withPayloads);
    expect(erased).toMatchObject({ code: 0, said: expect.stringContaining(said) });
  }

  expect([withPayloads.denied, (await run('dlq list')).said]).toEqual([[], expect.not.stringContaining('poison')]);
});

it("the manual's erasure deletes a large event's queued body with those policies", { timeout: 180_000 }, async () => {
  status = 503;
  await deliver('large', 'invoice.paid', { email: 'ann@example.com', notes: 'x'.repeat(800_000) });
  await expect.poll(async () => (await run('events list --status failed')).said, POLLING).toContain('stripe large');
  status = 200;
  const { endpoints, credentials } = withPayloads;
  const s3 = new S3Client(clientConfig(placeOf(aws, { endpoints, credentials }), 's3'));
  const { outputs } = await readStack(clientConfig(placeOf(aws), 'cloudformation'), aws.stackName);
  const Bucket = Object.entries(outputs).find(([id]) => id.endsWith('BodiesBucketName'))?.[1];
  const count = async () =>
    (await s3.send(new ListObjectsV2Command({ Bucket, Prefix: 'stripe/' }))).Contents?.length ?? 0;
  expect(await count()).toBe(1);
  const [, command = ''] =
    /npx oncehook (.*) --stack/.exec(sectionOf('docs/operations/data.md', 'Erase a customer')) ?? [];

  const erased = await run(`${command.replace("'request 4711'", '4711')} --yes`, withPayloads);
  const byTags = await run(
    'events erase --source stripe --tag cus_large --tag 1002 --complete --reason 4711 --yes',
    withPayloads,
  );

  expect([erased.code, byTags.code, await count(), withPayloads.denied], erased.said).toEqual([0, 0, 0, []]);
  await expect(s3.send(new GetObjectCommand({ Bucket, Key: DOCUMENTS_KEY }))).rejects.toThrow(/not authorized|denied/i);
});

it('`events replay` finds when history begins with only the operator policy', async () => {
  const denied = [...operator.denied];

  const { code, said } = await run('events replay --release other --reason test --yes');

  const start = Date.parse(/History begins at (\S+),/.exec(said)?.[1] ?? '');
  expect([code, operator.denied]).toEqual([0, denied]);
  expect(Date.now() - start).toBeLessThan(3_600_000);
});

it('a repair is stopped, undone and resumed with only the operator policies', async () => {
  const denied = [[...operator.denied], [...withPayloads.denied]];
  const stop = async (name: string) => (await run(`events repair ${name} --stop`)).said;
  await run('events repair wrong stripe a --yes', withPayloads);
  await expect
    .poll(async () => (await run('events list --source repair:wrong:stripe')).said, POLLING)
    .toMatch(/processed/);
  await run('pause --reason test');
  await run('events repair wrong stripe b --yes', withPayloads);

  expect(await stop('wrong')).toContain('1 applied, with 0 outbox messages; 0 running; 1 waiting');
  await run('resume');
  await expect.poll(() => stop('wrong'), POLLING).toContain('0 running; 0 waiting; 1 parked');

  expect(await run('events repair undo --source repair:wrong:stripe --yes', withPayloads)).toMatchObject({
    code: 0,
    said: expect.stringContaining('stripe a  repair queued'),
  });
  expect((await run('events repair wrong --resume --yes')).code).toBe(0);
  expect([operator.denied, withPayloads.denied]).toEqual(denied);
});
