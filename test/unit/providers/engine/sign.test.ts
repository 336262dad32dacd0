import { sign as signAsGithub } from '@octokit/webhooks-methods';
import { Webhook } from 'standardwebhooks';
import Stripe from 'stripe';
import { describe, expect, it } from 'vitest';
import { epochMs, toEpochSeconds } from '../../../../lambda/core/time.ts';
import { signDelivery } from '../../../../lambda/providers/engine/sign.ts';
import { github } from '../../../../lambda/providers/github.ts';
import { hmac } from '../../../../lambda/providers/hmac.ts';
import { standardWebhooks } from '../../../../lambda/providers/standard-webhooks.ts';
import { stripe } from '../../../../lambda/providers/stripe.ts';

const timestamp = toEpochSeconds(epochMs(1_760_000_000_000));
const text = '{"type":"thing.happened","who":"Zoë ☕"}';
const delivery = { id: 'msg_1', timestamp, body: Buffer.from(text) };

describe('signDelivery', () => {
  it("produces the same header as Stripe's SDK", () => {
    const secret = 'whsec_sign';
    const header = new Stripe('sk_test_never_used').webhooks.generateTestHeaderString({
      payload: text,
      secret,
      timestamp,
    });

    expect(signDelivery(stripe().scheme, secret, delivery)).toEqual({ 'stripe-signature': header });
  });

  it("produces the same header as GitHub's SDK", async () => {
    const secret = 'a secret of github';

    expect(signDelivery(github().scheme, secret, delivery)).toEqual({
      'x-hub-signature-256': await signAsGithub(secret, text),
    });
  });

  it('produces the same headers as the Standard Webhooks SDK', () => {
    const secret = `whsec_${Buffer.alloc(24, 9).toString('base64')}`;

    expect(signDelivery(standardWebhooks().scheme, secret, delivery)).toEqual({
      'webhook-id': 'msg_1',
      'webhook-timestamp': '1760000000',
      'webhook-signature': new Webhook(secret).sign('msg_1', new Date(1_760_000_000_000), text),
    });
  });

  it('produces the same signature as the Standard Webhooks SDK for a plain-text secret', () => {
    const { scheme } = standardWebhooks({ secretEncoding: 'utf8' });
    const secret = 'whsec_a text, not base64';

    expect(signDelivery(scheme, secret, delivery)['webhook-signature']).toBe(
      new Webhook(secret, { format: 'raw' }).sign('msg_1', new Date(1_760_000_000_000), text),
    );
  });
});

it.each(['', 'whsec_', 'not base64!'])('signDelivery throws for the unusable secret %j', (secret) => {
  const sign = () => signDelivery(standardWebhooks().scheme, secret, delivery);

  expect(sign).toThrow('the secret is empty or not base64');
});

it('signDelivery returns only the signature header for a scheme without a timestamp or ID', () => {
  const { scheme } = hmac({ header: 'x-sig', id: '$.id', type: '$.type', redelivers: true });

  expect(Object.keys(signDelivery(scheme, 'any secret', delivery))).toEqual(['x-sig']);
});
