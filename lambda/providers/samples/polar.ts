import { type BuildSample, type ProviderSamples, serialOf } from '../engine/sample.ts';

const CUSTOMER = {
  id: '5a3f1c00-0000-4000-8000-000000000001',
  external_id: 'user_sample',
  email: 'billing@lighthouse.example',
};
const SUBSCRIPTION_ID = '5a3f1c00-0000-4000-8000-000000000002';

const event =
  (data: (eventId: string) => object): BuildSample =>
  ({ id, type, iso }) => ({
    type,
    timestamp: iso,
    data: {
      created_at: iso,
      modified_at: iso,
      currency: 'eur',
      customer_id: CUSTOMER.id,
      customer: CUSTOMER,
      metadata: {},
      ...data(id),
    },
  });

const subscription = (status: string): BuildSample => event(() => ({ id: SUBSCRIPTION_ID, status, amount: 4900 }));

export const samples: ProviderSamples = {
  isPartial: true,
  types: {
    'order.paid': event((id) => ({
      id: `5a3f1c00-0000-4000-8000-${serialOf(id).toString(16).padStart(12, '0')}`,
      status: 'paid',
      total_amount: 4900,
      subscription_id: SUBSCRIPTION_ID,
    })),
    'subscription.active': subscription('active'),
    'subscription.created': subscription('active'),
    'subscription.updated': subscription('active'),
    'subscription.revoked': subscription('canceled'),
  },
};
