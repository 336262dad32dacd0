import { describe, expect, it } from 'vitest';
import { type EpochMs, plus } from '../../../lambda/core/time.ts';
import { awsSns } from '../../../lambda/oncehook.ts';
import {
  CERTIFICATE_VALID,
  CODE_SENDERS,
  SNS_CERTIFICATE,
  snsMessage,
  snsMessageId,
  TOPIC,
} from '../../support/code-senders.ts';
import { T0 } from '../../support/manual-clock.ts';
import { rejected, VERIFIED, type VerdictCase, verdictOf } from '../../support/verdict.ts';
import { byField } from './contract/event-ids.ts';
import { testPreset } from './contract/preset.ts';

testPreset(awsSns, CODE_SENDERS['aws-sns'], byField('MessageId', { Type: 'Notification' }));

describe('aws-sns', () => {
  const { preset, publish } = CODE_SENDERS['aws-sns'];
  const of = (body: string, more: Partial<VerdictCase> = {}) =>
    verdictOf(preset.scheme, { body, secrets: [TOPIC], publish, ...more });

  it('rejects a topic that is not configured, without fetching a certificate', () => {
    const others = snsMessage({ TopicArn: TOPIC.replace('123456789012', '999999999999') });

    expect(of(others)).toEqual({ verdict: rejected('unexpected_topic'), asked: [] });
  });

  it.each([
    'https://sns.us-east-1.amazonaws.com/SimpleNotificationService-1.pem',
    'https://sns.eu-central-1.amazonaws.com.evil.example/SimpleNotificationService-1.pem',
    'https://sns.eu-central-1.amazonaws.com.cn/SimpleNotificationService-1.pem',
    'https://evil.example/sns.eu-central-1.amazonaws.com/SimpleNotificationService-1.pem',
    'https://bucket.s3.eu-central-1.amazonaws.com/SimpleNotificationService-1.pem',
    'http://sns.eu-central-1.amazonaws.com/SimpleNotificationService-1.pem',
    'https://sns.eu-central-1.amazonaws.com:8443/SimpleNotificationService-1.pem',
    'https://sns.eu-central-1.amazonaws.com/elsewhere.pem',
    'https://sns.eu-central-1.amazonaws.com/?Action=Publish',
    `https://sns.eu-central-1.amazonaws.com/SimpleNotificationService-${'1'.repeat(65)}.pem`,
    '',
    7,
  ])('does not fetch a certificate from %s', (SigningCertURL) => {
    expect(of(snsMessage({}, { SigningCertURL }))).toEqual({ verdict: rejected('cert_url_not_allowed'), asked: [] });
  });

  it("fetches the certificate of a topic in China from that region's host", () => {
    const topic = 'arn:aws-cn:sns:cn-north-1:123456789012:tides';
    const url = 'https://sns.cn-north-1.amazonaws.com.cn/SimpleNotificationService-1.pem';

    const { asked } = of(snsMessage({ TopicArn: topic }, { SigningCertURL: url }), { secrets: [topic] });

    expect(asked).toEqual([{ url, hosts: ['sns.cn-north-1.amazonaws.com.cn'], name: url }]);
  });

  it.each(['1', '2'])('accepts signature version %s', (SignatureVersion) => {
    expect(of(snsMessage({}, { SignatureVersion })).verdict).toEqual(VERIFIED);
  });

  it.each(['0', '3', '', 2, undefined])('rejects signature version %j', (SignatureVersion) => {
    const message = JSON.stringify({ ...JSON.parse(snsMessage()), SignatureVersion });

    expect(of(message)).toEqual({ verdict: rejected('bad_algorithm'), asked: [] });
  });

  it('rejects a line break in any signed field but Message, because it could forge another field', () => {
    const genuine = snsMessage({ Subject: 'Tide' });
    const id = snsMessageId('1');
    // Merging Subject into MessageId produces the same signed text as the genuine message.
    const { Subject: _left, ...others } = JSON.parse(genuine);
    const merged = JSON.stringify({ ...others, MessageId: `${id}\nSubject\nTide` });

    expect(of(genuine).verdict).toEqual(VERIFIED);
    expect(of(merged)).toEqual({ verdict: rejected('ambiguous_field'), asked: [] });
    expect(of(snsMessage({ Message: 'two\nlines' })).verdict).toEqual(VERIFIED);
    for (const name of ['Subject', 'Timestamp', 'TopicArn', 'MessageId']) {
      expect(of(snsMessage({ [name]: 'a\nb' })).verdict).toEqual(rejected('ambiguous_field'));
      expect(of(snsMessage({ [name]: 'a\r' })).verdict).toEqual(rejected('ambiguous_field'));
    }
    const confirmation = { Type: 'SubscriptionConfirmation', SubscribeURL: 'https://example/', Token: 't' };
    expect(of(snsMessage(confirmation)).verdict).toEqual(VERIFIED);
    for (const name of ['SubscribeURL', 'Token']) {
      expect(of(snsMessage({ ...confirmation, [name]: 'a\nb' })).verdict).toEqual(rejected('ambiguous_field'));
    }
  });

  it.each(['', 'message-1', `${snsMessageId('1')}0`, ` ${snsMessageId('1')}`, snsMessageId('1').replaceAll('-', '')])(
    'rejects the message ID %j, which is not a UUID',
    (MessageId) => {
      expect(of(snsMessage({ MessageId }))).toEqual({ verdict: rejected('bad_id'), asked: [] });
    },
  );

  it('rejects a subject that was changed or added after signing', () => {
    expect(of(snsMessage({ Subject: 'Tide' })).verdict).toEqual(VERIFIED);
    expect(of(snsMessage({ Subject: 'Tide' }, { Subject: 'Ebb' })).verdict).toEqual(rejected('signature_mismatch'));
    expect(of(snsMessage({}, { Subject: 'Tide' })).verdict).toEqual(rejected('signature_mismatch'));
  });

  it.each(['Message', 'MessageId', 'Timestamp', 'Type'])('rejects a message without %s', (name) => {
    const { [name]: _left, ...others } = JSON.parse(snsMessage());

    expect(of(JSON.stringify(others))).toEqual({ verdict: rejected('uncovered_field'), asked: [] });
  });

  it('rejects an unknown type, and a confirmation without a token', () => {
    expect(of(snsMessage({ Type: 'Other' })).verdict).toEqual(rejected('uncovered_field'));
    expect(of(snsMessage({ Type: 'SubscriptionConfirmation' })).verdict).toEqual(rejected('uncovered_field'));
  });

  it('treats a secret that is not an ARN as unusable', () => {
    const notAnArn = 'a text of more than thirty characters';

    expect(of(snsMessage({ TopicArn: notAnArn }), { secrets: [notAnArn] }).verdict).toEqual(
      rejected('no_usable_secret'),
    );
  });

  it('checks the timestamp only if the source sets a tolerance', () => {
    expect(of(snsMessage(), { at: plus(T0, 30 * 86_400_000) }).verdict).toEqual(VERIFIED);
    expect(of(snsMessage(), { at: plus(T0, 300_000), toleranceSeconds: 300 }).verdict).toEqual(VERIFIED);
    expect(of(snsMessage(), { at: plus(T0, 300_001), toleranceSeconds: 300 }).verdict).toEqual(
      rejected('timestamp_too_old'),
    );
    expect(of(snsMessage({ Timestamp: 'never' }), { toleranceSeconds: 300 }).verdict).toEqual(
      rejected('timestamp_too_old'),
    );
  });

  it("fetches only the certificate at the message's SigningCertURL", () => {
    expect(of(snsMessage()).asked.map(({ url }) => url)).toEqual([SNS_CERTIFICATE]);
  });

  it('accepts a certificate only within its validity period', () => {
    const at = (time: EpochMs) => of(snsMessage(), { at: time }).verdict;
    const { from, to } = CERTIFICATE_VALID;

    expect([at(from), at(to)]).toEqual([VERIFIED, VERIFIED]);
    expect([at(plus(from, -1000)), at(plus(to, 1000))]).toEqual([rejected('key_not_found'), rejected('key_not_found')]);
  });
});
