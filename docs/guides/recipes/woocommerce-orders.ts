// Credits each completed order once, however late it is edited. It does not subtract refunds.
// Set `tags` before the first event, or erasing a customer with `--tag customer-7` misses the earlier events.
// If the source has tenants, add `event.tenant` to both keys. `woocommerce.ts` is in ../custom-providers.md.
import { defineSources, type Handler, Permanent, tables } from 'oncehook';
import { wooCommerce } from './woocommerce.ts';

type Order = { id: number; status: string; customer_id: number; currency: string; total: string };

const creditOrder: Handler<Order> = async ({ body }, work) => {
  if (!body.id) throw new Permanent('The order has no ID.');
  if (body.status !== 'completed' || body.customer_id === 0) return; // A guest has the ID 0.
  const order = { id: String(body.id) };
  if (await work.get({ TableName: tables.orders, Key: order, attributes: ['id'] })) return;
  work.write({ Put: { TableName: tables.orders, Item: order } });
  work.write({
    Update: {
      TableName: tables.balances,
      Key: { customer: String(body.customer_id), currency: body.currency },
      UpdateExpression: 'ADD balance :total',
      ExpressionAttributeValues: { ':total': Number(body.total) },
    },
  });
};

export const sources = defineSources({
  shop: {
    provider: wooCommerce,
    tags({ type, body }) {
      const { id, customer_id: customer } = body as Order;
      const [resource] = type.split('.');
      return customer ? [`${resource}-${id}`, `customer-${customer}`] : [`${resource}-${id}`];
    },
    on: { 'order.created': creditOrder, 'order.updated': creditOrder },
  },
});
