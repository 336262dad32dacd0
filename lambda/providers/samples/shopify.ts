import { type BuildSample, type ProviderSamples, serialOf } from '../engine/sample.ts';

const LINE_ITEM = {
  id: 13_500_000_000_789,
  product_id: 8_100_000_000_111,
  variant_id: 44_100_000_000_222,
  sku: 'TIDE-2027',
  title: 'Tide table',
  quantity: 1,
  price: '49.00',
};

const order: BuildSample = ({ id, iso }) => ({
  id: serialOf(id),
  admin_graphql_api_id: `gid://shopify/Order/${serialOf(id)}`,
  created_at: iso,
  updated_at: iso,
  currency: 'EUR',
  financial_status: 'paid',
  name: '#1078',
  test: false,
  total_price: '49.00',
  customer: { id: 7_300_000_000_456, email: 'lighthouse@harbour-tools.example' },
  line_items: [LINE_ITEM],
});

/** It refunds the order of the sample with the same event ID. */
const refund: BuildSample = ({ id, iso }) => ({
  id: serialOf(`refund ${id}`),
  admin_graphql_api_id: `gid://shopify/Refund/${serialOf(`refund ${id}`)}`,
  order_id: serialOf(id),
  created_at: iso,
  processed_at: iso,
  refund_line_items: [
    { id: 14_600_000_000_321, line_item_id: LINE_ITEM.id, quantity: 1, restock_type: 'return', line_item: LINE_ITEM },
  ],
  transactions: [
    {
      id: serialOf(`transaction ${id}`),
      order_id: serialOf(id),
      kind: 'refund',
      status: 'success',
      amount: '49.00',
      currency: 'EUR',
    },
  ],
});

/** Every sample updates the product that the orders contain, so that two of them can be ordered. */
const product: BuildSample = ({ iso }) => ({
  id: LINE_ITEM.product_id,
  admin_graphql_api_id: `gid://shopify/Product/${LINE_ITEM.product_id}`,
  title: LINE_ITEM.title,
  status: 'active',
  updated_at: iso.replace(/\.\d+/, ''),
  variants: [
    {
      id: LINE_ITEM.variant_id,
      product_id: LINE_ITEM.product_id,
      sku: LINE_ITEM.sku,
      price: '49.00',
      inventory_quantity: 12,
    },
  ],
});

export const samples: ProviderSamples = {
  isPartial: true,
  types: { 'orders/create': order, 'orders/paid': order, 'products/update': product, 'refunds/create': refund },
  generic: ({ id, iso }) => ({ id: serialOf(id), updated_at: iso }),
};
