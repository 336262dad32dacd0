import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { Envelope } from '../../../lambda/core/queue/envelope.ts';
import { decodeEnvelope, encodeEnvelope } from '../../../lambda/core/queue/envelope-codec.ts';

const golden = (name: string): string =>
  readFileSync(resolve(import.meta.dirname, '../../golden/messages', name), 'utf8').trim();

const FULL = {
  source: 'github',
  eventId: 'd-1',
  types: ['issues.opened', 'issues'],
  receivedAt: 1_796_083_200_000,
  occurredAt: 1_796_083_199_000,
  contentEncoding: 'gzip',
  itemIndex: 3,
  headers: { 'x-github-event': 'issues' },
  body: { kind: 'inline', bytes: Buffer.from('{"a":1}') },
  wait: {
    notBefore: 1_796_083_260_000,
    postponedSince: 1_796_083_200_000,
    accepted: ['age'],
    parked: { reason: 'max-attempts', lastError: { name: 'Error', message: 'boom' } },
  },
} as unknown as Envelope;

const LEAST = {
  source: 'stripe',
  eventId: 'evt_1',
  types: ['invoice.paid'],
  receivedAt: 1_796_083_200_000,
  occurredAt: undefined,
  contentEncoding: undefined,
  itemIndex: undefined,
  headers: {},
  body: { kind: 'stored', bucket: 'bodies', key: 'stripe/abc' },
  wait: {
    notBefore: undefined,
    postponedSince: undefined,
    parked: undefined,
  },
} as unknown as Envelope;

const LIST = {
  ...LEAST,
  source: 'sendgrid',
  eventId: `body_${'ab'.repeat(32)}_all`,
  types: ['delivery'],
  itemIndex: 'all',
  body: { kind: 'stored', bucket: 'bodies', key: 'sendgrid/abc' },
} as unknown as Envelope;

describe('a version 1 envelope', () => {
  it.each([
    ['event-v1-accepted.json', FULL],
    ['event-v1-stored.json', LEAST],
    ['event-v1-list.json', LIST],
  ])('encodes to the golden file %s, and decodes from it', (name, envelope) => {
    expect(encodeEnvelope(envelope)).toBe(golden(name));
    expect(decodeEnvelope(golden(name))).toEqual(envelope);
  });

  it('decodes the override of an earlier release to the same envelope', () => {
    expect(decodeEnvelope(golden('event-v1.json'))).toEqual(FULL);
  });

  it('carries any bytes unchanged', async () => {
    await fc.assert(
      fc.asyncProperty(fc.uint8Array({ maxLength: 200 }), async (bytes) => {
        const { body } = decodeEnvelope(encodeEnvelope({ ...LEAST, body: { kind: 'inline', bytes } }));
        expect(body.kind === 'inline' && Buffer.compare(body.bytes, bytes)).toBe(0);
      }),
    );
  });

  it('keeps an unknown parking reason, which is only shown to operators', () => {
    expect(decodeEnvelope(golden('event-v1.json').replace('max-attempts', 'future-reason')).wait.parked?.reason).toBe(
      'future-reason',
    );
  });
});

describe("a tenant's envelope", () => {
  it('encodes to the golden file of version 3, and decodes from it', () => {
    const envelope = { ...LEAST, source: 'stripe/acme' };

    expect(encodeEnvelope(envelope)).toBe(golden('event-v3.json'));
    expect(decodeEnvelope(golden('event-v3.json'))).toEqual(envelope);
  });

  it.each([undefined, 0, 4])('keeps its repair and the offset %s of a decoded payload', (decodedOffset) => {
    const text = encodeEnvelope({ ...FULL, source: 'repair:fix:shop/..', decodedOffset });

    expect(JSON.parse(text)).toMatchObject({ v: 3, source: 'repair:fix:shop', tenantId: '..' });
    expect(decodeEnvelope(text)).toEqual({ ...FULL, source: 'repair:fix:shop/..', decodedOffset });
  });

  it.each(['event-v1.json', 'event-v3.json'])('reads %s as before if it was stored with version 4', (file) => {
    const text = JSON.stringify({ ...JSON.parse(golden(file)), v: 4 });

    expect(decodeEnvelope(text)).toEqual(decodeEnvelope(golden(file)));
  });

  it("gives an entry that shares its delivery's earlier ID no version of its own", () => {
    const earlierIds = [{ eventId: 'm1', idRule: 3, onOtherBody: 'distinct', shared: 'delivery' }] as const;

    expect(JSON.parse(encodeEnvelope({ ...FULL, idRule: 3, earlierIds }))).toMatchObject({ v: 1 });
  });

  it.each([
    { v: 1, source: 'shop/acme' },
    { v: 2, source: 'shop/acme', decodedOffset: 0 },
    { v: 3, source: 'shop/acme' },
    { v: 3, tenantId: undefined },
    { v: 3, tenantId: 'acme#1' },
    { v: 4, tenantId: 'acme#1' },
    { v: 5 },
  ])('is unreadable with the fields %j', (fields) => {
    const text = JSON.stringify({ ...JSON.parse(golden('event-v3.json')), ...fields });

    expect(() => decodeEnvelope(text)).toThrow(expect.objectContaining({ code: 'MESSAGE_UNREADABLE' }));
  });
});

describe('an unreadable envelope', () => {
  const without = (name: string): string => {
    const { [name]: _gone, ...rest } = JSON.parse(golden('event-v1.json')) as Record<string, unknown>;
    return JSON.stringify(rest);
  };
  const having = (name: string, value: unknown): string =>
    JSON.stringify({ ...JSON.parse(golden('event-v1.json')), [name]: value });

  it.each([
    ['invalid JSON', 'canary'],
    ['an array instead of an object', '["canary"]'],
    ['no version', without('v')],
    ['a future version', having('v', 2)],
    ['no source', without('source')],
    ['no type', without('type')],
    ['no time of receipt', without('receivedAtMs')],
    ['no headers', without('headers')],
    ['no body', without('body')],
    ['a body that is not a string', having('body', ['canary'])],
    ['a time that is not a number', having('eventTimeMs', 'canary')],
    ['a negative time', having('notBeforeMs', -1)],
    ['an item index that is not a number', having('itemIndex', 'canary')],
    ['a header that is not a string', having('headers', { a: 1 })],
    ['types that are not an array', having('baseTypes', 'canary')],
  ])('with %s throws an error that does not quote its content', (_case, text) => {
    let message = '';
    try {
      decodeEnvelope(text);
    } catch (error) {
      message = error instanceof Error ? `${error.name} ${'code' in error ? error.code : ''} ${error.message}` : '';
    }
    expect(message).toMatch(/^OncehookError MESSAGE_UNREADABLE the message has /);
    expect(message).not.toContain('canary');
  });
});
