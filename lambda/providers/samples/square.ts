import { type BuildSample, type ProviderSamples, serialOf } from '../engine/sample.ts';

const event = (id: string, type: string, iso: string) => ({
  merchant_id: 'SAMPLE0000001',
  type,
  event_id: id,
  created_at: iso,
});

const payment: BuildSample = ({ id, type, now, iso }) => ({
  ...event(id, type, iso),
  data: {
    type: 'payment',
    id: `payment-sample-${serialOf(id)}`,
    object: {
      payment: {
        id: `payment-sample-${serialOf(id)}`,
        status: 'COMPLETED',
        version: Math.floor(now / 1000),
        amount_money: { amount: 850, currency: 'USD' },
        updated_at: iso,
      },
    },
  },
});

export const samples: ProviderSamples = {
  isPartial: true,
  types: { 'payment.created': payment, 'payment.updated': payment },
  generic: ({ id, type, iso }) => ({ ...event(id, type, iso), data: {} }),
};
