import { createHash, createHmac } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import { describeEntry, describeSources } from '../../../lambda/authoring/describe-entry.ts';
import { presetProblems } from '../../../lambda/authoring/preset-problems.ts';
import {
  type AnyPreset,
  type definePreset,
  defineSources,
  type Handler,
  hmacScheme,
  type Scheme,
  stripe,
} from '../../../lambda/oncehook.ts';
import { MAX_UNVERIFIED_BYTES } from '../../../lambda/providers/engine/unverified-body.ts';
import { T0 } from '../../support/manual-clock.ts';
import { aCustomPreset, MERCADO_PAGO, TOKEN, UNUSABLE_SCHEMES } from '../../support/providers/a-custom-preset.ts';
import { sourceOf } from '../../support/providers/delivery.ts';
import { factories } from '../../support/providers/factories.ts';
import { createReceiver } from '../../support/receiver.ts';

const SECRET = 'a secret, long enough';
const NOW = Math.floor(T0 / 1000);
const BODY = '{"id":"e1","type":"paid","data":{"id":"123"}}';
const BODY_HASH = `body_${createHash('sha256').update(BODY).digest('hex')}`;
const sign = (text: string): string => createHmac('sha256', SECRET).update(text).digest('hex');
const on = { '*': async () => {} };

/** Sends one delivery, and returns its status and what the handler saw. */
async function deliver(provider: AnyPreset, headers: Record<string, string>, body = BODY, more: object = {}) {
  const seen: Parameters<Handler>[0][] = [];
  const handle: Handler = async (event) => void seen.push(event);
  const sources = defineSources({ shop: { provider, on: { '*': handle }, ...more } });
  const receiver = await createReceiver(sources, { shop: [SECRET] }, 2 * MAX_UNVERIFIED_BYTES);
  const { statusCode } = await receiver.send('shop', { headers, body });
  return { statusCode, event: seen[0], rejection: receiver.rejections[0], outcome: receiver.outcomes[0] };
}

const describeWith = (provider: AnyPreset) => describeEntry({ sources: defineSources({ shop: { provider, on } }) });

/** Why synthesis fails for the preset. */
function refusalOf(provider: AnyPreset): string {
  const described = describeWith(provider);
  return 'problem' in described ? described.problem : '';
}

const problemsOf = (provider: AnyPreset, more: object = {}) =>
  describeSources(defineSources({ shop: { provider, on, ...more } }))[0]?.presetProblems ?? [];

describe('a signature in a header that covers a field of the body', () => {
  const provider = aCustomPreset({ scheme: MERCADO_PAGO });
  const headers = { 'x-request-id': 'r1', 'x-signature': `ts=${NOW},v1=${sign(`id:123;request-id:r1;ts:${NOW};`)}` };

  it("verifies Mercado Pago's delivery", async () => {
    expect((await deliver(provider, headers)).event?.id).toBe('e1');
    expect(problemsOf(provider)).toEqual([]);
  });

  it.each([
    [BODY.replace('123', '124'), 'signature_mismatch'],
    ['{"id":"e1","type":"paid"}', 'missing_field'],
    ['id=123', 'unreadable_body'],
  ])('rejects the body %s as %s', async (body, reason) => {
    expect((await deliver(provider, headers, body)).rejection).toEqual({ kind: 'unauthenticated', reason });
  });

  it.each([
    [0, 200],
    [1, 413],
  ])('responds to a body of 1 MiB + %i bytes with %i', async (extra, status) => {
    expect((await deliver(provider, headers, BODY.padEnd(MAX_UNVERIFIED_BYTES + extra))).statusCode).toBe(status);
  });

  it('verifies a signed timestamp that is in the body, and checks its age', async () => {
    const timestamp = { from: { json: ['at'] }, unit: 's', toleranceSeconds: 300 } as const;
    const timed = aCustomPreset({ scheme: hmacScheme({ header: 'x-s', timestamp, signed: ['timestamp', 'body'] }) });
    const send = (at: number, body = `{"id":"e1","type":"paid","at":${at}}`) =>
      deliver(timed, { 'x-s': sign(`${at}${body}`) }, body);

    expect((await send(NOW)).statusCode).toBe(200);
    expect((await send(NOW - 301)).rejection).toMatchObject({ reason: 'timestamp_too_old' });
  });
});

describe('a capitalized header name', () => {
  const timestamp = { from: { header: 'X-Time' }, unit: 's' } as const;
  const signed = { 'x-s': sign(BODY), 'x-id': 'h1', 'x-type': 'refunded', 'x-time': `${NOW}`, 'x-shop': 'acme' };
  const inHeaders = { id: [{ header: 'X-Id' }], type: [[{ header: 'X-Type' }]] };
  const verify = () => ({ kind: 'verified', secretIndex: 0 }) as const;

  it.each<[string, AnyPreset['scheme']]>([
    ['a token', TOKEN],
    ['a signature', hmacScheme({ header: 'X-S' })],
    ['idHeader', hmacScheme({ header: 'x-s', idHeader: 'X-Id' })],
    ['a timestamp', hmacScheme({ header: 'x-s', timestamp })],
    ['requires', { kind: 'code', requires: ['X-S'], secret: TOKEN.secret, verify }],
  ])('works in %s, and then also as the ID and the type', async (_place, scheme) => {
    const provider = aCustomPreset({ scheme, ...inHeaders, defaultType: 'event' });

    const { event } = await deliver(provider, { ...signed, authorization: SECRET });

    expect([event?.id, event?.type, problemsOf(provider)]).toEqual(['h1', 'refunded', []]);
  });

  it('works as the only type, without which no event was accepted', async () => {
    const { event } = await deliver(aCustomPreset(inHeaders), signed);

    expect([event?.id, event?.type]).toEqual(['h1', 'refunded']);
  });

  type Changes = Parameters<typeof aCustomPreset>[0];
  const [byId, byType] = [{ json: ['id'] }, { json: ['type'] }];

  // Each expected event is what release 0.23.1 made of the preset with capitals.
  it.each<[string, Changes, Changes, object]>([
    ['X-Id', { id: [{ header: 'X-Id' }] }, { id: [] }, { id: BODY_HASH }],
    ['X-Id', { id: [{ header: 'X-Id' }, byId] }, { id: [byId] }, { id: 'e1' }],
    ['X-Id', { id: [[{ header: 'X-Id' }, byId]] }, { id: [] }, { id: BODY_HASH }],
    ['X-Type', { type: [[{ header: 'X-Type' }], [byType]] }, { type: [[byType]] }, { type: 'paid' }],
    ['X-Type', { type: inHeaders.type, defaultType: 'event' }, { type: [], defaultType: 'event' }, { type: 'event' }],
    [
      'X-Time',
      { eventTime: { from: { header: 'X-Time' }, unit: 's' } },
      { eventTime: { from: [], unit: 's' } },
      { id: 'e1', occurredAt: undefined },
    ],
    [
      'X-Id',
      { earlierIdRules: [{ version: 2, id: [{ header: 'X-Id' }] }] },
      { earlierIdRules: [{ version: 2, id: [] }] },
      { id: 'e1' },
    ],
    ['X-Shop', { headers: ['X-Shop', 'x-id'] }, { headers: ['x-id'] }, { headers: { 'x-id': 'h1' } }],
    ['X-Time', { retryHeaders: { 'X-Time': null } }, { retryHeaders: {} }, { headers: {} }],
  ])('refuses %s in %j, and removing that entry keeps the event', async (name, capitalized, removed, expected) => {
    expect(refusalOf(aCustomPreset(capitalized))).toMatch(
      new RegExp(`source "shop": no header matches ${name},.*remove each entry`),
    );

    const { event } = await deliver(aCustomPreset(removed), signed);

    expect(event).toEqual(expect.objectContaining(expected));
  });

  it('in a joined ID is refused with the advice to remove the whole inner list', () => {
    const refusal = refusalOf(aCustomPreset({ id: [[{ header: 'X-Shop' }, byId]] }));

    expect(refusal).toContain('remove that whole inner list');
  });

  it('works in the lists of headers, in other signatures and in a URL check', async () => {
    const provider = aCustomPreset({
      scheme: hmacScheme({ header: 'X-S' }),
      headers: ['X-Shop'],
      tagHeaders: ['X-Shop'],
      retryHeaders: { 'X-Attempt': '1' },
      otherSignatures: [hmacScheme({ header: 'X-Old' })],
      handshake: [{ kind: 'fixed', mark: { at: { header: 'X-Type' }, is: 'Ping' }, status: 204 }],
    });

    expect((await deliver(provider, signed)).event?.headers).toMatchObject({ 'x-shop': 'acme' });
    expect((await deliver(provider, { ...signed, 'x-type': 'Ping' })).statusCode).toBe(204);
    expect(defineSources({ shop: { provider, on } }).get('shop')?.provider).toMatchObject({
      tagHeaders: ['x-shop'],
      retryHeaders: { 'x-attempt': '1' },
      otherSignatures: [{ header: 'x-old' }],
    });
    expect(problemsOf(provider)).toEqual([]);
  });

  it.each([
    ['a type', { type: [] }, { defaultType: 'event' }],
    ['a scheme', { scheme: hmacScheme({ header: 'X-S' }) }, { scheme: hmacScheme({ header: 'x-s' }) }],
  ])('is refused in a copy that gives an unusable preset %s', (_part, unusable, changes) => {
    const copy = { ...aCustomPreset({ id: inHeaders.id, ...unusable }), ...changes };

    expect(refusalOf(copy)).toMatch('no header matches X-Id,');
    expect(refusalOf(aCustomPreset(copy))).toMatch('no header matches X-Id,');
  });

  it('lets the id function see a header that a copy of the preset lists in lower case', async () => {
    const copy = { ...aCustomPreset({ headers: ['X-Shop'] }), headers: ['x-shop'] };
    const id = ({ headers }: { headers: Record<string, string> }) => `${headers['x-shop']}`;

    expect((await deliver(copy, signed, BODY, { id })).event?.id).toBe('acme');
  });

  it('is refused in headers if a verifier may compare that header with the secret', () => {
    const scheme = { kind: 'code', requires: ['X-Token'], secret: TOKEN.secret, verify } as const;

    expect(refusalOf(aCustomPreset({ scheme, headers: ['X-Token'] }))).toMatch('no header matches X-Token,');
  });

  it('is refused in headers if it names a credential', () => {
    const provider = aCustomPreset({ scheme: { ...TOKEN, header: 'X-Token' }, headers: ['X-Token', 'Cookie'] });

    expect(refusalOf(provider)).toMatch('no header matches X-Token, Cookie,');
  });

  it.each<Partial<AnyPreset>>([
    { id: [{ header: 'X-A' }] },
    { scheme: hmacScheme({ header: 'X-A' }) },
    { otherSignatures: [hmacScheme({ header: 'X-A' })] },
    { handshake: [{ kind: 'fixed', mark: { at: { header: 'X-A' }, is: 'Ping' }, status: 204 }] },
    { tagHeaders: ['X-A'] },
    { retryHeaders: { 'X-A': null } },
  ])('is refused in a copy of a built-in preset with %j', (changes) => {
    expect(refusalOf({ ...stripe(), ...changes })).toMatch('no header matches X-A,');
  });
});

describe('a preset that cannot work', () => {
  it.each<readonly [Scheme, string]>(UNUSABLE_SCHEMES)('loads with the scheme %j, and reports: %s', (scheme, why) => {
    expect(problemsOf(aCustomPreset({ scheme }))).toEqual([expect.stringContaining(why)]);
  });

  it.each<[Partial<Parameters<typeof definePreset>[0]>, string]>([
    [{ type: [] }, 'no event has a type'],
    [{ id: [{ header: 'x-id:' }] }, '"x-id:" is not a valid header name'],
    [{ body: 'text', defaultType: 'event' }, "a 'text' body has no fields"],
    [{ batch: [], id: [[{ header: 'x-id' }, { json: ['n'] }]] }, 'Add x-id to headers'],
    [{ unnamed: 'delivery', id: [], eventTime: { from: { header: 'x-t' }, unit: 's' } }, 'Remove eventTime'],
  ])('loads with %j, and reports: %s', (changes, why) => {
    expect(problemsOf(aCustomPreset(changes))).toEqual([expect.stringContaining(why)]);
  });
});

it('definePreset throws for an invalid tagPattern, before any event is recorded', () => {
  expect(() => aCustomPreset({ tagPattern: '(' })).toThrow(SyntaxError);
});

describe('a URL check that echoes a header', () => {
  const echoing = (header: string) => [{ kind: 'echo-header', header: header as never, field: 'a' }] as const;

  it('fails synthesis if the name lacks "challenge"', () => {
    expect(describeWith(aCustomPreset({ handshake: echoing('x-nonce') }))).toEqual({
      problem: expect.stringMatching(/"shop".*must contain "challenge"/),
    });
  });

  it('accepts capitals in definePreset', () => {
    expect(describeWith(aCustomPreset({ handshake: echoing('X-Challenge') }))).toHaveProperty('sources');
  });
});

describe('an event that lacks the ID of a custom preset', () => {
  it.each([
    [{ id: [{ json: ['eventId'] }] }, 'queued'],
    [{ id: [{ json: ['eventId'] }], unnamed: 'body' }, 'processed'],
    [{ id: [] }, 'processed'],
    [{ id: [], unnamed: 'delivery' }, 'processed'],
  ] as const)('with %j is %s, because only the worker parks it', async (changes, kind) => {
    const { outcome } = await deliver(aCustomPreset(changes), { 'x-s': sign(BODY) });

    expect(outcome?.kind).toBe(kind);
  });
});

describe('a preset of this package', () => {
  it.each([...factories].filter(([, factory]) => factory.length === 0))('has no problem: %s', (_name, factory) => {
    expect(presetProblems(sourceOf(factory()))).toEqual([]);
  });
});
