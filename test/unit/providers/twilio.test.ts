import { createHash, createHmac } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import { twilio } from '../../../lambda/oncehook.ts';
import { CODE_SENDERS, signTwilio, TWILIO_URL } from '../../support/code-senders.ts';
import { type Delivery, eventsIn, sourceOf } from '../../support/providers/delivery.ts';
import { rejected, VERIFIED, verdictOf } from '../../support/verdict.ts';
import { BODY_HASH } from './contract/event-ids.ts';
import { testPreset } from './contract/preset.ts';

/** Signs a form. The result includes the signed text, from which the event ID is derived. */
function signed(body: string, headers = {}): Delivery {
  const { preset, secret } = CODE_SENDERS.twilio;
  const signature = signTwilio(TWILIO_URL, secret, Object.fromEntries(new URLSearchParams(body)));
  const sent = { body, headers: { ...headers, 'x-twilio-signature': signature } };
  const { verdict } = verdictOf(preset.scheme, { ...sent, url: TWILIO_URL, secrets: [secret] });
  return { ...sent, signedText: verdict.kind === 'verified' ? verdict.signedText : undefined };
}

const call = (fields: Readonly<Record<string, string>>, headers = {}): Delivery =>
  signed(new URLSearchParams({ CallSid: 'CA1', CallStatus: 'in-progress', ...fields }).toString(), headers);

testPreset(twilio, CODE_SENDERS.twilio, {
  first: call({ Digits: '1' }),
  eventId: BODY_HASH,
  duplicates: {
    'with another idempotency token': call({ Digits: '1' }, { 'i-twilio-idempotency-token': 'another' }),
    'with its parameters in another order': signed('Digits=1&CallStatus=in-progress&CallSid=CA1'),
    'with a moved boundary between parameters': signed('CallSid=CA1CallStatusin-progress&Digits=1'),
    'with a moved boundary between name and value': signed('Call=SidCA1&CallStatus=in-progress&Digits=1'),
    'with a parameter twice': signed('CallSid=CA1&CallSid=CA1&CallStatus=in-progress&Digits=1'),
  },
  others: {
    'with another input of the call': call({ Digits: '2' }),
    'of the conference that the call was in': call({ StatusCallbackEvent: 'participant-leave' }),
  },
});

describe('twilio', () => {
  const { preset, secret } = CODE_SENDERS.twilio;
  const JSON_BODY = '{"MessageSid":"SM1"}';
  const sha256 = createHash('sha256').update(JSON_BODY).digest('hex');
  const verdict = (url: string, body: string, headers: Readonly<Record<string, string>>) =>
    verdictOf(preset.scheme, { url, body, headers, secrets: [secret] }).verdict;
  const verified = (signedText: string) => ({ ...VERIFIED, signedText });

  it("gives a voicemail's transcription the type of its call's end, and another event ID", () => {
    const [ended, transcribed] = [{}, { TranscriptionSid: 'TR1', TranscriptionStatus: 'completed' }].flatMap((fields) =>
      eventsIn(sourceOf(preset), call({ CallStatus: 'completed', ...fields })),
    );

    expect([ended?.types, transcribed?.types]).toEqual([['completed'], ['completed']]);
    expect(transcribed?.eventId).not.toBe(ended?.eventId);
  });

  it('accepts a JSON body only if it matches the hash in the query', () => {
    const url = `${TWILIO_URL}?bodySHA256=${sha256}`;
    const headers = { 'x-twilio-signature': signTwilio(url, secret, {}) };

    expect(verdict(url, JSON_BODY, headers)).toEqual(verified(url));
    expect(verdict(url, '{"MessageSid":"SM2"}', headers)).toEqual(rejected('body_hash_mismatch'));
  });

  it('rejects a query with two body hashes', () => {
    const url = `${TWILIO_URL}?bodySHA256=${sha256}&bodySHA256=${'0'.repeat(64)}`;

    expect(verdict(url, JSON_BODY, { 'x-twilio-signature': signTwilio(url, secret, {}) })).toEqual(
      rejected('body_hash_mismatch'),
    );
  });

  it('rejects a JSON body without a hash in the query', () => {
    const headers = { 'x-twilio-signature': signTwilio(TWILIO_URL, secret, {}) };

    expect(verdict(TWILIO_URL, '', headers)).toEqual(verified(TWILIO_URL));
    expect(verdict(TWILIO_URL, JSON_BODY, headers)).toEqual(rejected('unreadable_body'));
  });

  it.each<[string, Readonly<Record<string, string>>]>([
    ['a participant who leaves', { ConferenceSid: 'CF1', CallSid: 'CA1', ParticipantCallStatus: 'completed' }],
    ['the end of a conference', { ConferenceSid: 'CF1', CallSidEndingConference: 'CA1' }],
    ['a message about a CallSid', { MessageSid: 'SM1', SmsStatus: 'received', Body: 'which CallSid was it?' }],
  ])('accepts the callback for %s, in which one parameter contains the name of another', (_what, fields) => {
    const headers = { 'x-twilio-signature': signTwilio(TWILIO_URL, secret, fields) };

    expect(verdict(TWILIO_URL, new URLSearchParams(fields).toString(), headers).kind).toBe('verified');
  });

  it('verifies the same signed text if characters are moved between adjacent parameter names and values', () => {
    const url = `${TWILIO_URL}?a=1`;
    const headers = { 'x-twilio-signature': signTwilio(url, secret, { Body: 'x', MessageSid: 'SM1' }) };

    for (const [query, form] of [
      ['a=1', 'Body=x&MessageSid=SM1'],
      ['a=1', 'Body=xMessageSidSM1'],
      ['a=1', 'Bo=dyx&MessageSid=SM1&MessageSid=SM1'],
      ['a=1Bodyx', 'MessageSid=SM1'],
    ]) {
      expect(verdict(`${TWILIO_URL}?${query}`, String(form), headers)).toEqual(verified(`${url}BodyxMessageSidSM1`));
    }
    expect(verdict(url, '{"a":"&Body=x&MessageSid=SM1', headers)).toEqual(rejected('unreadable_body'));
  });

  it('rejects a delivery whose query was reordered or removed', () => {
    const headers = { 'x-twilio-signature': signTwilio(`${TWILIO_URL}?a=1&b=2`, secret, { A: '1' }) };

    expect(verdict(`${TWILIO_URL}?a=1&b=2`, 'A=1', headers).kind).toBe('verified');
    expect(verdict(`${TWILIO_URL}?b=2&a=1`, 'A=1', headers)).toEqual(rejected('signature_mismatch'));
    expect(verdict(TWILIO_URL, 'A=1', headers)).toEqual(rejected('signature_mismatch'));
  });

  it('accepts 1,000 parameters and rejects 1,001', () => {
    const fields = (count: number) => Object.fromEntries(Array.from({ length: count }, (_, n) => [`p${n}`, 'v']));
    const of = (count: number) =>
      verdict(TWILIO_URL, new URLSearchParams(fields(count)).toString(), {
        'x-twilio-signature': signTwilio(TWILIO_URL, secret, fields(count)),
      });

    expect(of(1000).kind).toBe('verified');
    expect(of(1001)).toEqual(rejected('unreadable_body'));
  });

  it('counts parameters by their separators, before parsing them', () => {
    const headers = { 'x-twilio-signature': signTwilio(TWILIO_URL, secret, { A: '1' }) };

    expect(verdict(TWILIO_URL, `A=1${'&'.repeat(999)}`, headers).kind).toBe('verified');
    expect(verdict(TWILIO_URL, `A=1${'&'.repeat(1000)}`, headers)).toEqual(rejected('unreadable_body'));
  });

  it('accepts a SHA-256 signature only if the signature settings header names that algorithm', () => {
    const sha256Signature = createHmac('sha256', secret).update(`${TWILIO_URL}A1`).digest('base64');
    const settings = { 'x-twilio-webhooks-signature-settings': 'key=k, algorithm=HMAC_SHA256' };

    expect(verdict(TWILIO_URL, 'A=1', { 'x-twilio-signature': sha256Signature, ...settings }).kind).toBe('verified');
    expect(verdict(TWILIO_URL, 'A=1', { 'x-twilio-signature': sha256Signature })).toEqual(
      rejected('malformed_signature'),
    );
  });
});
