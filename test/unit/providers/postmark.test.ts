import { describe, expect, it } from 'vitest';
import { postmark } from '../../../lambda/oncehook.ts';
import { CODE_SENDERS } from '../../support/code-senders.ts';
import type { Delivery } from '../../support/providers/delivery.ts';
import { rejected, VERIFIED, verdictOf } from '../../support/verdict.ts';
import { testPreset } from './contract/preset.ts';

const click = (link: string): Delivery => ({
  body: {
    RecordType: 'Click',
    MessageID: 'm-1',
    Recipient: 'a@example.com',
    ReceivedAt: '2026-12-01T08:00:00Z',
    OriginalLink: link,
  },
});

testPreset(postmark, CODE_SENDERS.postmark, {
  first: click('https://example.com/1'),
  eventId: 'Click|m-1|9306fdda6e30cf1e4d8033a52625af08',
  duplicates: { 'without changes': click('https://example.com/1') },
  others: { 'on another link in the same second': click('https://example.com/2') },
});

describe('postmark', () => {
  const { preset, secret } = CODE_SENDERS.postmark;
  const of = (authorization: string) =>
    verdictOf(preset.scheme, { body: '{}', headers: { authorization }, secrets: [secret] }).verdict;
  const encoded = Buffer.from(secret).toString('base64');

  it('accepts only Basic authentication, with a case-insensitive scheme name', () => {
    expect(of(`basic ${encoded}`)).toEqual(VERIFIED);
    expect(of(`Bearer ${encoded}`)).toEqual(rejected('malformed_signature'));
    expect(of(encoded)).toEqual(rejected('malformed_signature'));
    expect(of('Basic')).toEqual(rejected('malformed_signature'));
    expect(of(`Basic ${secret}`)).toEqual(rejected('malformed_signature'));
  });
});
