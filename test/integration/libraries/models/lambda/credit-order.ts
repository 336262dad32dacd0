import dynamoose from 'dynamoose';
import { defineSources, type Handler, hours, standardWebhooks, tables } from 'oncehook';

const existing = { create: false, waitForActive: false };
const Order = dynamoose.model('Order', { id: String, account: String }, { ...existing, tableName: tables.orders });
const Account = dynamoose.model(
  'Account',
  { id: String, balance: Number },
  { ...existing, tableName: tables.accounts },
);

const creditOrder: Handler<{ order: string; account: string }> = async ({ body }, work) => {
  try {
    if (await work.get({ TableName: tables.orders, Key: { id: body.order }, attributes: ['id'] }))
      return { statusCode: 200 };
    work.write(await Order.transaction.create({ id: body.order, account: body.account }));
    const response = await fetch(`${process.env.ORDERS_API}/${body.order}`, { signal: AbortSignal.timeout(5000) });
    if (!response.ok) throw new Error(`Orders API: ${response.status}`);
    const { total } = (await response.json()) as { total: number };
    work.write(await Account.transaction.update({ id: body.account }, { $ADD: { balance: total } }));
    return { statusCode: 200 };
  } catch (error) {
    console.error(error);
    return { statusCode: 500 };
  }
};

export const sources = defineSources({
  shop: { provider: standardWebhooks(), retryFor: hours(20), on: { 'order.paid': creditOrder } },
});
