import type { Sample } from './provider-sample.ts';

/** What a project is made from. `factory` is the preset's export, and `send` the command that sends its sample. */
export type ProviderProject = Setup & Readonly<{ factory: string; sample: Sample; send: string | undefined }>;

/** What `init --provider` needs to know about a provider, and cannot learn from its preset. */
export interface Setup {
  /** The options with which the test stage calls the preset, and the code that passes them. */
  readonly options?: { readonly value: object; readonly code: string };
  readonly blank?: Blank;
  /** A usual event type, for a preset without samples. */
  readonly type?: string;
  /** What to enter for `secret set`, if the provider does not call it a signing secret. */
  readonly secret?: string;
  /** What else to do when registering the URL. */
  readonly urlAdvice?: string;
}

/** A file in `provider/lambda/` that only the owner can fill in. Synthesis warns while the code `isUnset` is true. */
export interface Blank {
  readonly file: string;
  /** The exports that the entry module and the CDK app import. */
  readonly imports: { readonly entry: string; readonly app: string };
  readonly isUnset: string;
  readonly warning: string;
}

export const PUBLIC_URLS: Blank = {
  file: 'public-urls.ts',
  imports: { entry: 'publicUrl', app: 'publicUrls' },
  isUnset: "publicUrls[stage] === ''",
  warning: 'Set the URL of this stage in lambda/public-urls.ts, or every delivery gets 401.',
};

/** Keyed by the preset's export. A preset needs a row only if it has a required option or a test mode. */
export const SETUPS: Readonly<Record<string, Setup>> = {
  adyen: { secret: "the webhook's HMAC key" },
  awsSns: { type: 'Notification' },
  discord: { type: 'APPLICATION_AUTHORIZED' },
  github: { secret: 'a long random value', urlAdvice: "Enter the same value as the webhook's secret." },
  hmac: {
    options: { value: { header: 'x-signature', id: '$.id', type: '$.type', redelivers: false }, code: 'hmacOptions' },
    blank: {
      file: 'hmac-options.ts',
      imports: { entry: 'hmacOptions', app: 'hmacOptions' },
      isUnset: "hmacOptions.header === 'x-example-signature'",
      warning: 'Describe your provider in lambda/hmac-options.ts, or every delivery gets 401.',
    },
  },
  hubspot: { secret: "your app's client secret" },
  intercom: { secret: "your app's client secret" },
  meta: {
    options: { value: {}, code: "verifyTokenSha256 === '' ? {} : { verifyTokenSha256 }" },
    blank: {
      file: 'verify-token.ts',
      imports: { entry: 'verifyTokenSha256', app: 'verifyTokenSha256' },
      isUnset: "verifyTokenSha256 === ''",
      warning: 'Set the hash in lambda/verify-token.ts, or Meta cannot verify the URL.',
    },
    secret: 'the app secret, not the verify token',
  },
  microsoftGraph: { secret: 'a long random value', urlAdvice: "Pass the secret as the subscription's `clientState`." },
  paypal: {
    options: { value: { mode: 'sandbox' }, code: "{ mode: process.env['STAGE'] === 'live' ? 'live' : 'sandbox' }" },
    type: 'PAYMENT.CAPTURE.COMPLETED',
    urlAdvice: "Events from PayPal's simulator cannot be verified, so use a sandbox payment.",
  },
  postmark: { urlAdvice: '**Insert your `USER:PASSWORD@` after `https://`,** or events are lost.' },
  revenueCat: { secret: 'a long random value', urlAdvice: 'Enter the same value as the `Authorization` header.' },
  sendgrid: { type: 'delivered' },
  shopify: { secret: "your app's client secret, or the store's signing secret if you add the webhook in its settings" },
  sslcommerz: { secret: 'the store password' },
};

/** Providers that people look for under their own names, by the preset that receives them. */
export const BRANDS: Readonly<Record<string, readonly string[]>> = {
  meta: ['facebook', 'instagram', 'messenger', 'whatsapp'],
  standardWebhooks: ['openai'],
  svix: ['brex', 'clerk', 'resend'],
};
