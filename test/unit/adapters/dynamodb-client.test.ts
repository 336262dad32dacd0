/**
 * Compares the functions' DynamoDB client with a client of the SDK's own. Both send the same command to a loopback server
 * and get the same responses. A failure after an SDK update means that `client.ts` or `plain-json.ts` no longer matches it.
 */
import { once } from 'node:events';
import { createServer, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { inspect } from 'node:util';
import {
  DynamoDBClient,
  GetItemCommand,
  PutItemCommand,
  QueryCommand,
  TransactWriteItemsCommand,
  UpdateItemCommand,
} from '@aws-sdk/client-dynamodb';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { createDynamoClient } from '../../../lambda/adapters/dynamodb/client.ts';
import { readPlainJson } from '../../../lambda/adapters/dynamodb/plain-json.ts';

type Reply = (response: ServerResponse) => void;
type Send = (client: DynamoDBClient) => Promise<unknown>;

const NOW = Date.parse('2026-01-01T12:00:00Z');

let replies: readonly Reply[] = [];
let requests: { readonly line: string; readonly headers: readonly string[]; readonly body: string }[] = [];

/** Gives the replies in order, and repeats the last one. */
const server = createServer(async (request, response) => {
  const body = (await buffer(request)).toString('latin1');
  const reply = replies[requests.length] ?? replies.at(-1);
  const headers = request.rawHeaders.flatMap((name, n, all) => (n % 2 === 0 ? [`${name}: ${all[n + 1]}`] : []));
  requests.push({ line: `${request.method} ${request.url}`, headers, body });
  reply?.(response);
});

beforeAll(async () => {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const variables = {
    AWS_ENDPOINT_URL_DYNAMODB: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    AWS_REGION: 'us-east-1',
    AWS_PROFILE: undefined,
    AWS_EC2_METADATA_DISABLED: 'true',
    AWS_ACCESS_KEY_ID: 'test',
    AWS_SECRET_ACCESS_KEY: 'test',
    AWS_SESSION_TOKEN: 'test',
    AWS_LAMBDA_FUNCTION_NAME: 'test',
    _X_AMZN_TRACE_ID: 'Root=1-test',
  };
  for (const [name, value] of Object.entries(variables)) vi.stubEnv(name, value);
  // Signatures are then equal, and retries do not wait.
  vi.useFakeTimers({ toFake: ['Date'], now: NOW });
  vi.spyOn(Math, 'random').mockReturnValue(0);
});

afterAll(() => {
  vi.restoreAllMocks();
  vi.useRealTimers();
  vi.unstubAllEnvs();
  server.closeAllConnections();
  server.close();
});

/** The SDK's client with the same number of attempts. Only the user agent is meant to differ. */
function createSdkClient(): DynamoDBClient {
  const client = new DynamoDBClient({ maxAttempts: 2 });
  client.middlewareStack.remove('getUserAgentMiddleware');
  return client;
}

/** Returns everything that the server and the caller can see of the calls. */
async function observe(client: DynamoDBClient, calls: readonly Send[], given: readonly Reply[]) {
  replies = given;
  requests = [];
  // The invocation ID is random and signed.
  client.middlewareStack.addRelativeTo(
    <Result>(next: (args: never) => Result) =>
      (args: { readonly request?: unknown }) => {
        const { headers } = Object(args.request);
        headers['amz-sdk-invocation-id'] = headers['amz-sdk-invocation-id'].replaceAll(/\w/g, '0');
        return next(args as never);
      },
    { relation: 'before', toMiddleware: 'httpSigningMiddleware' },
  );
  const results = [];
  for (const send of calls) results.push(await send(client).then((output) => ({ output }), describeError));
  client.destroy();
  return {
    requests: requests.map((sent) => ({ ...sent, headers: sent.headers.filter((it) => !it.startsWith('user-agent')) })),
    results,
    clockOffset: client.config.systemClockOffset,
    retryQuota: Object(await client.config.retryStrategy()).getCapacity(),
  };
}

/** Omits the stack trace, which a failed condition is meant to lack. */
function describeError(error: Error) {
  const { stack: _, $response: response, ...properties } = Object.getOwnPropertyDescriptors(error);
  return {
    class: error.constructor,
    properties,
    order: Object.keys(error),
    response: response && [response.enumerable, response.value?.statusCode, response.value?.headers],
  };
}

/** Shows what `toEqual` overlooks: the order of members, undefined members and prototypes. */
const asText = (value: unknown): string => inspect(value, { depth: null, compact: false });

async function expectSame(calls: readonly Send[], given: readonly Reply[]) {
  const expected = await observe(createSdkClient(), calls, given);
  const actual = await observe(createDynamoClient(), calls, given);
  expect(actual).toEqual(expected);
  expect(asText(actual)).toBe(asText(expected));
  return actual;
}

const reply =
  (status: number, body: string | object, headers: object = {}): Reply =>
  (response) => {
    const usual = { date: new Date(NOW).toUTCString(), 'x-amzn-RequestId': 'request-1' };
    response.writeHead(status, { ...usual, ...headers }).end(typeof body === 'string' ? body : JSON.stringify(body));
  };
const errorBody = (name: string, members: object = {}) => ({
  __type: `com.amazonaws.dynamodb.v20120810#${name}`,
  message: `a ${name}`,
  ...members,
});
const failedBody = (members?: object) => errorBody('ConditionalCheckFailedException', members);
const OK = reply(200, {});
const RESET: Reply = (response) => response.socket?.resetAndDestroy();
const TEN_MINUTES_AHEAD = { date: new Date(NOW + 600_000).toUTCString() };

const TableName = 'orders';
const Key = { id: { S: 'a' } };
const ITEM = {
  text: { S: 'é😀 "quoted" \\ \n \u0000 \u007f \u2028 \ud800' },
  number: { N: '12345678901234567890.5' },
  flag: { BOOL: false },
  nothing: { NULL: true },
  list: { L: [{ S: '' }, { M: {} }, { L: [] }] },
  map: { M: { B: { S: 'not binary' }, 2: { N: '2' }, constructor: { S: 'c' }, toJSON: { S: 'j' } } },
  texts: { SS: ['a', 'b'] },
  numbers: { NS: ['1', '2'] },
};
const PROTO = JSON.parse('{"__proto__":{"M":{"__proto__":{"S":"a"}}}}');

const transact =
  (items: readonly unknown[], members: object = { ClientRequestToken: 'token' }): Send =>
  (client) =>
    client.send(new TransactWriteItemsCommand({ ...members, TransactItems: Object(items) }));
const put =
  (members: object): Send =>
  (client) =>
    client.send(new PutItemCommand({ TableName, Item: Key, ...members }));

const OPERATIONS = {
  GetItem: (client) => client.send(new GetItemCommand({ ConsistentRead: true, Key, TableName })),
  PutItem: put({ ReturnValuesOnConditionCheckFailure: 'ALL_OLD', ConditionExpression: 'attribute_not_exists(id)' }),
  UpdateItem: (client) => client.send(new UpdateItemCommand({ UpdateExpression: 'REMOVE a', TableName, Key })),
  TransactWriteItems: transact([{ Put: { TableName, Item: Key } }]),
  Query: (client) => client.send(new QueryCommand({ TableName, Limit: 1 })),
} satisfies Record<string, Send>;
const { GetItem, PutItem, UpdateItem, TransactWriteItems, Query } = OPERATIONS;

describe('a request equals that of the SDK', () => {
  const withItem = (Item: object) => ({ Item });
  it.each<[string, object]>([
    ['every type except binary', withItem(ITEM)],
    [
      'binary values',
      withItem({ one: { B: Uint8Array.of(0, 255) }, deep: { L: [{ M: { a: { B: Buffer.of(1) } } }] } }),
    ],
    ['a binary set', withItem({ set: { BS: [Uint8Array.of(1), Buffer.of(2, 3)] } })],
    ['undefined members', { ConditionExpression: undefined, Item: { a: undefined, b: { S: 'b', N: undefined } } }],
    ['null members', { ConditionExpression: null, Item: { a: null, b: { S: null }, c: { L: [null] } } }],
    ['null and undefined names', { ExpressionAttributeNames: { '#a': null, '#b': undefined, '#c': 'c' } }],
    ['unknown members', { Unknown: 1, Item: { a: { X: 'unknown' } } }],
    ['members of the wrong type', { ConditionExpression: 1n, Item: { a: { N: 1 }, b: { BOOL: 'yes' }, c: 'bare' } }],
    ['an attribute named __proto__', { Item: PROTO, ExpressionAttributeValues: PROTO }],
    ['an item of 400 KB', withItem({ text: { S: 'é'.repeat(200_000) } })],
  ])('with %s', async (_, members) => {
    const write = { TableName, Key, Item: Key, UpdateExpression: 'REMOVE a', ...members };
    const writes = ['Update', 'Put', 'Delete', 'ConditionCheck'].map((operation) => ({ [operation]: write }));

    const { requests } = await expectSame([put(members), transact(writes)], [OK]);

    expect(requests).toHaveLength(2);
  });

  it('with an automatic ClientRequestToken, which is new for each call and is kept for a retry', async () => {
    const send = transact([{ Put: { TableName, Item: Key } }], {});
    const bodiesOf = async (client: DynamoDBClient) => {
      const bodies = (await observe(client, [send, send], [RESET, OK])).requests.map(({ body }) => body);
      const tokens = bodies.map((body) => JSON.parse(body).ClientRequestToken);
      expect(tokens.map((token) => tokens.indexOf(token))).toEqual([0, 0, 2]);
      return bodies.map((body) => body.replace(/[0-9a-f-]{36}/, 'uuid'));
    };

    expect(await bodiesOf(createDynamoClient())).toEqual(await bodiesOf(createSdkClient()));
  });
});

const ITEMS: readonly (readonly [string, string])[] = [
  ['every type except binary', JSON.stringify(ITEM)],
  ['no attributes', '{}'],
  ['an attribute named __proto__', JSON.stringify(PROTO)],
  ['a binary value', '{"a":{"B":"AP8="}}'],
  ['a binary value in a list', '{"a":{"L":[{"S":"a"},{"B":"AP8="}]}}'],
  ['a binary set in a map, in unusual JSON', '{"a":{"M":{"b":{"\\u0042S" : ["AQ==","AgM="]}}}}'],
  ['a binary value beside a string', '{"a":{"S":"a","B":"AP8="}}'],
  ['an unknown type', '{"a":{"X":12345678901234567890}}'],
  ['a number that is not a string', '{"a":{"N":12345678901234567890}}'],
  ['a set of numbers that are not strings', '{"a":{"NS":[12345678901234567890]}}'],
  ['a null attribute', '{"a":null}'],
  ['a null in a list', '{"a":{"L":[null]}}'],
  ['null for an item', 'null'],
];

describe('the results and errors of each operation equal those of the SDK', () => {
  it.each(ITEMS)('for an item with %s', async (_, item) => {
    const failed = JSON.stringify(failedBody({ Item: 0 })).replace(':0', () => `:${item}`);
    const given = [reply(200, `{"Item":${item}}`), reply(400, failed), reply(200, `{"Attributes":${item}}`)];

    await expectSame([GetItem, PutItem, UpdateItem], given);
  });

  const reasons = [{ Code: 'None' }, { Code: 'ConditionalCheckFailed', Message: 'no', Item: { a: { B: 'AP8=' } } }];
  it.each<[string, Reply]>([
    ['an empty result', OK],
    ['an item that only some operations return', reply(200, { Item: Key })],
    ['attributes that only some operations return', reply(200, { Attributes: Key })],
    ['an empty body', reply(200, '')],
    ['a null body', reply(200, 'null')],
    ['HTML with status 200', reply(200, '<html>')],
    ['unknown members', reply(200, { Unknown: 1, ConsumedCapacity: { CapacityUnits: 1, Unknown: 1 } })],
    ['a failed condition without an item', reply(400, failedBody())],
    ['a failed condition without a namespace', reply(400, failedBody({ __type: 'ConditionalCheckFailedException' }))],
    ['a failed condition without a message', reply(400, failedBody({ message: undefined }))],
    ['a failed condition with an empty message', reply(400, failedBody({ message: '' }))],
    ['a failed condition with Message', reply(400, failedBody({ message: undefined, Message: 'capital' }))],
    ['a failed condition with unknown members', reply(400, failedBody({ code: 'ECONNRESET', name: 'Other' }))],
    ['a failed condition with other IDs', reply(400, failedBody(), { 'x-amz-id-2': 'two', 'x-amz-cf-id': 'cf' })],
    ['a failed condition with status 200', reply(200, failedBody())],
    ['a failed condition with status 500', reply(500, failedBody())],
    ['a failed condition from a clock that is ahead', reply(400, failedBody(), TEN_MINUTES_AHEAD)],
    ['an error whose name only ends like it', reply(400, errorBody('OtherConditionalCheckFailedException'))],
    [
      'a cancelled transaction',
      reply(400, errorBody('TransactionCanceledException', { CancellationReasons: reasons })),
    ],
    ['a transaction conflict', reply(400, errorBody('TransactionConflictException'))],
    ['an invalid request', reply(400, { __type: 'com.amazon.coral.validate#ValidationException', message: 'no' })],
    ['throttling', reply(400, errorBody('ThrottlingException'))],
    ['exceeded throughput', reply(400, errorBody('ProvisionedThroughputExceededException'))],
    ['an internal error', reply(500, errorBody('InternalServerError'))],
    ['HTML with status 400', reply(400, '<html>')],
    ['HTML with status 502', reply(502, '<html>')],
    ['an empty body with status 400', reply(400, '')],
    ['a null body with status 400', reply(400, 'null')],
    ['an empty body with status 503', reply(503, '')],
    ['a redirect', reply(301, {})],
    ['clock skew', reply(400, errorBody('InvalidSignatureException'), TEN_MINUTES_AHEAD)],
    ['a reset', RESET],
    [
      'a body that is cut short',
      (response) => {
        response.writeHead(400, { date: new Date(NOW).toUTCString(), 'content-length': 100 });
        response.write('{', () => response.socket?.end());
      },
    ],
  ])('for %s', async (_, given) => {
    await expectSame(Object.values(OPERATIONS), [given]);
    await expectSame([PutItem, PutItem], [given, reply(400, failedBody({ Item: Key })), OK]);
  });
});

describe('plain JSON', () => {
  it("reads an event's usual responses without the SDK's deserializer", async () => {
    const client = createDynamoClient();
    const read = vi.spyOn(Object(client.config.protocol).deserializer, 'read');
    const items = [
      reply(200, { Item: ITEM }),
      reply(200, { Attributes: ITEM }),
      reply(400, failedBody({ Item: ITEM })),
    ];

    await observe(client, [GetItem, UpdateItem, PutItem, PutItem, TransactWriteItems, Query], [...items, OK]);

    // Only for the query.
    expect(read).toHaveBeenCalledTimes(1);
  });

  it('keeps the stack traces of other errors after a failed condition', async () => {
    await observe(createDynamoClient(), [PutItem], [reply(400, failedBody())]);

    expect(new Error('other').stack).toContain('\n    at ');
  });

  it.each([undefined, {}, { deserializeResponse() {} }])('leaves an unknown protocol, %o, unchanged', (protocol) => {
    expect(() => readPlainJson(Object({ protocol: Object.freeze(protocol) }))).not.toThrow();
  });
});
