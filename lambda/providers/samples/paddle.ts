import type { BuildSample, ProviderSamples } from '../engine/sample.ts';

const event = (id: string, type: string, iso: string) => ({
  event_id: id,
  event_type: type,
  occurred_at: iso,
  notification_id: `ntf_${id}`,
});

const transaction: BuildSample = ({ id, type, iso }) => ({
  ...event(id, type, iso),
  data: {
    id: 'txn_sample',
    status: 'completed',
    customer_id: 'ctm_sample_lighthouse',
    currency_code: 'EUR',
    details: { totals: { grand_total: '4900', currency_code: 'EUR' } },
    updated_at: iso,
  },
});

export const samples: ProviderSamples = {
  types: { 'transaction.completed': transaction },
  generic: ({ id, type, iso }) => ({ ...event(id, type, iso), data: {} }),
  newId: (uuid) => `evt_${uuid.replaceAll('-', '').slice(0, 24)}`,
};
