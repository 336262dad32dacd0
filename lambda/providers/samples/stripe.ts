import type { BuildSample, ProviderSamples } from '../engine/sample.ts';

/** Minor units: 49.00. */
const AMOUNT = 4900;

const invoicePaid: BuildSample = ({ id, type, now }, { version }) => {
  const created = Math.floor(now / 1000);
  return {
    id,
    object: 'event',
    api_version: version?.is ?? '2025-09-30.clover',
    created,
    data: {
      object: {
        id: `in_sample_${created}`,
        object: 'invoice',
        amount_due: AMOUNT,
        amount_paid: AMOUNT,
        amount_remaining: 0,
        attempt_count: 1,
        billing_reason: 'subscription_cycle',
        created,
        currency: 'eur',
        customer: 'cus_sample_lighthouse',
        customer_name: 'Lighthouse Bakery',
        number: 'LHB-0042',
        status: 'paid',
        total: AMOUNT,
      },
    },
    livemode: false,
    pending_webhooks: 1,
    request: { id: null, idempotency_key: null },
    type,
  };
};

/** Thin: it names the invoice, and whoever wants it asks the API for it. */
const thinInvoicePaid: BuildSample = ({ id, type, now, iso }) => {
  const invoice = `in_sample_${Math.floor(now / 1000)}`;
  return {
    id,
    object: 'v2.core.event',
    context: null,
    created: iso,
    livemode: false,
    reason: null,
    related_object: { id: invoice, type: 'invoice', url: `/v1/invoices/${invoice}` },
    type,
  };
};

export const samples: ProviderSamples = {
  types: { 'invoice.paid': invoicePaid, 'v1.invoice.paid': thinInvoicePaid },
  newId: (uuid) => `evt_${uuid.replaceAll('-', '').slice(0, 24)}`,
};
