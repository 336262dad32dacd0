/** Opens the stored formats that no fixture contains. Each value is as release 0.23.1 wrote it, so never edit one. */
import { describe, expect, it } from 'vitest';
import { decodeRow } from '../../../lambda/adapters/dynamodb/inbox-item.ts';
import { decodeSource, snapshotsKey } from '../../../lambda/authoring/source-snapshot.ts';
import { DOCTOR_HEADER, tableActionsKey } from '../../../lambda/contract.ts';
import { encodeItem } from '../../../lambda/core/encoding/attribute-value.ts';
import { changeNamed, messageNamed } from '../../../lambda/core/inbox/change-name.ts';
import { digestFacts, findMismatch } from '../../../lambda/core/inbox/facts.ts';
import { PARKED_BY_OPERATOR } from '../../../lambda/core/inbox/inbox-row.ts';
import { readLockKey, resourceLockKey } from '../../../lambda/core/inbox/lock.ts';
import { sequencesOf } from '../../../lambda/core/inbox/sequence.ts';
import { externalIdOf, objectPrefixOf } from '../../../lambda/core/inbox/tenant-keys.ts';
import { decodeEnvelope } from '../../../lambda/core/queue/envelope-codec.ts';
import { hashedGroupOf } from '../../../lambda/core/queue/fifo-group.ts';
import { ECHO_HEADER, isSyntheticMessage } from '../../../lambda/core/self-test.ts';
import { epochMs } from '../../../lambda/core/time.ts';
import { verifyForwardHeader } from '../../../lambda/extensions/forward/protocol/forward-header.ts';
import { decodeOutput } from '../../../lambda/extensions/postgres/handler/output.ts';
import { defineSources, hmac } from '../../../lambda/oncehook.ts';
import { findReceiver } from '../../../packages/local/stack/template/receiver.ts';
import { parseTemplate } from '../../../packages/local/stack/template/template.ts';
import { createReceiver } from '../../support/receiver.ts';

const AT = '2026-12-01T00:00:00.000Z';
const AT_MS = epochMs(1796083200000);

describe('an inbox row', () => {
  const ROW = {
    ...{ id: 'shop#e1', v: 1, source: 'shop', eventId: 'e1', type: 'paid', receivedAt: AT, bodyHash: 'ab' },
    ...{ status: 'parked', claimToken: 't', attempts: 1, failures: 0, steps: {} },
  };
  const errorOf = (name: string) => ({ name, message: 'the reason' });
  const lastError = (name: string, more: object = {}) => ({ lastError: { ...errorOf(name), at: AT, ...more } });
  const warnings = ['applied-elsewhere', 'suspect-name', 'unused-name', 'late-name', 'unused-step'];

  it.each([
    ['ambiguity', { ambiguity: errorOf('AmbiguousId'), ...lastError('Error') }, { ambiguity: errorOf('AmbiguousId') }],
    [
      'unconfirmed',
      { store: 'forward', unconfirmed: errorOf('Unconfirmed') },
      { unconfirmed: { error: errorOf('Unconfirmed'), steps: [] } },
    ],
    [
      'the steps of unconfirmed in its message',
      { unconfirmed: { name: 'Unconfirmed', message: 'steps pay, mail may have acted since 2027, and so on' } },
      { unconfirmed: { steps: ['pay', 'mail'] } },
    ],
    [
      "a twin's step in that message",
      { unconfirmed: { name: 'Unconfirmed', message: 'step pay may have acted for a twin at 2027' } },
      { unconfirmed: { steps: ['pay'], ofTwin: true } },
    ],
    ['wasReplaced', { wasReplaced: true, ...lastError('Error') }, { wasReplaced: true }],
    ['the error ApplicationReplaced', lastError('ApplicationReplaced'), { wasReplaced: true }],
    ['the error Held', lastError('Held'), { lastError: { name: PARKED_BY_OPERATOR } }],
    [
      'the error RateLimited',
      lastError('RateLimited', { parkedAs: 'rate-limited' }),
      { lastError: errorOf('RateLimited'), parkedAs: 'rate-limited' },
    ],
    ['slotWaitMs', { status: 'failed', ...lastError('RetryLater', { slotWaitMs: 5000 }) }, { slotWaitMs: 5000 }],
    [
      'isUntried, which is no longer read',
      { status: 'failed', ...lastError('RetryLater', { isUntried: true }) },
      { failedAt: AT_MS, lastError: errorOf('RetryLater') },
    ],
    [
      'an empty bodyHash',
      {
        status: 'failed',
        attempts: 0,
        bodyHash: '',
        operatorPark: { at: AT, by: 'ada', reason: 'r', claimToken: 't' },
      },
      { bodyHash: '', hold: { at: AT_MS, by: 'ada', reason: 'r' } },
    ],
    [
      'a step whose result is a bigint of 127 digits',
      { steps: { count: { json: `1${'0'.repeat(125)}1`, finishedAt: AT } } },
      { steps: { count: { value: 10n ** 126n + 1n } } },
    ],
    [
      'an emptied record of reads',
      { steps: { 'pay reads 1': { finishedAt: AT } } },
      { steps: { 'pay reads 1': { finishedAt: AT } } },
    ],
    ['warnings', { status: 'processed', processedAt: AT, warnings }, { warnings }],
  ])('opens with %s', (_title, attributes, expected) => {
    expect(decodeRow(encodeItem({ ...ROW, ...attributes }))).toMatchObject(expected);
  });
});

it.each([
  ['unconfirmed', 'Unconfirmed'],
  ['expired', 'EarlierWindow'],
  ['unknown-source', 'TenantMismatch'],
])('a forced redrive of a dead letter with the reason %s and the error %s opens', (reason, name) => {
  const message = `{"v":1,"source":"shop","eventId":"e1","type":"paid","receivedAtMs":1796083200000,"force":true,"reason":"${reason}","lastError":{"name":"${name}","message":"m"},"headers":{},"body":"e30="}`;

  expect(decodeEnvelope(message).wait).toMatchObject({
    accepted: expect.arrayContaining(['age']),
    parked: { reason, lastError: { name } },
  });
});

it('an event time in milliseconds that was read as seconds stays 1,000 times too large', () => {
  const message =
    '{"v":1,"source":"shop","eventId":"e1","type":"paid","receivedAtMs":1796083200000,"eventTimeMs":1796083200000000,"headers":{},"body":"e30="}';

  expect(decodeEnvelope(message).occurredAt).toBe(AT_MS * 1000);
});

it("a tenant's locks, sequences, names, FIFO groups and S3 objects keep their keys", () => {
  const order = { resource: 'r', sequence: '1', tie: 'drop', scope: 'orders' } as const;
  const event = { source: 'shop/acme', eventId: 'e1', key: 'shop/acme#e1' };

  expect([
    readLockKey(() => 'k', undefined, 'acme'),
    readLockKey(() => 'k', undefined, 'acme', 'outbox:'),
    resourceLockKey('shop/acme', { ...order, scope: undefined }),
    resourceLockKey('shop/acme', order),
    ...sequencesOf(event, order).map(({ key, holder }) => `${key} held by ${holder}`),
    changeNamed('n', 'acme').key,
    messageNamed('n', 'acme').key,
    hashedGroupOf('g', 'acme'),
    objectPrefixOf('shop/acme'),
    externalIdOf('shop/acme', 'e1'),
  ]).toEqual([
    'lock:/acme#k',
    'lock:outbox:/acme#k',
    'lock:shop/acme#r',
    'lock:scope:orders/acme#r',
    'shop/acme#r held by e1',
    'scope:orders/acme#r held by shop/acme#e1',
    'also:/acme#n',
    'also:outbox/acme#n',
    'oncehook:tenant:33a2718b978602e04b2ab5f529d0bcb26a3f13f4f87a2ac9600d0e6a242e65cb',
    'shop/tenant-acme',
    'acme/e1',
  ]);
});

it("hmac({ id: 'delivery' }) keeps the ID of a delivery", async () => {
  const provider = hmac({ header: 'x-signature', redelivers: true, id: 'delivery' });
  const sources = defineSources({ shop: { provider, process: 'inline', on: { '*': async () => {} } } });
  const receiver = await createReceiver(sources, { shop: ['a secret, long enough'] });

  await receiver.sendSigned('shop', {
    body: '{}',
    event: { requestContext: { http: { method: 'POST' }, requestId: 'a' } },
  });

  expect(receiver.ended).toMatchObject([
    { eventId: 'body_44136fa355b3678a1146ad16f7e8649e94fb4fc21fe77e8310c060f61caaff8a_1796083200000_ca978112' },
  ]);
});

it('the facts in a PostgreSQL record match the same facts, and no others', () => {
  const { alsoOnce, warnings } = decodeOutput(
    '{"messages":[],"alsoOnce":{"source":"also:","eventId":"paid:1","key":"also:#paid:1","facts":"amount:yhO8qEV2"},"warnings":["unused-step"]}',
  );
  const compare = (amount: number) =>
    findMismatch(digestFacts('also:#paid:1', { amount }), alsoOnce?.facts ?? '', 'shop#e1');

  expect([alsoOnce?.key, warnings]).toEqual(['also:#paid:1', ['unused-step']]);
  expect([compare(5), compare(6)?.name]).toEqual([undefined, 'TwinMismatch']);
});

it.each([
  [
    'a probe',
    'v1.eyJrZXkiOiJwcm9iZTojIiwiZ2VuZXJhdGlvbiI6MCwiZGVhZGxpbmUiOjAsInJlY29yZEV4cGlyZXNBdCI6MTc5NjA4MzIwMCwicHJvYmUiOnRydWUsImhlYWRlcnMiOiIiLCJoZWFkZXJzSGFzaCI6IlQxUE5vWXdycWd3RFZMdGZtajdMNWUwU3EwMk9FYnFIUEM4UkZoSUN1VVUiLCJib2R5SGFzaCI6IjQ3REVRcGo4SEJTYS1fVEltVy01SkNldVFlUmttNU5NcEpXWkczaFN1RlUifQ.JcVYd3Y1S75-NijDbBiojhUnW1qW8fQ9SqfD_KN_868',
    { key: 'probe:#', probe: true, deadline: AT_MS },
  ],
  [
    'every optional field',
    'v1.eyJrZXkiOiJzaG9wI2UxIiwiZ2VuZXJhdGlvbiI6NywicmVwbGF5Ijp0cnVlLCJkZWR1cFdpbmRvdyI6ImZvcmV2ZXIiLCJsb2NrS2V5IjoibG9jazpzaG9wI3IiLCJlcG9jaCI6Miwic2VxdWVuY2UiOiI1IiwiZGVhZGxpbmUiOjE3OTYwODMyMDAwMDAsInJlY29yZEV4cGlyZXNBdCI6MTc5OTEwNzIwMCwiZm9sbG93c1JvbGxiYWNrIjp0cnVlLCJoZWFkZXJzIjoiIiwiaGVhZGVyc0hhc2giOiJUMVBOb1l3cnFnd0RWTHRmbWo3TDVlMFNxMDJPRWJxSFBDOFJGaElDdVVVIiwiYm9keUhhc2giOiI0N0RFUXBqOEhCU2EtX1RJbVctNUpDZXVRZVJrbTVOTXBKV1pHM2hTdUZVIn0._MVAh9oK2QbLP-UNowoqk4wGz100ZI2QEwP0la7f3P4',
    {
      replay: true,
      dedupWindow: 'forever',
      lock: { key: 'lock:shop#r', epoch: 2 },
      sequence: '5',
      followsRollback: true,
    },
  ],
])('a route accepts the forwarding header of %s', async (_title, value, attempt) => {
  const request = { header: () => value, readBody: async () => new Uint8Array() };

  expect(await verifyForwardHeader(request, ['secret'], AT_MS)).toMatchObject({ kind: 'valid', attempt });
});

describe('a deployed stack', () => {
  const SNAPSHOT =
    '{"provider":{"body":"json","successStatus":200,"id":[{"json":["id"]}],"eventTime":{"from":{"json":["at"]},"unit":"s"},"redelivers":true,"name":"hmac","scheme":{"kind":"hmac","hash":"sha256","header":"x-sig","format":{"kind":"bare"},"encoding":"hex","lenient":true,"signed":["body"],"signs":"wire","secret":{"encoding":"utf8","minKeyBytes":14}},"commasInHeaders":true,"type":[[{"json":["type"]}]],"defaultType":"event","headers":["content-type","user-agent"],"retryHorizon":259200000},"legacyIds":true,"history":true,"onFailure":"own-retry","olderThanWindow":"park","parkBefore":1796083200000,"unhandled":"ignore","findTenant":"$code","name":"shop","process":"inline","rules":["paid"],"v":2,"ordered":[],"forwarded":[]}';

  it('has a source snapshot of version 2 that opens', () => {
    expect(decodeSource(SNAPSHOT)).toMatchObject({
      name: 'shop',
      parkBefore: AT_MS,
      findTenant: expect.any(Function),
      provider: { id: [{ json: ['id'] }], scheme: { header: 'x-sig' } },
      rules: new Map([['paid', { handle: expect.any(Function) }]]),
    });
  });

  it("has the metadata keys, the self-test's headers and the synthetic IDs that the CLI uses", () => {
    expect([snapshotsKey('Shop'), tableActionsKey('Shop'), ECHO_HEADER, DOCTOR_HEADER]).toEqual([
      'OncehookShopSources',
      'OncehookShopTableActions',
      'x-oncehook-echo',
      'x-oncehook-doctor',
    ]);
    expect(isSyntheticMessage('doctor:#run#1')).toBe(true);
  });

  it('has construct metadata that the emulator opens', () => {
    const secret = { encoding: 'utf8', minKeyBytes: 16 };
    const source = { name: 'shop', types: ['paid'], hasTenants: true, snapshot: SNAPSHOT };
    const resources = {
      path: '/webhooks',
      urls: { '': 'https://api.test', '/webhooks/shop': 'https://api.test/webhooks/shop' },
      entry: 'lambda/webhooks.ts',
      inputs: ['lambda/webhooks.ts'],
      loadWith: { environment: {}, bundling: {} },
      secrets: { key: 'arn:key' },
      tables: { inbox: { Ref: 'Inbox' } },
      queues: { events: { Ref: 'Events' } },
      buckets: { bodies: { Ref: 'Bodies' } },
      targets: { bus: { kind: 'bus', arn: 'arn:bus', isFifo: false } },
      signingSecret: { Ref: 'Secret' },
      apiKeys: { Ref: 'Keys' },
      metricNamespace: 'Oncehook',
    };
    const sources = [{ ...source, provider: { name: 'hmac', secret }, hasLossyLookup: true }];
    const template = parseTemplate({ Resources: {} }, { stackName: 'Shop', directory: '.' });
    const data = { v: 1, sources, hasLaxConsumer: true, ...resources };

    const { receiver } = findReceiver(
      [{ template, metadata: [{ path: 'Shop/Hooks', type: 'oncehook', data }] }],
      undefined,
    );

    expect(receiver).toMatchObject({ ...resources, sources: [{ ...source, provider: 'hmac', secret }] });
  });
});
