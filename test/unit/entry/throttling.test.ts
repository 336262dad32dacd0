/** The receive function's entry point and its real SDK clients, against a server on loopback and in simulated time. */
import { createHmac, hash } from 'node:crypto';
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { type ClientRequest, createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import { setImmediate } from 'node:timers/promises';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it, vi } from 'vitest';
import { systemClock } from '../../../lambda/adapters/system.ts';
import { writeEnvironment } from '../../../lambda/environment.ts';
import { closeServer, listenOnLoopback } from '../../../packages/local/base/loopback-server.ts';
import { toApiEvent } from '../../support/api-event.ts';
import { CONFIG } from '../../support/config.ts';
import { stepCalls } from '../../support/entry-sources.ts';
import { collectWrittenLines } from '../../support/written-lines.ts';

const SECRET = 'a-secret-for-tests';

/** The response to each action that does not get `{}`. */
const RESPONSES: Record<
  string,
  (input: { Entries: { Id: string; MessageBody: string }[]; TableName: string }) => object
> = {
  GetSecretValue: () => ({ SecretString: JSON.stringify({ github: [SECRET], inline: [SECRET] }) }),
  GetItem: ({ TableName }) => (TableName === 'shops' ? { Item: { secret: { S: SECRET } } } : {}),
  SendMessageBatch: ({ Entries }) => ({
    Successful: Entries.map(({ Id, MessageBody }) => ({ Id, MD5OfMessageBody: hash('md5', MessageBody) })),
  }),
};

/** Decides from a request's service, action and body, such as `DynamoDB_20120810.GetItem {…}`. */
let isThrottled: (request: string) => boolean;

const server = createServer(async (request, response) => {
  const [target, body] = [String(request.headers['x-amz-target']), await text(request)];
  if (isThrottled(`${target} ${body}`)) response.writeHead(400).end('{"__type":"ThrottlingException"}');
  else response.end(JSON.stringify(RESPONSES[target.replace(/.*\./, '')]?.(JSON.parse(body)) ?? {}));
});

/** Throttles the matching requests, from the first of them. */
function throttle(requests: RegExp, durationMs: number): void {
  let startedAt: number | undefined;
  isThrottled = (request) => {
    if (!requests.test(request)) return false;
    startedAt ??= Date.now();
    return Date.now() < startedAt + durationMs;
  };
}

const REQUEST_CREATED = 'http.client.request.created';
const openRequests = new Set<ClientRequest>();
function trackRequest(message: unknown): void {
  const { request }: { request: ClientRequest } = Object(message);
  openRequests.add(request.once('close', () => openRequests.delete(request)));
}

/** Lets time pass only while no request is open, so that the result does not depend on the machine's speed. */
async function simulate<Result>(work: Promise<Result>): Promise<Result> {
  let isSettled = false;
  void Promise.allSettled([work]).then(() => {
    isSettled = true;
  });
  for (await setImmediate(); !isSettled; await setImmediate()) if (openRequests.size === 0) vi.advanceTimersByTime(1);
  return work;
}

let url: string;
beforeAll(async () => {
  url = `http://127.0.0.1:${await listenOnLoopback(server, 0)}`;
  subscribe(REQUEST_CREATED, trackRequest);
});
afterAll(async () => {
  unsubscribe(REQUEST_CREATED, trackRequest);
  await closeServer(server);
});

collectWrittenLines();
beforeEach(() => {
  const variables = {
    ...writeEnvironment('receive', { ...CONFIG, eventsQueueUrl: `${url}/events` }),
    AWS_ENDPOINT_URL: url,
    AWS_LAMBDA_FUNCTION_NAME: 'receive',
    AWS_REGION: 'eu-west-1',
    AWS_ACCESS_KEY_ID: 'AKIDEXAMPLE',
    AWS_SECRET_ACCESS_KEY: 'example-secret',
  };
  for (const [name, value] of Object.entries(variables)) vi.stubEnv(name, value);
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'Date'] });
  vi.spyOn(systemClock, 'sleep').mockImplementation((ms) => new Promise((wake) => setTimeout(wake, ms)));
  isThrottled = () => false;
  stepCalls.length = 0;
});
afterEach(() => {
  vi.useRealTimers();
  vi.unstubAllEnvs();
});

let instances = 0;

/** Starts a new instance of the function, whose cached secrets have expired. */
async function aFunction() {
  const entry = `../../../lambda/entry/receive.ts?instance=${++instances}`;
  const { handler } = await import(entry);
  return async (source: string, type = 'push') => {
    vi.advanceTimersByTime(7_200_000);
    const body = JSON.stringify({ at: Date.now() });
    const signature = `sha256=${createHmac('sha256', SECRET).update(body).digest('hex')}`;
    const headers = { 'x-github-event': type, 'x-github-delivery': 'd-1', 'x-hub-signature-256': signature };
    const startedAt = Date.now();
    const context = { getRemainingTimeInMillis: () => 25_000 };
    const response: { body: string } = await simulate(handler(toApiEvent(source, { body, headers }), context));
    return { ...JSON.parse(response.body), durationMs: Date.now() - startedAt };
  };
}

describe.each([0, 0.5, 0.999])('with a jitter of %d', (jitter) => {
  beforeEach(() => void vi.spyOn(Math, 'random').mockReturnValue(jitter));

  it.each([
    ['the read of its signing secret', /GetSecretValue/, 'github'],
    ['the read of its tenant', /"shops"/, 'shops/acme'],
  ])('each delivery is accepted if %s is throttled for 400 ms', async (_what, requests, source) => {
    const deliver = await aFunction();

    for (const _delivery of [1, 2, 3]) {
      throttle(requests, 400);
      expect(await deliver(source)).toMatchObject({ outcome: 'queued' });
    }
  });

  it("a step's record is written if it is throttled for 400 ms", async () => {
    const deliver = await aFunction();
    throttle(/announce/, 400);

    expect(await deliver('inline', 'release')).toMatchObject({ outcome: 'processed' });
    expect(stepCalls).toHaveLength(1);
  });

  it('a response takes under 3 seconds if every table is throttled for a minute', async () => {
    const deliver = await aFunction();
    throttle(/^DynamoDB/, 60_000);

    const { outcome, durationMs } = await deliver('inline');

    expect(outcome).toBe('queued');
    expect(durationMs).toBeLessThan(3000);
  });
});

it.each([
  ['DynamoDB', 'inline', 'processed'],
  ['SQS', 'github', 'queued'],
])("the waits for Secrets Manager and %s share a delivery's second", async (_service, source, expected) => {
  const deliver = await aFunction();
  vi.spyOn(Math, 'random').mockReturnValue(0.999);
  let attempts = 0;
  isThrottled = () => ++attempts % 2 === 1;

  const { outcome, durationMs } = await deliver(source);

  expect(outcome).toBe(expected);
  expect(durationMs).toBeGreaterThanOrEqual(1000);
  expect(durationMs).toBeLessThan(1100);
});
