import { createHmac } from 'node:crypto';
import { once } from 'node:events';
import { copyFileSync, readFileSync, writeFileSync } from 'node:fs';
import { Agent, request } from 'node:https';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { DeleteItemCommand, DynamoDBClient, GetItemCommand, PutItemCommand } from '@aws-sdk/client-dynamodb';
import { expect } from 'vitest';
import type { DeployTarget } from './deploy-target.ts';
import { type deployedApp, POLLING } from './deployed-app.ts';

type Counter = 'paid' | 'fixed' | 'undone' | 'mailed';

/** Adds the source and the consumer of `shop.ts` to a new project. */
export function addShop(project: string): void {
  const entry = join(project, 'lambda/webhooks.ts');
  const imports = "import { shop } from './shop.ts';\nexport { consumer } from './shop.ts';\n";
  copyFileSync(join(import.meta.dirname, 'shop.ts'), join(project, 'lambda/shop.ts'));
  writeFileSync(entry, imports + readFileSync(entry, 'utf8').replace('stripe: {', 'shop, $&'));
}

/** Operates the shop on the emulator. Deliveries and checks run in this process, which is cheaper than the CLI. */
export async function openShop(place: DeployTarget, app: ReturnType<typeof deployedApp>, signingSecret: string) {
  const { environment: env } = place;
  const agent = new Agent({ ca: readFileSync(String(env['AWS_CA_BUNDLE'])) });
  const dynamoDb = new DynamoDBClient({
    region: String(env['AWS_REGION']),
    endpoint: String(env['AWS_ENDPOINT_URL_S3']),
    credentials: { accessKeyId: 'test', secretAccessKey: 'test' },
    requestHandler: { httpsAgent: agent },
  });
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

  async function deliver(type: string, id: string): Promise<void> {
    const body = JSON.stringify({ id, type, livemode: false, data: { object: { customer: `cus_${id}` } } });
    const now = Math.floor(Date.now() / 1000);
    const signature = createHmac('sha256', signingSecret).update(`${now}.${body}`).digest('hex');
    const { host, port, pathname: path } = new URL(String(app.output('WebhookUrlShop')));
    const headers = { host, 'content-type': 'application/json', 'stripe-signature': `t=${now},v1=${signature}` };
    const [response] = await once(
      request({ hostname: '127.0.0.1', port, path, method: 'POST', headers, agent }).end(body),
      'response',
    );
    expect(await text(response)).toMatch(/"outcome":"(processed|queued)"/);
  }

  async function readCount(counter: Counter, id: string): Promise<number> {
    const { Item } = await dynamoDb.send(new GetItemCommand({ TableName, Key: { accountId: { S: id } } }));
    return Number(Item?.[counter]?.N ?? 0);
  }

  async function readRow(key: string) {
    const row = new GetItemCommand({ TableName: app.output('InboxTableName'), Key: { id: { S: key } } });
    return (await dynamoDb.send(row)).Item;
  }

  return {
    operator,
    readRow,
    /** Runs a command with the operator policy alone, and returns all that it printed. */
    cli: (args: string) => succeed(args, operator),
    /** Runs a command that also needs the payload policy. */
    cliWithPayloads: (args: string) => succeed(args, payloadOperator),
    /** Repeats a command that skips a running attempt until it has skipped none. */
    repeat: (args: string) => expect.poll(() => run(args, operator), POLLING).toMatchObject({ status: 0 }),
    /** Kills a command at its second message. */
    async kill(args: string, when: 'before' | 'after'): Promise<void> {
      const NODE_OPTIONS = `${env['NODE_OPTIONS']} --import=${join(import.meta.dirname, 'kill-at-send.mjs')}`;
      expect(await run(args, { ...payloadOperator, NODE_OPTIONS, KILL_AT_SEND: when })).toMatchObject({ status: null });
    },
    /** Delivers one event for each ID, with the tag `cus_ID`. */
    async deliver(type: string, ...ids: readonly string[]): Promise<void> {
      for (const id of ids) await deliver(type, id);
    },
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
    /** Waits until a handler has committed exactly this often for each ID. */
    expectCommits: (counter: Counter, counts: Readonly<Record<string, number>>) =>
      expect
        .poll(() => Promise.all(Object.keys(counts).map((id) => readCount(counter, id))), POLLING)
        .toEqual(Object.values(counts)),
    /** Waits until the inbox rows with these keys have a status. */
    async expectStatus(status: string, ...keys: readonly string[]): Promise<void> {
      for (const key of keys) await expect.poll(async () => (await readRow(key))?.['status']?.S, POLLING).toBe(status);
    },
  };
}
