/** Sends deliveries to the receive function, and evaluates the synthesized alarms on the metrics in its log. */
import { describe, expect, it } from 'vitest';
import { createSchemeSigner } from '../../cli/send/signer.ts';
import { createTelemetry } from '../../lambda/adapters/telemetry/telemetry.ts';
import { DOCTOR_HEADER } from '../../lambda/contract.ts';
import { plus, seconds, toEpochSeconds } from '../../lambda/core/time.ts';
import {
  adyen,
  defineSources,
  type Handler,
  hmac,
  postmark,
  slack,
  sslcommerz,
  stripe,
} from '../../lambda/oncehook.ts';
import { firesAt, resolvedAlarms } from '../support/alarm-over-time.ts';
import { adyenItem, CODE_SENDERS, sslcommerzForm } from '../support/code-senders.ts';
import { SHOP } from '../support/flows/a-receiver.ts';
import { aCustomPreset } from '../support/providers/a-custom-preset.ts';
import { createReceiver, type Receiver } from '../support/receiver.ts';
import { valuesIn } from '../support/shown-metrics.ts';
import { aStack } from '../support/stack/a-stack.ts';
import { collectWrittenLines } from '../support/written-lines.ts';

const on = { paid: async () => {} };
const SECRET = 'whsec_0123456789abcdef';
const shops = { provider: hmac(SHOP), findTenant: (id: string) => ({ id, secrets: SECRET }), on };
const own = aCustomPreset({
  scheme: {
    kind: 'code',
    requires: [],
    secret: { encoding: 'utf8', minKeyBytes: 16 },
    verify: () => ({ kind: 'rejected', reason: 'timestamp_too_old' }),
  },
});
const sources = defineSources({
  stripe: { provider: stripe(), on },
  slack: { provider: slack(), on },
  postmark: { provider: postmark(), on },
  adyen: { provider: adyen(), on },
  sslcommerz: { provider: sslcommerz(), on },
  shops,
  accounts: { ...shops, provider: stripe() },
  own: { provider: own, on },
});
const ADYEN = CODE_SENDERS.adyen;
const SECRETS = {
  stripe: [SECRET],
  slack: [SECRET],
  postmark: [SECRET],
  own: [SECRET],
  adyen: [ADYEN.secret],
  sslcommerz: [SECRET],
};
const stripeEvent = (livemode: boolean) => ({ body: JSON.stringify({ id: 'evt_1', type: 'paid', livemode }) });
const LIVE = stripeEvent(true);

/** Sends a Stripe event whose signed timestamp is `offsetSeconds` from now. */
const signedAt =
  (offsetSeconds: number, source = 'stripe', secret = SECRET) =>
  (to: Receiver) => {
    const timestamp = toEpochSeconds(plus(to.clock.now(), seconds(offsetSeconds)));
    const body = Buffer.from(stripeEvent(false).body);
    return to.send(source, createSchemeSigner(stripe().scheme).sign(secret, { id: 'evt_1', timestamp, body }));
  };

const ambiguousItem = (secret: string) => (to: Receiver) =>
  to.send('adyen', { body: JSON.stringify({ notificationItems: [adyenItem(secret, { pspReference: 'a:b' })] }) });
const ambiguousForm = (secret: string) => (to: Receiver) =>
  to.send('sslcommerz', { body: sslcommerzForm({ tran_id: 'MQ==', status: 'VALID' }, secret) });

describe('the SignedButRejected alarm', () => {
  const built = aStack();
  const written = collectWrittenLines();

  async function resultOf(send: (receiver: Receiver) => Promise<{ readonly statusCode: number }>) {
    const telemetry = createTelemetry(`Oncehook/${built.stack.stackName}`);
    const { statusCode } = await send(await createReceiver(sources, SECRETS, undefined, undefined, { telemetry }));
    const lines = written.map((line) => JSON.parse(line));
    const alarm = resolvedAlarms(built).get('SignedButRejected') ?? expect.fail('there is no alarm');
    return { statusCode, fires: firesAt(alarm, (metric) => valuesIn(lines, metric), Date.now()) };
  }

  it.each<[string, number, Parameters<typeof resultOf>[0]]>([
    ['a live event at a test source', 400, (to) => to.sendSigned('stripe', LIVE)],
    ['an event whose timestamp is too old', 401, signedAt(-301)],
    ['an event whose timestamp is too new', 401, signedAt(301)],
    ['an ambiguous Adyen item', 401, ambiguousItem(ADYEN.secret)],
    ['an ambiguous SSLCommerz form', 401, ambiguousForm(SECRET)],
    ['a body that is not JSON', 400, (to) => to.sendSigned('stripe', { body: '<event/>' })],
    [
      'a body that cannot be decompressed',
      400,
      (to) => to.sendSigned('stripe', { ...stripeEvent(false), headers: { 'content-encoding': 'gzip' } }),
    ],
    ['a URL check without a challenge', 400, (to) => to.sendSigned('slack', { body: '{"type":"url_verification"}' })],
  ])('fires at the first correctly signed delivery of %s', async (_what, statusCode, send) => {
    expect(await resultOf(send)).toEqual({ statusCode, fires: true });
  });

  it.each<[string, number, Parameters<typeof resultOf>[0]]>([
    ['an accepted event', 200, (to) => to.sendSigned('stripe', stripeEvent(false))],
    ["doctor's probe", 400, (to) => to.sendSigned('stripe', { ...LIVE, headers: { [DOCTOR_HEADER]: '1' } })],
    ['what a tenant signed', 400, (to) => to.sendSigned('shops/acme', { body: '<event/>', secret: SECRET })],
    ["a tenant's old timestamp", 401, signedAt(-301, 'accounts/acme')],
    ['an old timestamp with a wrong signature', 401, signedAt(-301, 'stripe', 'whsec_fedcba9876543210')],
    ["a timestamp that a user's verifier rejects", 401, (to) => to.send('own', LIVE)],
    ['an ambiguous Adyen item with a wrong signature', 401, ambiguousItem(ADYEN.otherSecret)],
    ['an ambiguous SSLCommerz form with a wrong signature', 401, ambiguousForm('another-password')],
    ['no signature', 401, (to) => to.send('stripe', LIVE)],
    ['a wrong signature', 401, (to) => to.sendSigned('stripe', { ...LIVE, secret: 'whsec_fedcba9876543210' })],
    ['a wrong token', 401, (to) => to.sendSigned('postmark', { body: '<event/>', secret: 'user:another' })],
    ['an unsigned URL check', 401, (to) => to.send('slack', { body: '{"type":"url_verification"}' })],
    ['an unsigned body that is too large', 413, (to) => to.send('stripe', { body: 'x'.repeat(1001) })],
    ['an unknown encoding', 415, (to) => to.send('stripe', { ...LIVE, headers: { 'content-encoding': 'br' } })],
    ['an unknown source', 404, (to) => to.send('nobody', LIVE)],
  ])('stays quiet for %s', async (_what, statusCode, send) => {
    expect(await resultOf(send)).toEqual({ statusCode, fires: false });
  });

  it('is omitted if every source has tenants, because it could never fire', () => {
    expect([...resolvedAlarms(aStack({ sources: defineSources({ shops }) })).keys()]).not.toContain(
      'SignedButRejected',
    );
  });
});

describe('the EventWarnings alarm', () => {
  const written = collectWrittenLines();

  it('is omitted with alarmOnWarnings: false', () => {
    expect(resolvedAlarms(aStack({ context: { alarmOnWarnings: false } })).has('EventWarnings')).toBe(false);
  });

  it.each([
    ['fires for an event with a warning', 'paid', true],
    ['stays quiet for an event without one', undefined, false],
  ])('%s', async (_what, unusedName, fires) => {
    const built = aStack();
    const telemetry = createTelemetry(`Oncehook/${built.stack.stackName}`);
    const paid: Handler = async (_event, work) => void (unusedName && work.alsoOnce(unusedName));
    const warning = defineSources({ stripe: { provider: stripe(), on: { paid } } });
    const receiver = await createReceiver(warning, SECRETS, undefined, undefined, { telemetry });

    await receiver.sendSigned('stripe', stripeEvent(false));

    const lines = written.map((line) => JSON.parse(line));
    const alarm = resolvedAlarms(built).get('EventWarnings') ?? expect.fail('there is no alarm');
    expect(firesAt(alarm, (metric) => valuesIn(lines, metric), Date.now())).toBe(fires);
  });
});
