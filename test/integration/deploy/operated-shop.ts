import { createHmac } from 'node:crypto';
import { once } from 'node:events';
import { copyFileSync, readFileSync, writeFileSync } from 'node:fs';
import { Agent, request } from 'node:https';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { DeleteItemCommand, DynamoDBClient, GetItemCommand, PutItemCommand } from '@aws-sdk/client-dynamodb';
import { GetQueueAttributesCommand, SQSClient } from '@aws-sdk/client-sqs';
import { expect } from 'vitest';
import type { DeployTarget } from './deploy-target.ts';
import { type deployedApp, POLLING } from './deployed-app.ts';

const COUNTERS = ['paid', 'fixed', 'undone', 'mailed', 'copied'] as const;
type Counter = (typeof COUNTERS)[number];

/** Adds the sources and the consumer of `shop.ts` to a new project. */
export function addShop(project: string): void {
  const entry = join(project, 'lambda/webhooks.ts');
  const imports = "import { repositories, shop, stores } from './shop.ts';\n";
  writeFileSync(join(project, 'lambda/consumer.ts'), "export { consumer } from './shop.ts';\n");
  copyFileSync(join(import.meta.dirname, 'shop.ts'), join(project, 'lambda/shop.ts'));
  writeFileSync(
    entry,
    imports + readFileSync(entry, 'utf8').replace('stripe: {', 'shop, stores, github: repositories, $&'),
  );
}

/** Moves the webhooks of a deployed project to the root of its API. */
export function moveToRoot(project: string): void {
  const app = join(project, 'bin/app.ts');
  writeFileSync(app, readFileSync(app, 'utf8').replace('entry:', "path: '/', initialPath: '/webhooks', $&"));
}

/** Operates the shop on the emulator. Deliveries and checks run in this process, which is cheaper than the CLI. */
export async function openShop(place: DeployTarget, app: ReturnType<typeof deployedApp>, signingSecret: string) {
  const { environment: env } = place;
  const agent = new Agent({ ca: readFileSync(String(env['AWS_CA_BUNDLE'])) });
  const config = {
    region: String(env['AWS_REGION']),
    endpoint: String(env['AWS_ENDPOINT_URL_S3']),
    credentials: { accessKeyId: 'test', secretAccessKey: 'test' },
    requestHandler: { httpsAgent: agent },
  };
  const dynamoDb = new DynamoDBClient(config);
  const sqs = new SQSClient({ ...config, useQueueUrlAsEndpoint: false });
  const TableName = app.output('TableNameAccounts');
  const operator = await app.addUser('OperatorPolicyArn');
  const payloadOperator = await app.addUser('OperatorPolicyArn', 'HistoryPayloadPolicyArn');

  const run = (args: string, user: NodeJS.ProcessEnv) => app.run(`npx oncehook ${args} --stack Webhooks`, '', user);

  async function succeed(args: string, user: NodeJS.ProcessEnv): Promise<string> {
    const { status, output, errors } = await run(args, user);
    expect(status, `${args}\n${output}${errors}`).toBe(0);
    // Some commands continue without a permission, and only mention it.
    expect(errors).not.toMatch(/denied|PolicyArn/);
    return output + errors;
  }

  /** Returns the status and the body of the response. */
  async function post(url: string, secret: string, type: string, id: string): Promise<string> {
    const now = Math.floor(Date.now() / 1000);
    const data = { object: { customer: `cus_${id}` } };
    const body = JSON.stringify({ id, type, created: now, livemode: false, data });
    const signature = createHmac('sha256', secret).update(`${now}.${body}`).digest('hex');
    const { host, port, pathname: path } = new URL(url);
    const headers = { host, 'content-type': 'application/json', 'stripe-signature': `t=${now},v1=${signature}` };
    const [response] = await once(
      request({ hostname: '127.0.0.1', port, path, method: 'POST', headers, agent }).end(body),
      'response',
    );
    return `${response.statusCode} ${await text(response)}`;
  }

  async function readCount(counter: Counter, id: string): Promise<number> {
    const { Item } = await dynamoDb.send(new GetItemCommand({ TableName, Key: { accountId: { S: id } } }));
    return Number(Item?.[counter]?.N ?? 0);
  }

  /** The latest counts that a test has waited for. */
  const expected: Record<Counter, Record<string, number>> = { paid: {}, fixed: {}, undone: {}, mailed: {}, copied: {} };

  async function readCounts(counter: Counter): Promise<Record<string, number>> {
    const ids = Object.keys(expected[counter]);
    return Object.fromEntries(await Promise.all(ids.map(async (id) => [id, await readCount(counter, id)])));
  }

  async function countDueMessages(output: string): Promise<number> {
    const name = 'ApproximateNumberOfMessages';
    const read = new GetQueueAttributesCommand({ QueueUrl: app.output(output), AttributeNames: [name] });
    return Number((await sqs.send(read)).Attributes?.[name]);
  }

  async function readRow(key: string) {
    const row = new GetItemCommand({ TableName: app.output('InboxTableName'), Key: { id: { S: key } } });
    return (await dynamoDb.send(row)).Item;
  }

  return {
    operator,
    readRow,
    async readLock(key: string) {
      const Key = { resource: { S: key } };
      return (await dynamoDb.send(new GetItemCommand({ TableName: app.output('SequencesTableName'), Key }))).Item;
    },
    /** Runs a command with the operator policy alone, and returns all that it printed. */
    cli: (args: string) => succeed(args, operator),
    /** Runs a command that also needs the payload policy. */
    cliWithPayloads: (args: string) => succeed(args, payloadOperator),
    /** Runs a command that also needs to read the application's table. */
    async cliWithTable(args: string): Promise<string> {
      const Action = ['dynamodb:DescribeTable', 'dynamodb:GetItem', 'dynamodb:Query'];
      const Statement = [{ Effect: 'Allow', Action, Resource: `arn:aws:dynamodb:*:*:table/${TableName}` }];
      const arns = ['OperatorPolicyArn', 'HistoryPayloadPolicyArn'].map(app.output).join(' ');
      const user = await app.python('add-user.py', arns, JSON.stringify({ Version: '2012-10-17', Statement }));
      return succeed(args, { ...env, ...JSON.parse(user) });
    },
    /** Repeats a command that skips a running attempt until it has skipped none. */
    repeat: (args: string) => expect.poll(() => run(args, operator), POLLING).toMatchObject({ status: 0 }),
    /** Kills a command at its second message. */
    async kill(args: string, when: 'before' | 'after'): Promise<void> {
      const NODE_OPTIONS = `${env['NODE_OPTIONS']} --import=${join(import.meta.dirname, 'kill-at-send.mjs')}`;
      expect(await run(args, { ...payloadOperator, NODE_OPTIONS, KILL_AT_SEND: when })).toMatchObject({ status: null });
    },
    /** Delivers one event for each ID, with the tag `cus_ID`. */
    async deliver(type: string, ...ids: readonly string[]): Promise<void> {
      const url = String(app.output('WebhookUrlShop'));
      for (const id of ids) expect(await post(url, signingSecret, type, id)).toMatch(/"outcome":"(processed|queued)"/);
    },
    /** Adds a tenant of the sources `stores` and `github`. */
    addStore: (name: string, id: number, secret: string) =>
      dynamoDb.send(
        new PutItemCommand({
          TableName,
          Item: { accountId: { S: `store:${name}` }, id: { N: `${id}` }, secret: { S: secret } },
        }),
      ),
    /** Posts `invoice.paid` to the URL of `stores`, followed by `rest`. */
    postToStore: (rest: string, secret: string, id: string) =>
      post(`${app.output('WebhookUrlStores')}${rest}`, secret, 'invoice.paid', id),
    /** Makes a handler wait this long after each attempt. */
    beginOutage: (counter: Counter, seconds = 3600) =>
      dynamoDb.send(
        new PutItemCommand({
          TableName,
          Item: { accountId: { S: `outage:${counter}` }, seconds: { N: `${seconds}` } },
        }),
      ),
    endOutage: (counter: Counter) =>
      dynamoDb.send(new DeleteItemCommand({ TableName, Key: { accountId: { S: `outage:${counter}` } } })),
    /** Waits until a handler has committed this often for each ID. `expectNoLaterCommits` detects a commit after that. */
    async expectCommits(counter: Counter, counts: Readonly<Record<string, number>>): Promise<void> {
      Object.assign(expected[counter], counts);
      await expect.poll(() => readCounts(counter), POLLING).toMatchObject(counts);
    },
    /** Checks every earlier count again, once no message is due. Delayed and hidden messages can wait for minutes. */
    async expectNoLaterCommits(): Promise<void> {
      for (const queue of ['EventsQueueUrl', 'OutboxQueueUrl'])
        await expect.poll(() => countDueMessages(queue), POLLING).toBe(0);
      for (const counter of COUNTERS) expect(await readCounts(counter), counter).toEqual(expected[counter]);
    },
    /** Waits until the inbox rows with these keys have a status. */
    async expectStatus(status: string, ...keys: readonly string[]): Promise<void> {
      for (const key of keys) await expect.poll(async () => (await readRow(key))?.['status']?.S, POLLING).toBe(status);
    },
  };
}
