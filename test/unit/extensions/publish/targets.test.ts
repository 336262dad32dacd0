/** The adapter, through the real SDK clients and a server on loopback. */
import { createHash } from 'node:crypto';
import { EventBridgeClient } from '@aws-sdk/client-eventbridge';
import { SQSClient } from '@aws-sdk/client-sqs';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { Publication } from '../../../../lambda/core/publication.ts';
import { createBuses } from '../../../../lambda/extensions/publish/adapters/buses.ts';
import { createTargets } from '../../../../lambda/extensions/publish/adapters/targets.ts';
import { denialOf, deniedMessage } from '../../../support/denial.ts';
import { createManualClock } from '../../../support/manual-clock.ts';
import { startRoute } from '../../../support/route-server.ts';

const BUS = 'arn:aws:events:us-east-1:123456789012:event-bus/orders';
const KEY = 'a'.repeat(64);
const MIB = 1024 * 1024;
const EVENT: Publication = { key: KEY, source: 'shop', type: 'paid', eventId: 'e1', body: '{}', group: () => 'g1' };

/** A response: its status and body, or `reset` for none. `hang` is a reset after a timeout's length. */
type Reply = readonly [number, object] | 'reset' | 'hang';

async function someTargets() {
  const replies: Record<string, Reply | undefined> = {};
  const calls: [operation: string, input: Record<string, unknown>][] = [];
  const { url, close } = await startRoute((response, _count, { headers, body }) => {
    const [operation = '', input] = [headers['x-amz-target']?.split('.')[1], JSON.parse(body.toString())];
    calls.push([operation, input]);
    const MD5OfMessageBody = createHash('md5')
      .update(input.MessageBody ?? '')
      .digest('hex');
    const reply = replies[operation] ?? [
      200,
      { FailedEntryCount: 0, Entries: [{ EventId: 'b1' }], MessageId: 'q1', MD5OfMessageBody },
    ];
    if (reply === 'hang') clock.advance(1400);
    if (typeof reply === 'string') response.destroy();
    else response.writeHead(reply[0]).end(JSON.stringify(reply[1]));
  });
  onTestFinished(close);
  const options = {
    endpoint: url,
    region: 'us-east-1',
    maxAttempts: 1,
    credentials: { accessKeyId: 'x', secretAccessKey: 'x' },
  };
  const clock = createManualClock();
  const targets = createTargets(
    { bus: { bus: BUS }, queue: { queue: `${url}/audit` }, fifo: { queue: `${url}/ledger.fifo` } },
    new SQSClient(options),
    createBuses(new EventBridgeClient(options), clock),
    clock,
  );
  return {
    url,
    replies,
    calls,
    clock,
    targets,
    operations: () => calls.map(([operation]) => operation),
    send: (target: string, changes: Partial<Publication> = {}) =>
      targets.send(target, { ...EVENT, ...changes }, new AbortController().signal),
  };
}

/** A JSON object of this many bytes, most of them in two-byte characters. */
const objectOf = (bytes: number) => `{"":"${'é'.repeat(Math.floor((bytes - 7) / 2))}${'x'.repeat((bytes - 7) % 2)}"}`;

describe('a bus', () => {
  it('is looked up, and then gets one entry', async () => {
    const { send, calls } = await someTargets();

    expect(await send('bus')).toEqual({ kind: 'accepted', id: 'b1' });
    expect(calls).toEqual([
      ['DescribeEventBus', { Name: BUS }],
      [
        'PutEvents',
        {
          Entries: [
            {
              EventBusName: BUS,
              Source: 'shop',
              DetailType: 'paid',
              Detail: '{}',
              Resources: [`oncehook:${KEY}`, 'oncehook:event:e1'],
            },
          ],
        },
      ],
    ]);
  });

  it('that was deleted fails each send from a minute after the last check, until it exists again', async () => {
    const { send, replies, clock, operations, targets } = await someTargets();
    await Promise.all([send('bus'), send('bus')]);
    replies['DescribeEventBus'] = [
      400,
      { __type: 'ResourceNotFoundException', message: 'Event bus orders does not exist.' },
    ];

    clock.advance(59_999);
    const before = await send('bus');
    clock.advance(1);
    const [after, checked] = [await send('bus'), await targets.checkBus('bus')];
    replies['DescribeEventBus'] = undefined;
    clock.advance(5000);
    const restored = await send('bus');

    const reason = 'DescribeEventBus failed with ResourceNotFoundException: Event bus orders does not exist.';
    expect([before.kind, after, checked, restored.kind]).toEqual([
      'accepted',
      { kind: 'failed', reason },
      reason,
      'accepted',
    ]);
    expect(
      operations()
        .map(([letter]) => letter)
        .join(''),
    ).toBe('DPPPDDP');
  });

  const MISSING: Reply = [400, { __type: 'ResourceNotFoundException' }];
  const THROTTLED: Reply = [400, { __type: 'ThrottlingException' }];

  it.each([MISSING, THROTTLED])('whose first check gets %i %j is checked once in five seconds', async (...reply) => {
    const { send, replies, clock, operations } = await someTargets();
    replies['DescribeEventBus'] = reply;
    const kinds = new Set<string>();

    for (let n = 0; n < 50; n++) kinds.add((await send('bus')).kind);
    replies['DescribeEventBus'] = undefined;
    clock.advance(4999);
    kinds.add((await send('bus')).kind);
    clock.advance(1);
    await send('bus');

    expect([...kinds]).toEqual(['failed']);
    expect(operations()).toEqual(['DescribeEventBus', 'DescribeEventBus', 'PutEvents']);
  });

  it('whose checks are throttled gets events until five minutes after it was last seen', async () => {
    const { send, replies, clock, operations } = await someTargets();
    await send('bus');
    replies['DescribeEventBus'] = THROTTLED;
    const kinds: string[] = [];

    for (const ms of [60_000, 4999, 1, 234_999, 1]) {
      clock.advance(ms);
      kinds.push((await send('bus')).kind);
    }

    expect(kinds).toEqual(['accepted', 'accepted', 'accepted', 'accepted', 'failed']);
    expect(operations().filter((name) => name === 'DescribeEventBus')).toHaveLength(5);
  });

  it('that was found missing gets no event when the next check is throttled', async () => {
    const { send, replies, clock } = await someTargets();
    await send('bus');
    replies['DescribeEventBus'] = MISSING;
    clock.advance(60_000);
    await send('bus');

    replies['DescribeEventBus'] = THROTTLED;
    clock.advance(5000);

    expect(await send('bus')).toMatchObject({ kind: 'failed', reason: expect.stringContaining('Throttling') });
  });

  const entry = (ErrorCode: string): Reply => [
    200,
    { FailedEntryCount: 1, Entries: [{ ErrorCode, ErrorMessage: 'why' }] },
  ];
  it.each<[Reply, string]>([
    [entry('InternalFailure'), 'failed'],
    [entry('ThrottlingException'), 'failed'],
    [entry('AccessDeniedException'), 'failed'],
    [entry('MalformedDetail'), 'refused'],
    [entry('InvalidArgument'), 'refused'],
    [[200, {}], 'failed'],
    [[200, { FailedEntryCount: 1, Entries: [{ EventId: 'b1' }] }], 'failed'],
    [[400, { __type: 'ValidationException' }], 'refused'],
    [[400, { __type: 'AccessDeniedException' }], 'failed'],
    [[500, { __type: 'InternalException' }], 'failed'],
    ['reset', 'unanswered'],
  ])('that responds with %j has the result %s', async (reply, kind) => {
    const { send, replies } = await someTargets();
    replies['PutEvents'] = reply;

    expect(await send('bus')).toMatchObject({ kind });
  });

  it.each(['DescribeEventBus', 'PutEvents'])('that denies %s gives the resource and kind of policy', async (name) => {
    const { send, replies } = await someTargets();
    replies[name] = [400, { __type: 'AccessDeniedException', message: deniedMessage(`events:${name}`) }];

    expect(Object(await send('bus')).reason).toContain(`AccessDeniedException: ${denialOf(`events:${name}`)}`);
  });

  it('takes an entry of 1 MiB and a type of 128 characters, and no more', async () => {
    const { send, operations } = await someTargets();
    const room = MIB - `shoppaidoncehook:${KEY}oncehook:event:e1`.length;

    const results = [
      await send('bus', { body: objectOf(room) }),
      await send('bus', { body: objectOf(room + 1) }),
      await send('bus', { type: 'é'.repeat(128) }),
      await send('bus', { type: 'é'.repeat(129) }),
    ];

    expect(results.map(({ kind }) => kind)).toEqual(['accepted', 'refused', 'accepted', 'refused']);
    expect(operations()).toEqual(['DescribeEventBus', 'PutEvents', 'PutEvents']);
  });
});

describe('a queue', () => {
  const text = (StringValue: string) => ({ DataType: 'String', StringValue });
  const MessageAttributes = { id: text(KEY), source: text('shop'), type: text('paid'), eventId: text('e1') };

  it('gets the attributes, and a FIFO queue also the key and the group', async () => {
    const { send, calls, url } = await someTargets();

    expect([await send('queue'), await send('fifo')]).toEqual(Array(2).fill({ kind: 'accepted', id: 'q1' }));
    expect(calls.map(([, input]) => input)).toEqual([
      { QueueUrl: `${url}/audit`, MessageBody: '{}', MessageAttributes },
      {
        QueueUrl: `${url}/ledger.fifo`,
        MessageBody: '{}',
        MessageAttributes,
        MessageDeduplicationId: KEY,
        MessageGroupId: 'g1',
      },
    ]);
  });

  it('gets no attribute with a character that SQS rejects', async () => {
    const { send, calls } = await someTargets();

    await send('queue', { eventId: '\0\t\x1f \ud800\ufffe😀' });

    expect(calls[0]?.[1]).toMatchObject({ MessageAttributes: { eventId: text('\ufffd\t\ufffd \ufffd\ufffd😀') } });
  });

  it.each([
    ['InvalidMessageContents', 'refused'],
    ['InvalidParameterValueException', 'refused'],
    ['QueueDoesNotExist', 'failed'],
    ['RequestThrottled', 'failed'],
    ['KmsAccessDenied', 'failed'],
    ['KmsDisabled', 'failed'],
  ])('that responds with %s has the result %s', async (name, kind) => {
    const { send, replies } = await someTargets();
    replies['SendMessage'] = [400, { __type: `com.amazonaws.sqs#${name}`, message: 'why' }];

    expect(await send('queue')).toEqual({ kind, reason: `${name}: why` });
  });

  it('takes a message of 1 MiB with its attributes, and no more', async () => {
    const { send, calls } = await someTargets();
    const room = MIB - `id${KEY}sourceshoptypepaideventIde1${'String'.repeat(4)}`.length;

    const results = [await send('queue', { body: objectOf(room) }), await send('queue', { body: objectOf(room + 1) })];

    expect([...results.map(({ kind }) => kind), calls.length]).toEqual(['accepted', 'refused', 1]);
  });
});

it('a target that the function does not know fails without a request', async () => {
  const { send, calls } = await someTargets();

  expect([(await send('constructor')).kind, calls]).toEqual(['failed', []]);
});

it.each([
  ['bus', 'DescribeEventBus', 'queue'],
  ['bus', 'PutEvents', 'queue'],
  ['queue', 'SendMessage', 'bus'],
])('a %s that hangs in %s is skipped for ten seconds, but the %s is not', async (target, operation, other) => {
  const { send, replies, clock } = await someTargets();
  replies[operation] = 'hang';
  await send(target);
  replies[operation] = undefined;

  clock.advance(9999);
  const during = [await send(target), await send(other)];
  clock.advance(1);

  expect([...during, await send(target)]).toMatchObject([
    { kind: 'failed', reason: expect.stringMatching(/^not sent, because a recent request timed out \(.+\)$/) },
    { kind: 'accepted' },
    { kind: 'accepted' },
  ]);
});

it('a target that fails at once is not skipped', async () => {
  const { send, replies } = await someTargets();
  replies['SendMessage'] = 'reset';
  await send('queue');
  replies['SendMessage'] = undefined;

  expect(await send('queue')).toMatchObject({ kind: 'accepted' });
});
