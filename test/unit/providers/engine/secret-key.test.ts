import * as fc from 'fast-check';
import { Webhook } from 'standardwebhooks';
import { describe, expect, it } from 'vitest';
import type { SecretFormat } from '../../../../lambda/providers/engine/scheme.ts';
import { decodeSecret, examineSecret, keysOf } from '../../../../lambda/providers/engine/secret-key.ts';

const TEXT: SecretFormat = { encoding: 'utf8', minKeyBytes: 14 };
const BASE64: SecretFormat = { encoding: 'base64', stripPrefix: 'whsec_', minKeyBytes: 24 };
const HEX: SecretFormat = { encoding: 'hex', minKeyBytes: 14 };

describe('a text secret', () => {
  it('decodes to its UTF-8 bytes, including any prefix and white space', () => {
    expect(decodeSecret(TEXT, 'whsec_é ')).toEqual(Buffer.from('whsec_é ', 'utf8'));
  });

  it.each(['', ' ', '\n', '\u00a0'])('of %j is empty', (secret) => {
    expect(decodeSecret(TEXT, secret)).toBeUndefined();
    expect(examineSecret(TEXT, secret)).toBe('empty');
  });

  it('with a lone surrogate is undecodable, because other strings would encode to the same bytes', () => {
    expect(decodeSecret(TEXT, 'a long secret \ud800')).toBeUndefined();
    expect(examineSecret(TEXT, 'a long secret \ud800')).toBe('undecodable');
  });

  it('has its length measured in bytes', () => {
    expect(examineSecret(TEXT, 'é'.repeat(7))).toBe('usable');
    expect(examineSecret(TEXT, `${'é'.repeat(6)}x`)).toBe('too_short');
  });
});

describe("a secret format with unprefixed: 'utf8'", () => {
  const format: SecretFormat = { ...BASE64, unprefixed: 'utf8' };
  const key = Buffer.alloc(32, 7);

  it('decodes a prefixed secret as base64, and an unprefixed one as text even if it is valid base64', () => {
    expect(decodeSecret(format, `whsec_${key.toString('base64')}`)).toEqual(key);
    expect(decodeSecret(format, key.toString('base64'))).toEqual(Buffer.from(key.toString('base64')));
  });
});

describe('a base64 secret', () => {
  const key = Buffer.from(Array.from({ length: 24 }, (_, index) => 255 - index));

  it('is decoded with and without its prefix', () => {
    expect(decodeSecret(BASE64, `whsec_${key.toString('base64')}`)).toEqual(key);
    expect(decodeSecret(BASE64, key.toString('base64'))).toEqual(key);
  });

  it.each([
    ['missing padding', 'AAA'],
    ['excess padding', 'AAAA===='],
    ['the URL alphabet', '-_-_'],
    ['a trailing newline', 'AAAA\n'],
    ['a space inside', 'AA AA'],
    ['the prefix twice', 'whsec_whsec_AAAA'],
    ['non-zero padding bits', 'AAB='],
    ['non-base64 characters', 'not base64!'],
  ])('with %s is undecodable', (_what, secret) => {
    expect(decodeSecret(BASE64, secret)).toBeUndefined();
    expect(examineSecret(BASE64, secret)).toBe('undecodable');
  });

  it.each(['', 'whsec_', 'whsec_ '])('of %j is empty', (secret) => {
    expect(decodeSecret(BASE64, secret)).toBeUndefined();
    expect(examineSecret(BASE64, secret)).toBe('empty');
  });

  it('of random bytes decodes to those bytes, and the Standard Webhooks SDK accepts it', async () => {
    await fc.assert(
      fc.property(fc.uint8Array({ minLength: 1, maxLength: 64 }), fc.boolean(), (bytes, prefixed) => {
        const secret = `${prefixed ? 'whsec_' : ''}${Buffer.from(bytes).toString('base64')}`;

        expect(decodeSecret(BASE64, secret)).toEqual(Buffer.from(bytes));
        expect(() => new Webhook(secret)).not.toThrow();
      }),
    );
  });

  it('of random text is accepted only if the Standard Webhooks SDK accepts it too', async () => {
    await fc.assert(
      fc.property(fc.stringMatching(/^[A-Za-z0-9+/=_-]{1,12}$/), (secret) => {
        fc.pre(decodeSecret(BASE64, secret) !== undefined);

        expect(() => new Webhook(secret)).not.toThrow();
      }),
    );
  });
});

describe('a hex secret', () => {
  it('is decoded in upper or lower case', () => {
    expect(decodeSecret(HEX, '00fFa0')).toEqual(Buffer.from([0, 255, 160]));
  });

  it.each(['0', '0g', '00 ff', '0x00', 'zz'])('of %j is undecodable', (secret) => {
    expect(decodeSecret(HEX, secret)).toBeUndefined();
  });
});

it.each([
  [true, 'whsec_a2V5', ['whsec_a2V5', 'key']],
  [true, 'not base64!', ['not base64!']],
  [false, 'whsec_a2V5', ['whsec_a2V5']],
])('with alsoBase64: %s, the secret %s stands for the keys %j', (alsoBase64, secret, expected) => {
  expect(keysOf({ ...TEXT, alsoBase64 }, secret).map((key) => Buffer.from(key).toString())).toEqual(expected);
});
