import { describe, expect, it } from 'vitest';
import { epochMs, toEpochSeconds } from '../../../../lambda/core/time.ts';
import type { Scheme } from '../../../../lambda/providers/engine/scheme.ts';
import { signDelivery } from '../../../../lambda/providers/engine/sign.ts';
import { verifySignature } from '../../../../lambda/providers/engine/signature.ts';
import { github } from '../../../../lambda/providers/github.ts';
import { hmac } from '../../../../lambda/providers/hmac.ts';
import { stripe } from '../../../../lambda/providers/stripe.ts';

/* Regression cases built from bugs in other webhook receivers. */

const SECRET = 'test-secret-1';
const NOW_SECONDS = 1_700_000_000;
const verify = (
  scheme: Scheme,
  headers: Readonly<Record<string, string>>,
  body: string,
  secrets: readonly string[] = [SECRET],
  nowSeconds = NOW_SECONDS,
) => verifySignature(scheme, { headers, body: Buffer.from(body) }, secrets, epochMs(nowSeconds * 1000));

describe('a short, empty or huge signature', () => {
  it.each([
    ['missing', {}, 'missing_header'],
    ['empty', { 'x-hub-signature-256': '' }, 'missing_header'],
    ['the bare prefix', { 'x-hub-signature-256': 'sha256=' }, 'malformed_signature'],
    ['four digits', { 'x-hub-signature-256': 'sha256=abcd' }, 'malformed_signature'],
    ['a SHA-1 signature', { 'x-hub-signature-256': `sha1=${'0a'.repeat(20)}` }, 'no_signature_for_version'],
    ['10 KB of one letter', { 'x-hub-signature-256': 'a'.repeat(10_240) }, 'header_too_long'],
  ])('is rejected without an exception if it is %s', (_what, headers, reason) => {
    expect(verify(github().scheme, headers, '{"id":"evt_10"}')).toEqual({ kind: 'rejected', reason });
  });
});

describe('the encoding of a signature', () => {
  const body = '{"id":"evt_13"}';
  const digest = 'b872d4606e176eefb25f15a496507ebccc0df089b7428688e9fe6aab792f3284';
  const base64 = 'uHLUYG4Xbu+yXxWkllB+vMwN8Im3QoaI6f5qq3kvMoQ=';
  const options = { header: 'X-Shop-Signature', id: '$.id', type: '$.type', redelivers: true } as const;
  const inHex = hmac({ ...options, prefix: 'sha256=' }).scheme;
  const inBase64 = hmac({ ...options, encoding: 'base64' }).scheme;
  const send = (scheme: Scheme, value: string) => verify(scheme, { 'x-shop-signature': value }, body);

  it.each([`sha256=${digest}`, `sha256= ${digest.toUpperCase()}`, `  sha256=${digest}\t`])(
    'can be hex with white space or in upper case: %j',
    (value) => {
      expect(send(inHex, value).kind).toBe('verified');
    },
  );

  it.each([base64, ` ${base64} `])('can be base64 with or without surrounding white space: %j', (value) => {
    expect(send(inBase64, value).kind).toBe('verified');
  });

  it('is not decoded so leniently that a changed last character is accepted', () => {
    expect(send(inHex, `sha256=${digest.slice(0, -1)}5`)).toEqual({ kind: 'rejected', reason: 'signature_mismatch' });
    expect(send(inHex, `sha256= ${digest.toUpperCase().slice(0, -1)}5`).kind).toBe('rejected');
    expect(send(inBase64, `${base64.slice(0, -2)}R=`)).toEqual({ kind: 'rejected', reason: 'signature_mismatch' });
  });

  it('is case-sensitive for base64', () => {
    expect(send(inBase64, base64.toUpperCase()).kind).toBe('rejected');
  });

  it('is reported as malformed_signature if hex and base64 are confused', () => {
    expect(send(inBase64, digest)).toEqual({ kind: 'rejected', reason: 'malformed_signature' });
    expect(send(inHex, `sha256=${base64}`)).toEqual({ kind: 'rejected', reason: 'malformed_signature' });
  });
});

it("does not mistake the commas in Stripe's signature header for a repeated header", () => {
  const { scheme } = stripe();
  const body = '{"id":"evt_14"}';
  const timestamp = epochMs(NOW_SECONDS * 1000);
  const signed = signDelivery(scheme, SECRET, {
    id: 'evt_14',
    timestamp: toEpochSeconds(timestamp),
    body: Buffer.from(body),
  });
  const value = `${signed['stripe-signature']},v0=${'6'.repeat(64)}`;

  expect(verify(scheme, { 'stripe-signature': value }, body, [SECRET], NOW_SECONDS + 10).kind).toBe('verified');
});

it('accepts the new and the old secret during a rotation, but not a third or a removed one', () => {
  const { scheme } = github();
  const send = (signer: string, configured: readonly string[]) => {
    const body = `{"signer":"${signer}"}`;
    const timestamp = toEpochSeconds(epochMs(NOW_SECONDS * 1000));
    return verify(
      scheme,
      signDelivery(scheme, signer, { id: 'x', timestamp, body: Buffer.from(body) }),
      body,
      configured,
    );
  };

  expect(send('new secret', ['new secret', 'old secret'])).toEqual({ kind: 'verified', secretIndex: 0 });
  expect(send('old secret', ['new secret', 'old secret'])).toEqual({ kind: 'verified', secretIndex: 1 });
  expect(send('third secret', ['new secret', 'old secret'])).toEqual({
    kind: 'rejected',
    reason: 'signature_mismatch',
  });
  expect(send('old secret', ['new secret'])).toEqual({ kind: 'rejected', reason: 'signature_mismatch' });
});

it('rejects a correctly signed but old delivery as timestamp_too_old', () => {
  const { scheme } = stripe();
  const body = '{"id":"evt_sec_4"}';
  const send = (signedSeconds: number) => {
    const timestamp = toEpochSeconds(epochMs(signedSeconds * 1000));
    return verify(scheme, signDelivery(scheme, SECRET, { id: 'x', timestamp, body: Buffer.from(body) }), body);
  };

  expect(send(1_699_999_701).kind).toBe('verified');
  expect(send(1_699_999_699)).toEqual({ kind: 'rejected', reason: 'timestamp_too_old' });
  expect(send(1_700_000_000).kind).toBe('verified');
});
