/** A topic with `rateLimit` on the emulator, where the consumer and the operator have only the stack's own policies. */
import { mkdtemp, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { openDeployment } from '../../cli/aws/deployment.ts';
import { clientConfig } from '../../cli/aws/deployment-target.ts';
import { readStack } from '../../cli/aws/stack.ts';
import { systemClock } from '../../lambda/adapters/system.ts';
import type { LocalAws } from '../../packages/local/emulator/local-aws.ts';
import type { Principal } from '../../packages/local/emulator/principal.ts';
import { anOperator } from '../support/cli/an-operator.ts';
import { placeOf } from '../support/deep-doctor.ts';
import { send, standardDelivery } from '../support/providers/official-senders.ts';
import { pauseConsumer, startTestAws } from '../support/start-test-aws.ts';

const POLLING = { timeout: 60_000, interval: 200 };
const ROOT = resolve(import.meta.dirname, '../..');

const PROJECT = {
  'cdk.json': '{ "app": "node app.mjs" }',
  'app.mjs': `
    import { App, Stack } from 'aws-cdk-lib/core';
    import { Oncehook } from ${JSON.stringify(join(ROOT, 'lib/oncehook.ts'))};
    new Oncehook(new Stack(new App(), 'Shop'), 'Webhooks', { entry: 'webhooks.ts' });`,
  'webhooks.ts': `
    import { defineSources, onceConsumer, standardWebhooks } from 'oncehook';
    const emit = async ({ body }, work) => body.data.topics.forEach((topic) => work.emit(topic, {}));
    export const sources = defineSources({ shop: { provider: standardWebhooks(), on: { '*': emit } } });
    const handle = async () => {};
    let calls = 0;
    const pay = (_message, work) => work.step('pay', async (_key) => {
      if (++calls === 1) throw new Error('504');
    });
    export const consumer = onceConsumer({
      mail: { rateLimit: { perSecond: 1 / 3 }, serialize: () => 'a', handle },
      crm: { rateLimit: { perSecond: 1 / 3600 }, handle },
      pay: { rateLimit: { perSecond: 1 / 10 }, handle: pay },
      free: handle,
    });`,
};

let directory: string;
let aws: LocalAws;
let operator: Principal;

beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'oncehook-limited-'));
  await symlink(join(ROOT, 'node_modules'), join(directory, 'node_modules'));
  for (const [name, text] of Object.entries(PROJECT)) await writeFile(join(directory, name), text);
  aws = await startTestAws({ directory, schedules: false, pool: { maxInstances: 1 } });
  const { outputs } = await readStack(clientConfig(placeOf(aws), 'cloudformation'), aws.stackName);
  const Statement = Object.entries(outputs)
    .filter(([id]) => /(Operator|HistoryPayload)PolicyArn$/.test(id))
    .flatMap(([, arn]) => aws.managedPolicy(arn)['Statement']);
  operator = await aws.asPrincipal({ policy: { Version: '2012-10-17', Statement } });
});
afterAll(async () => {
  await aws?.stop();
  await rm(directory, { recursive: true });
});

async function run(line: string): Promise<string> {
  const { endpoints, credentials } = operator;
  const readLocalState = () => placeOf(aws, { endpoints, credentials }).state;
  const cli = anOperator({ clock: systemClock, openDeployment, readLocalState });
  await cli.run(...line.split(' '));
  return [...cli.noted, ...cli.printed].join('\n');
}

const emit = (id: string, ...topics: readonly string[]) =>
  send(aws.apiUrl, 'shop', standardDelivery(aws.secrets['shop']?.[0] ?? '', id, 'paid', { topics }));

/** The outcomes that the consumer has logged for a topic. */
const outcomesOf = (topic: string) =>
  aws.logs.entries.flatMap(({ fields }) =>
    fields?.['message'] === 'message outcome' && fields['topic'] === topic ? fields['outcome'] : [],
  );

it('consumes each message of a limited topic once, and the waits are no outcomes', async () => {
  await emit('burst', 'mail', 'mail', 'mail');

  await expect.poll(() => outcomesOf('mail'), POLLING).toEqual(['processed', 'processed', 'processed']);
});

it('keeps a backlog waiting while another topic runs, and lets the operator find, park and erase it', async () => {
  await emit('first', 'crm');
  await expect.poll(() => outcomesOf('crm'), POLLING).toEqual(['processed']);
  for (const id of ['second', 'third']) await emit(id, 'crm', 'free');

  await expect.poll(() => run('events list --message-status failed'), POLLING).toMatch(/third.*second/s);
  await expect.poll(() => outcomesOf('free'), POLLING).toEqual(['processed', 'processed']);
  await pauseConsumer(aws);

  for (const [line, said] of [
    ['doctor --no-probes', 'crm: 2 messages waiting for a slot'],
    ['inbox list --source outbox: --status failed', 'shop#third#1'],
    ['events retry --messages --topic crm --yes', 'Skipping 2 messages'],
    ['events erase shop second --complete --reason request --yes', '1 outbox message discarded'],
    ['events park --messages --topic crm --yes', '1 message parked'],
  ] as const)
    expect(await run(line)).toContain(said);
  expect([outcomesOf('crm'), operator.denied]).toEqual([['processed'], []]);
});

it("runs a call's first retry ahead of the backlog", async () => {
  const isRetried = () => aws.logs.entries.some(({ fields }) => fields?.['topic'] === 'pay' && fields['attempt'] === 2);

  await emit('payouts', ...Array(10).fill('pay'));

  await expect.poll(isRetried, POLLING).toBe(true);
  const [first, ...later] = outcomesOf('pay');
  expect([first, new Set(later)]).toEqual(['failed', new Set(['processed'])]);
  expect(later.length).toBeLessThan(10);
});
