import { describe, expect, it } from 'vitest';
import { plus } from '../../../lambda/core/time.ts';
import { paypal } from '../../../lambda/oncehook.ts';
import { CODE_SENDERS, PAYPAL_CERTIFICATE, signPaypal } from '../../support/code-senders.ts';
import { T0 } from '../../support/manual-clock.ts';
import { rejected, VERIFIED, type VerdictCase, verdictOf } from '../../support/verdict.ts';
import { byField } from './contract/event-ids.ts';
import { testPreset } from './contract/preset.ts';

testPreset(paypal, CODE_SENDERS.paypal, byField('id', { event_type: 'PAYMENT.CAPTURE.COMPLETED' }));

describe('paypal', () => {
  const { preset, secret, publish } = CODE_SENDERS.paypal;
  const body = '{"id":"WH-1","event_type":"X"}';
  const of = (changes: Readonly<Record<string, string>>, more: Partial<VerdictCase> = {}, { scheme } = preset) =>
    verdictOf(scheme, {
      body,
      headers: { ...signPaypal(body, secret, T0), ...changes },
      secrets: [secret],
      publish,
      ...more,
    });

  it.each([
    'https://api.paypal.com.evil.example/v1/notifications/certs/CERT-1',
    'https://api.sandbox.paypal.com/v1/notifications/certs/CERT-1',
    'https://www.paypal.com/v1/notifications/certs/CERT-1',
    'https://evil.example/v1/notifications/certs/CERT-1?api.paypal.com',
    'http://api.paypal.com/v1/notifications/certs/CERT-1',
    'https://api.paypal.com:444/v1/notifications/certs/CERT-1',
    'https://u:p@api.paypal.com/v1/notifications/certs/CERT-1',
    'https://api.paypal.com/v1/notifications/certs/../../x',
    'https://api.paypal.com/v1/notifications/certs/CERT-1/..',
    'https://api.paypal.com/v1/notifications/certs/CERT-1?x=1',
    'https://api.paypal.com/v1/notifications/certs/CERT-1#x',
    'https://api.paypal.com/v1/notifications/certs/',
    `https://api.paypal.com/v1/notifications/certs/${'a'.repeat(129)}`,
    'https://api.paypal.com/elsewhere',
    '/v1/notifications/certs/CERT-1',
  ])('does not fetch a certificate from %s', (url) => {
    expect(of({ 'paypal-cert-url': url })).toEqual({ verdict: rejected('cert_url_not_allowed'), asked: [] });
  });

  it('in sandbox mode fetches certificates only from the sandbox host', () => {
    const url = PAYPAL_CERTIFICATE.replace('api.', 'api.sandbox.');
    const sandbox = paypal({ mode: 'sandbox' });

    expect(of({ 'paypal-cert-url': url }, {}, sandbox).asked.map((document) => document.url)).toEqual([url]);
    expect(of({}, {}, sandbox).verdict).toEqual(rejected('cert_url_not_allowed'));
  });

  it.each([
    ['paypal-auth-algo', 'SHA1withRSA', 'bad_algorithm'],
    ['paypal-auth-algo', 'none', 'bad_algorithm'],
    ['paypal-transmission-id', 'a|b', 'bad_id'],
    ['paypal-transmission-time', 'yesterday', 'bad_timestamp'],
    ['paypal-transmission-time', '2026-12-01|T00:00:00Z', 'bad_timestamp'],
    ['paypal-transmission-sig', '%%%', 'malformed_signature'],
  ])('rejects a delivery without fetching a certificate when %s is %s', (name, value, reason) => {
    expect(of({ [name]: value })).toEqual({ verdict: rejected(reason), asked: [] });
  });

  it('checks the timestamp only if the source sets a tolerance', () => {
    const DAYS = 3 * 86_400_000;

    expect(of({}, { at: plus(T0, DAYS) }).verdict).toEqual(VERIFIED);
    expect(of({}, { at: plus(T0, 300_000), toleranceSeconds: 300 }).verdict).toEqual(VERIFIED);
    expect(of({}, { at: plus(T0, 300_001), toleranceSeconds: 300 }).verdict).toEqual(rejected('timestamp_too_old'));
    expect(of({}, { at: plus(T0, -300_000), toleranceSeconds: 300 }).verdict).toEqual(VERIFIED);
    expect(of({}, { at: plus(T0, -300_001), toleranceSeconds: 300 }).verdict).toEqual(rejected('timestamp_too_new'));
  });

  it('throws for an unknown mode', () => {
    expect(() => Reflect.apply(paypal, undefined, [{ mode: 'test' }])).toThrow(/mode to be 'live' or 'sandbox'/);
  });
});
