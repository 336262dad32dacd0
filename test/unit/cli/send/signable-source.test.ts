import { expect, it } from 'vitest';
import { requireSignable } from '../../../../cli/send/signable-source.ts';
import { defineSources } from '../../../../lambda/authoring/define-sources.ts';
import { awsSns, paypal, plaid, postmark, stripe } from '../../../../lambda/oncehook.ts';

const sources = defineSources({
  bank: { provider: plaid(), on: { 'ITEM.ERROR': async () => undefined } },
  shop: { provider: paypal(), on: { 'PAYMENT.CAPTURE.COMPLETED': async () => undefined } },
  topic: { provider: awsSns(), on: { Notification: async () => undefined } },
  mail: { provider: postmark(), on: { Bounce: async () => undefined } },
  // A custom scheme that has no signer.
  own: { provider: { ...postmark(), name: 'tide-gauge' }, on: { Bounce: async () => undefined } },
  stripe: { provider: stripe(), on: { 'invoice.paid': async () => undefined } },
});
const of = (name: string) => {
  const source = sources.get(name);
  if (source === undefined) throw new Error(`no source ${name}`);
  return requireSignable(source);
};

it.each(['stripe', 'mail'])('send can sign for the source %s with its shared secret', (name) => {
  expect(of(name).signer).toBeDefined();
});

it.each([
  ['bank', 'plaid'],
  ['shop', 'paypal'],
  ['topic', 'aws-sns'],
])('send cannot sign for the source %s, because %s signs with its own private key', (name, provider) => {
  expect(() => of(name)).toThrow(`${provider} signs with its private key`);
});

it('send cannot sign for a custom verifier, and the error names the provider', () => {
  expect(() => of('own')).toThrow(/tide-gauge uses a custom verifier/);
});
