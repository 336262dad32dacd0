import { type BuildSample, type ProviderSamples, serialOf } from '../engine/sample.ts';

const order: BuildSample = ({ id, iso }) => ({
  id: serialOf(id),
  admin_graphql_api_id: `gid://shopify/Order/${serialOf(id)}`,
  created_at: iso,
  updated_at: iso,
  currency: 'EUR',
  financial_status: 'paid',
  name: '#1078',
  total_price: '49.00',
  customer: { id: 7_300_000_000_456, email: 'lighthouse@harbour-tools.example' },
  line_items: [{ id: 13_500_000_000_789, title: 'Tide table', quantity: 1, price: '49.00' }],
});

export const samples: ProviderSamples = {
  isPartial: true,
  types: { 'orders/create': order, 'orders/paid': order },
  generic: ({ id, iso }) => ({ id: serialOf(id), updated_at: iso }),
};
