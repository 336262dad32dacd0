import { type BuildSample, type ProviderSamples, type SampleEvent, serialOf } from '../engine/sample.ts';

const CURRENCY = 'EUR';
const MONTHLY = { interval: 'month', frequency: 1 };
const TOTALS = { subtotal: '4900', discount: '0', tax: '0', total: '4900' };
const MONTH_MS = 30 * 24 * 3_600_000;

const BUYER = {
  customer_id: 'ctm_sample_lighthouse',
  address_id: 'add_sample_lighthouse',
  business_id: null,
  currency_code: CURRENCY,
  collection_mode: 'automatic',
  billing_details: null,
  custom_data: null,
};

const times = (iso: string) => ({ created_at: iso, updated_at: iso });
const period = ({ iso, now }: SampleEvent) => ({ starts_at: iso, ends_at: new Date(now + MONTH_MS).toISOString() });

const product = (iso: string) => ({
  id: 'pro_sample',
  name: 'Tide table',
  type: 'standard',
  tax_category: 'standard',
  status: 'active',
  ...times(iso),
});

const price = (iso: string) => ({
  id: 'pri_sample',
  product_id: 'pro_sample',
  description: 'Tide table, monthly',
  type: 'standard',
  billing_cycle: MONTHLY,
  tax_mode: 'account_setting',
  unit_price: { amount: TOTALS.total, currency_code: CURRENCY },
  unit_price_overrides: [],
  quantity: { minimum: 1, maximum: 100 },
  status: 'active',
  ...times(iso),
});

const details = (iso: string) => ({
  tax_rates_used: [{ tax_rate: '0', totals: TOTALS }],
  totals: {
    ...TOTALS,
    credit: '0',
    credit_to_balance: '0',
    balance: '0',
    grand_total: TOTALS.total,
    grand_total_tax: '0',
    fee: '295',
    earnings: '4605',
    currency_code: CURRENCY,
  },
  line_items: [
    {
      id: 'txnitm_sample',
      price_id: 'pri_sample',
      quantity: 1,
      tax_rate: '0',
      unit_totals: TOTALS,
      totals: TOTALS,
      product: product(iso),
    },
  ],
});

const transactionId = ({ id }: SampleEvent): string => `txn_sample_${serialOf(id)}`;

function transaction(sample: SampleEvent) {
  const { iso } = sample;
  return {
    id: transactionId(sample),
    status: 'completed',
    ...BUYER,
    origin: 'web',
    subscription_id: 'sub_sample',
    billing_period: period(sample),
    items: [{ price: price(iso), quantity: 1 }],
    details: details(iso),
    payments: [
      {
        payment_attempt_id: '5a3f1c00-0000-4000-8000-000000000001',
        stored_payment_method_id: '5a3f1c00-0000-4000-8000-000000000002',
        payment_method_id: 'paymtd_sample',
        amount: TOTALS.total,
        status: 'captured',
        created_at: iso,
        captured_at: iso,
      },
    ],
    billed_at: iso,
    ...times(iso),
  };
}

function subscription(sample: SampleEvent) {
  const { iso } = sample;
  return {
    id: 'sub_sample',
    status: 'active',
    ...BUYER,
    started_at: iso,
    first_billed_at: iso,
    next_billed_at: period(sample).ends_at,
    current_billing_period: period(sample),
    billing_cycle: MONTHLY,
    scheduled_change: null,
    items: [
      { status: 'active', quantity: 1, recurring: true, price: price(iso), product: product(iso), ...times(iso) },
    ],
    ...times(iso),
  };
}

const event =
  (data: (sample: SampleEvent) => object): BuildSample =>
  (sample) => ({
    event_id: sample.id,
    event_type: sample.type,
    occurred_at: sample.iso,
    notification_id: `ntf_${sample.id}`,
    data: data(sample),
  });

export const samples: ProviderSamples = {
  types: {
    'transaction.completed': event(transaction),
    'subscription.created': event((sample) => ({ ...subscription(sample), transaction_id: transactionId(sample) })),
    'subscription.activated': event(subscription),
    'subscription.updated': event(subscription),
    'subscription.canceled': event((sample) => ({
      ...subscription(sample),
      status: 'canceled',
      canceled_at: sample.iso,
      next_billed_at: null,
      current_billing_period: null,
    })),
  },
  generic: event(() => ({})),
  newId: (uuid) => `evt_${uuid.replaceAll('-', '').slice(0, 24)}`,
};
