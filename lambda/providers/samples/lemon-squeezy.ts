import type { BuildSample, ProviderSamples } from '../engine/sample.ts';

const order: BuildSample = ({ id, type, iso }) => ({
  meta: { test_mode: true, event_name: type, webhook_id: '00000000-0000-4000-8000-000000000001' },
  data: {
    type: 'orders',
    id,
    attributes: {
      store_id: 7001,
      order_number: 61,
      status: 'paid',
      total: 4900,
      currency: 'EUR',
      user_email: 'lighthouse@harbour-tools.example',
      created_at: iso,
      updated_at: iso,
    },
  },
});

export const samples: ProviderSamples = {
  isPartial: true,
  types: { order_created: order },
  generic: order,
};
