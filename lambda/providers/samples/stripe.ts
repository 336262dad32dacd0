import type Stripe from 'stripe';
import { type BuildSample, type ProviderSamples, serialOf, toSeconds } from '../engine/sample.ts';
import { invoice, invoicePayment, subscription } from './stripe/billing.ts';
import { AMOUNT, DAY_SECONDS, type Origin } from './stripe/fields.ts';
import { charge, checkoutSession, creditPack, customer, paymentIntent } from './stripe/payments.ts';
import { dispute, refund } from './stripe/reversals.ts';

/** The version of the SDK whose types the samples satisfy. */
const API_VERSION: Stripe.LatestApiVersion = '2026-12-16.endive';

/** The first version of each earlier release. @see https://docs.stripe.com/changelog */
const EARLIER_VERSIONS = ['2024-09-30.acacia', '2025-03-31.basil', '2025-09-30.clover', '2026-03-25.dahlia'];

/** Adds a date to a release's name, as in real events. A release that is newer than the SDK gets the SDK's date. */
const dated = (version: string): string =>
  /^\d/.test(version)
    ? version
    : (EARLIER_VERSIONS.find((each) => each.endsWith(`.${version}`)) ?? API_VERSION.replace(/[a-z]+$/, version));

/** The `data` of each snapshot event. */
const DATA: { readonly [Event in Stripe.Event as Event['type']]?: (origin: Origin) => Event['data'] } = {
  'charge.dispute.closed': (origin) => ({ object: dispute(origin, 'won') }),
  'charge.dispute.created': (origin) => ({ object: dispute(origin, 'needs_response') }),
  'charge.dispute.funds_reinstated': (origin) => ({ object: dispute(origin, 'won') }),
  'charge.dispute.funds_withdrawn': (origin) => ({ object: dispute(origin, 'needs_response') }),
  'charge.dispute.updated': (origin) => ({
    object: dispute(origin, 'under_review'),
    previous_attributes: { status: 'needs_response' },
  }),
  'charge.refunded': (origin) => ({
    object: { ...charge(origin), amount_refunded: AMOUNT, refunded: true },
    previous_attributes: { amount_refunded: 0, refunded: false },
  }),
  'charge.succeeded': (origin) => ({ object: charge(origin) }),
  'checkout.session.async_payment_failed': (origin) => ({
    object: { ...creditPack(origin), payment_status: 'unpaid' },
  }),
  'checkout.session.async_payment_succeeded': (origin) => ({ object: creditPack(origin) }),
  'checkout.session.completed': (origin) => ({ object: checkoutSession(origin) }),
  'customer.created': (origin) => ({ object: customer(origin) }),
  'customer.deleted': (origin) => ({ object: customer(origin) }),
  'customer.updated': (origin) => ({ object: customer(origin), previous_attributes: { name: 'Lighthouse' } }),
  'customer.subscription.created': (origin) => ({ object: subscription(origin) }),
  'customer.subscription.deleted': (origin) => ({
    object: { ...subscription(origin), status: 'canceled', canceled_at: origin.created, ended_at: origin.created },
  }),
  'customer.subscription.paused': (origin) => ({ object: { ...subscription(origin), status: 'paused' } }),
  'customer.subscription.pending_update_applied': (origin) => ({ object: subscription(origin) }),
  'customer.subscription.pending_update_expired': (origin) => ({ object: subscription(origin) }),
  'customer.subscription.resumed': (origin) => ({ object: subscription(origin) }),
  'customer.subscription.trial_will_end': (origin) => ({
    object: {
      ...subscription(origin),
      status: 'trialing',
      trial_start: origin.created,
      trial_end: origin.created + 3 * DAY_SECONDS,
    },
  }),
  'customer.subscription.updated': (origin) => ({
    object: subscription(origin),
    previous_attributes: { status: 'incomplete' },
  }),
  'invoice.marked_uncollectible': (origin) => ({ object: invoice(origin, 'uncollectible') }),
  'invoice.paid': (origin) => ({ object: invoice(origin, 'paid') }),
  'invoice.payment_failed': (origin) => ({ object: invoice(origin, 'open') }),
  'invoice.payment_succeeded': (origin) => ({ object: invoice(origin, 'paid') }),
  'invoice.voided': (origin) => ({ object: invoice(origin, 'void') }),
  'invoice_payment.paid': (origin) => ({ object: invoicePayment(origin) }),
  'payment_intent.payment_failed': (origin) => ({
    object: {
      ...paymentIntent(origin),
      status: 'requires_payment_method',
      amount_received: 0,
      last_payment_error: { type: 'card_error', code: 'card_declined', decline_code: 'insufficient_funds' },
    },
  }),
  'payment_intent.succeeded': (origin) => ({ object: paymentIntent(origin) }),
  'refund.created': (origin) => ({ object: refund(origin) }),
  'refund.failed': (origin) => ({ object: { ...refund(origin), status: 'failed', failure_reason: 'declined' } }),
  'refund.updated': (origin) => ({ object: refund(origin), previous_attributes: { status: 'pending' } }),
};

const snapshot =
  (data: (origin: Origin) => unknown): BuildSample =>
  ({ id, type, now }, { version }) => ({
    id,
    object: 'event',
    api_version: dated(version?.is ?? API_VERSION),
    created: toSeconds(now),
    data: data({ created: toSeconds(now), serial: serialOf(id) }),
    livemode: false,
    pending_webhooks: 1,
    request: { id: null, idempotency_key: null },
    type,
  });

/** A thin event only names the invoice. */
const thinInvoicePaid: BuildSample = ({ id, type, iso }) => {
  const invoiceId = `in_sample_${serialOf(id)}`;
  return {
    id,
    object: 'v2.core.event',
    context: null,
    created: iso,
    livemode: false,
    reason: null,
    related_object: { id: invoiceId, type: 'invoice', url: `/v1/invoices/${invoiceId}` },
    type,
  };
};

export const samples: ProviderSamples = {
  types: {
    ...Object.fromEntries(Object.entries(DATA).map(([type, data]) => [type, snapshot(data)])),
    'v1.invoice.paid': thinInvoicePaid,
  },
  newId: (uuid) => `evt_${uuid.replaceAll('-', '').slice(0, 24)}`,
};
