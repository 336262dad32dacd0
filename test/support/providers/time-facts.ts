/**
 * What each preset assumes about its provider's times, and where that comes from. No fact was checked with a live
 * account. `test/unit/providers/time-facts.test.ts` derives its cases from this table, and
 * `test/unit/docs/providers.test.ts` compares the reference with it.
 */
import { toIso } from '../../../lambda/core/time.ts';
import { T0 } from '../manual-clock.ts';
import type { Unsigned } from './sender-of.ts';

/** A source that supports the fact, or `unknown` if the preset only assumes it. */
type Evidence = 'unknown' | { readonly source: string };

/** How the timestamp in a signature is checked, and which one a retry has. */
type SignedTime = { readonly toleranceSeconds: number } & (
  | { readonly retries: 'unknown' }
  | { readonly retries: 'signed-again'; readonly source: string }
  /** `delayMinutes` are the provider's own figures, because a rounded total can be too short. */
  | { readonly retries: 'keep-first'; readonly delayMinutes: readonly number[]; readonly source: string }
);

/** A type for which `oncehook send` has a sample, or a request. */
export type Sample = string | Unsigned;

export interface TimeFacts {
  readonly options?: object;
  /** Absent if the preset accepts a signature of any age. */
  readonly signedTime?: SignedTime;
  /** Whether the field that the preset reads is the time of the event. Absent if it reads none. */
  readonly eventTime?: Evidence;
  /** The column *ID is signed* of the reference. A dash means that every delivery is a new event. */
  readonly idIsSigned: 'yes' | 'weakly' | 'partly' | 'no' | '–';
  /** An event with a signed ID and a time, if the provider has such events. */
  readonly sample: Sample;
  /** For `partly`, an event whose ID is unsigned. */
  readonly unsignedSample?: Unsigned;
}

const NOW = toIso(T0);
const per = (source: string): Evidence => ({ source });
const signedAgain = (source: string): SignedTime => ({ toleranceSeconds: 300, retries: 'signed-again', source });
const UNKNOWN_RETRIES: SignedTime = { toleranceSeconds: 300, retries: 'unknown' };

const STANDARD_WEBHOOKS = {
  signedTime: signedAgain('the Standard Webhooks specification'),
  eventTime: per('the Standard Webhooks specification'),
  idIsSigned: 'yes',
} as const;

/** The keys are those of `factories`. */
export const TIME_FACTS: Readonly<Record<string, TimeFacts>> = {
  adyen: { eventTime: per('Adyen/adyen-openapi'), idIsSigned: 'yes', sample: 'AUTHORISATION' },
  'aws-sns': { eventTime: per('symfony/symfony#65703'), idIsSigned: 'yes', sample: 'Notification' },
  bitbucket: { idIsSigned: 'no', sample: 'repo:push' },
  discord: {
    eventTime: per('discord/discord-api-docs'),
    idIsSigned: 'yes',
    sample: { body: { type: 1, event: { type: 'ENTITLEMENT_CREATE', timestamp: NOW } } },
  },
  dropbox: { idIsSigned: '–', sample: 'changes' },
  github: { idIsSigned: 'no', sample: 'push' },
  gitlab: { signedTime: UNKNOWN_RETRIES, idIsSigned: 'yes', sample: 'push' },
  gocardless: { eventTime: per('gocardless/gocardless-nodejs'), idIsSigned: 'yes', sample: 'payments.confirmed' },
  hmac: {
    options: {
      header: 'x-signature',
      timestampHeader: 'x-time',
      signed: '{timestamp}.{body}',
      id: '$.id',
      type: '$.type',
      eventTime: { from: '$.at', unit: 's' },
      redelivers: true,
    },
    signedTime: UNKNOWN_RETRIES,
    eventTime: 'unknown',
    idIsSigned: 'yes',
    sample: 'paid',
  },
  hubspot: {
    signedTime: UNKNOWN_RETRIES,
    eventTime: per("a copy of HubSpot's documentation"),
    idIsSigned: 'yes',
    sample: 'contact.creation',
  },
  intercom: { eventTime: 'unknown', idIsSigned: 'yes', sample: 'contact.created' },
  'lemon-squeezy': { eventTime: 'unknown', idIsSigned: 'yes', sample: 'order_created' },
  linear: {
    signedTime: {
      toleranceSeconds: 28_800,
      retries: 'keep-first',
      delayMinutes: [1, 60, 360],
      source: "vercel/eve#1570, which is a user's report",
    },
    eventTime: per('linear/linear'),
    idIsSigned: 'yes',
    sample: 'Issue.update',
  },
  mailgun: {
    signedTime: {
      toleranceSeconds: 32_400,
      retries: 'keep-first',
      delayMinutes: [10, 10, 15, 30, 60, 120, 240],
      source: "Mailgun's help page for the delays, and hookdeck/webhook-skills for the signature",
    },
    eventTime: 'unknown',
    idIsSigned: 'yes',
    sample: 'delivered',
  },
  meta: { eventTime: per("a copy of Meta's documentation"), idIsSigned: 'yes', sample: 'messaging.message' },
  'microsoft-graph': { idIsSigned: 'no', sample: 'updated' },
  mux: {
    signedTime: UNKNOWN_RETRIES,
    eventTime: per('muxinc/mux-node-sdk'),
    idIsSigned: 'yes',
    sample: 'video.asset.ready',
  },
  paddle: {
    signedTime: UNKNOWN_RETRIES,
    eventTime: per('hookdeck/webhook-samples'),
    idIsSigned: 'yes',
    sample: 'transaction.completed',
  },
  paypal: {
    eventTime: per('paypal/paypal-rest-api-specifications'),
    idIsSigned: 'weakly',
    sample: { body: { id: 'WH-1', event_type: 'PAYMENT.CAPTURE.COMPLETED', create_time: NOW } },
  },
  plaid: {
    signedTime: UNKNOWN_RETRIES,
    eventTime: per('plaid/plaid-openapi'),
    idIsSigned: 'yes',
    sample: { body: { webhook_type: 'WALLET', webhook_code: 'WALLET_TRANSACTION_STATUS_UPDATE', timestamp: NOW } },
  },
  polar: {
    signedTime: signedAgain('polarsource/polar'),
    eventTime: per('polarsource/polar'),
    idIsSigned: 'yes',
    sample: 'order.paid',
  },
  postmark: { eventTime: 'unknown', idIsSigned: 'no', sample: 'Delivery' },
  razorpay: {
    eventTime: per('razorpay/markdown-docs, except for refunds'),
    idIsSigned: 'partly',
    sample: 'payment.captured',
    unsignedSample: { headers: { 'x-razorpay-event-id': 'e1' }, body: { event: 'payment_link.expired' } },
  },
  revenuecat: { eventTime: per('RevenueCat/docs'), idIsSigned: 'no', sample: 'RENEWAL' },
  sendgrid: {
    eventTime: 'unknown',
    idIsSigned: 'yes',
    sample: { body: [{ event: 'open', sg_event_id: 'e1', timestamp: T0 / 1000 }] },
  },
  shopify: { eventTime: per("Shopify's changelog of September 2024"), idIsSigned: 'no', sample: 'orders/paid' },
  slack: {
    signedTime: UNKNOWN_RETRIES,
    eventTime: per("a copy of Slack's documentation"),
    idIsSigned: 'yes',
    sample: 'message',
  },
  square: { eventTime: per('square/connect-api-specification'), idIsSigned: 'yes', sample: 'payment.updated' },
  sslcommerz: { idIsSigned: 'yes', sample: 'VALID' },
  'standard-webhooks': { ...STANDARD_WEBHOOKS, sample: 'slip.credited' },
  'standard-webhooks-v1a': { ...STANDARD_WEBHOOKS, sample: { body: { type: 'paid', timestamp: NOW } } },
  stripe: {
    signedTime: signedAgain("a copy of Stripe's documentation"),
    eventTime: per('stripe/stripe-node'),
    idIsSigned: 'yes',
    sample: 'invoice.paid',
  },
  svix: {
    signedTime: signedAgain('svix/svix-docs'),
    eventTime: per('clerk/clerk-docs and resend/resend-openapi, for those two senders'),
    idIsSigned: 'yes',
    sample: 'user.created',
  },
  twilio: {
    eventTime: 'unknown',
    idIsSigned: 'yes',
    sample: { body: [{ id: 'EZ1', type: 'com.twilio.messaging.message.sent', time: NOW }] },
  },
  twitch: {
    signedTime: { toleranceSeconds: 600, retries: 'unknown' },
    eventTime: per("a copy of Twitch's documentation, where it is the time of sending"),
    idIsSigned: 'yes',
    sample: 'channel.follow',
  },
  zendesk: {
    signedTime: UNKNOWN_RETRIES,
    eventTime: per("a copy of Zendesk's documentation, except for triggers"),
    idIsSigned: 'partly',
    sample: 'zen:event-type:ticket.created',
    unsignedSample: { headers: { 'x-zendesk-webhook-invocation-id': 'i1' }, body: { id: 7 } },
  },
  zoom: {
    signedTime: signedAgain("one public receiver's measurement"),
    eventTime: per("Zoom's documentation"),
    idIsSigned: 'yes',
    sample: 'meeting.ended',
  },
};
