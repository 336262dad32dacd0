import { describe, expect, it } from 'vitest';
import {
  type AnyPreset,
  definePreset,
  defineSources,
  dropbox,
  type Handler,
  type HmacOptions,
  hmac,
  microsoftGraph,
  plaid,
  stripe,
} from '../../../lambda/oncehook.ts';
import { testReceiver } from '../../../packages/local/testing.ts';
import { createReceiver } from '../../support/receiver.ts';

const preset = (options: Pick<HmacOptions, 'id'> & Partial<HmacOptions>) =>
  hmac({ header: 'x-signature', redelivers: true, ...options });
const on = { '*': async () => {} };

async function receive(provider: AnyPreset, bodies: readonly unknown[], more: object = {}) {
  const sources = defineSources({ shop: { provider, on, ...more } });
  await using receiver = await testReceiver({ sources });
  for (const body of bodies) await receiver.send('shop', body as never);
  await receiver.drain();
  return receiver.outcomes.filter(({ outcome }) => outcome !== 'queued');
}

/** A delivery with API Gateway's ID for its request. */
const from = (requestId: string, body: string) => ({
  body,
  event: { requestContext: { http: { method: 'POST' }, requestId } },
});

const outcomesOf = async (...given: Parameters<typeof receive>) =>
  (await receive(...given)).map(({ outcome }) => outcome);

/** The signature does not affect the ID, and the test receiver can make only an HMAC. */
const withHmac = (provider: AnyPreset): AnyPreset => ({ ...provider, scheme: preset({ id: 'delivery' }).scheme });

it.each([
  ["hmac({ id: 'delivery' })", preset({ id: 'delivery' }), {}],
  ["unnamed: 'delivery'", { ...preset({ id: '$.id' }), unnamed: 'delivery' }, {}],
  ['dropbox()', dropbox(), { list_folder: { accounts: ['dbid:1'] } }],
  ['plaid()', withHmac(plaid()), { webhook_type: 'TRANSACTIONS', webhook_code: 'SYNC_UPDATES_AVAILABLE' }],
  ['microsoftGraph()', withHmac(microsoftGraph()), { value: [{ changeType: 'updated', subscriptionId: 's1' }] }],
] as const)('%s applies both of two equal deliveries that arrive in one millisecond', async (_name, provider, body) => {
  const receiver = await createReceiver(defineSources({ shop: { provider, on } }), { shop: ['a secret, long enough'] });

  for (const requestId of ['JKJaXmPLvHcESHA=', 'JKJaXmPLvHcESHB='])
    await receiver.sendSigned('shop', from(requestId, JSON.stringify(body)));
  await receiver.workAll();

  expect(receiver.finalOutcomes().map(({ kind }) => kind)).toEqual(['processed', 'processed']);
});

describe("hmac({ id: 'delivery' })", () => {
  it("applies both Mollie's notification of a payment and the equal one of its refund", async () => {
    const provider = preset({ id: 'delivery', body: 'json-or-form' });

    expect(await outcomesOf(provider, ['id=tr_abc123', 'id=tr_abc123'])).toEqual(['processed', 'processed']);
  });

  it('applies each entry of two equal batches once, although a redrive splits them again', async () => {
    const provider = preset({ id: 'delivery', batch: '$', type: '$.type' });
    const receiver = await createReceiver(defineSources({ shop: { provider, on } }), {
      shop: ['a secret, long enough'],
    });

    for (const requestId of ['a', 'b']) await receiver.sendSigned('shop', from(requestId, '[{"type":"paid"},{}]'));
    await receiver.workAll();
    receiver.redrive();
    await receiver.workAll();

    const ofEntry = receiver.finalOutcomes().filter(({ eventId }) => !eventId.includes('_all_'));
    expect(ofEntry.map(({ kind }) => kind)).toEqual(['processed', 'processed', 'duplicate', 'duplicate']);
  });

  it('applies a write once for equal deliveries if alsoOnce guards it', async () => {
    const handle: Handler = async (_event, work) => {
      work.alsoOnce('refund:re_1');
      work.emit('refunded', {});
    };
    const sources = defineSources({ shop: { provider: preset({ id: 'delivery' }), on: { '*': handle } } });
    await using receiver = await testReceiver({ sources });

    await receiver.send('shop', { id: 'tr_abc123' });
    await receiver.send('shop', { id: 'tr_abc123' });

    expect(new Set(receiver.outcomes.map(({ id }) => id)).size).toBe(2);
    expect(receiver.messages).toHaveLength(1);
  });

  it('applies equal entries of one batch and of two', async () => {
    const provider = preset({ id: 'delivery', batch: '$' });

    expect(await outcomesOf(provider, [[{ a: 1 }, { a: 1 }], [{ a: 1 }]])).toEqual(Array(3).fill('processed'));
  });

  it('applies only to events without an ID if it ends a list of locations', async () => {
    const outcomes = await outcomesOf(preset({ id: ['$.id', 'delivery'] }), [{ id: 1 }, { id: 1 }, {}, {}]);

    expect(outcomes).toEqual(['processed', 'duplicate', 'processed', 'processed']);
  });

  it('is rejected with eventTime, which would make equal bodies duplicates again', () => {
    expect(() => preset({ id: 'delivery', eventTime: { from: 'header:x-time', unit: 's' } })).toThrow(
      "cannot use eventTime with id 'delivery'",
    );
  });
});

it('equal deliveries of dropbox() are two events in testReceiver too, although its clock stands still', async () => {
  const sources = defineSources({ shop: { provider: dropbox(), on } });
  await using receiver = await testReceiver({ sources, now: new Date(1_800_000_000_000) });

  await receiver.send('shop', {});
  await receiver.send('shop', {});

  const id = expect.stringMatching(/^body_[0-9a-f]{64}_1800000000000_[0-9a-f]{8}$/);
  expect(receiver.outcomes).toMatchObject([{ id }, { id, outcome: 'processed' }]);
});

describe('an ID that is joined from the fields that a retry keeps', () => {
  it("recognizes Documenso's retry with a new createdAt, and applies the document's next event", async () => {
    const provider = preset({
      id: [['$.event', '$.payload.id', '$.payload.updatedAt']],
      uniqueIds: true,
      type: '$.event',
    });
    const signed = (createdAt: string, updatedAt: string) => ({
      event: 'DOCUMENT_SIGNED',
      payload: { id: 7, updatedAt },
      createdAt,
    });

    const outcomes = await outcomesOf(provider, [signed('1', 'a'), signed('2', 'a'), signed('3', 'b')]);

    expect(outcomes).toEqual(['processed', 'duplicate', 'processed']);
  });
});

describe('an event that lacks its configured ID', () => {
  const body = { event_id: 'e1' };

  it.each(['inline', 'queued'])('is parked with process: %s', async (process) => {
    const outcomes = await receive(preset({ id: '$.eventId' }), [body], { process });

    expect(outcomes).toMatchObject([{ outcome: 'parked', error: { name: 'MissingId' } }]);
  });

  it('is parked alone as an entry of a batch', async () => {
    const outcomes = await receive(preset({ id: '$.id', batch: '$' }), [[{ id: 1 }, body]]);

    expect(outcomes.map(({ outcome }) => outcome).sort()).toEqual(['parked', 'processed']);
  });

  it("keeps its ID, and has no warning, once the list ends with 'body-hash'", async () => {
    const [before] = await receive(preset({ id: '$.eventId' }), [body]);
    const [after] = await receive(preset({ id: ['$.eventId', 'body-hash'] }), [body]);

    expect([after?.id, after?.warnings]).toEqual([before?.id, undefined]);
  });

  it.each<[string, AnyPreset, unknown, object?]>([
    ['a later location has the ID', preset({ id: ['$.eventId', '$.event_id'] }), body],
    ["the provider's ID looks like a body hash", preset({ id: '$.id' }), { id: 'body_1' }],
    ['no location is configured', preset({ id: 'body-hash' }), body],
    ['the list names its fallback', preset({ id: ['$.id', 'entry-hash'], batch: '$' }), [body]],
    ["the source's id function supplies one", preset({ id: '$.id' }), body, { id: () => 'own' }],
    ['a copy of the preset sets unnamed', { ...preset({ id: '$.id' }), unnamed: 'delivery' }, body],
    ['a copy of the preset has no location', { ...preset({ id: '$.id' }), id: [] }, body],
    [
      'definePreset adds unnamed',
      definePreset({ ...preset({ id: '$.id' }), retryHorizonHours: 1, unnamed: 'body' }),
      body,
    ],
    [
      'definePreset copies a named fallback',
      definePreset({ ...preset({ id: ['$.id', 'body-hash'] }), retryHorizonHours: 1 }),
      body,
    ],
    ['the preset is built in', stripe(), { type: 'invoice.paid' }],
  ])('has no warning if %s', async (_title, provider, sent, more) => {
    const [outcome] = await receive(provider, [sent], more);

    expect([outcome?.outcome, outcome?.warnings]).toEqual(['processed', undefined]);
  });
});
