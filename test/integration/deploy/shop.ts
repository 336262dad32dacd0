/** Three sources and a consumer that `operated-shop.ts` copies into a project. Each handler counts its commits for an order. */
import {
  type FindTenant,
  github,
  type Handler,
  hours,
  type MessageHandler,
  type MessageRule,
  onceConsumer,
  RetryLater,
  stripe,
  tables,
  type Work,
} from 'oncehook';

/** Waits instead while the table has the row `outage:COUNTER`, whose `seconds` is the delay. */
async function count(work: Pick<Work, 'get' | 'write'>, order: string, counter: string): Promise<void> {
  const Key = { accountId: `outage:${counter}` };
  const outage = await work.get({ TableName: tables.accounts, Key, attributes: ['seconds'] });
  if (outage !== undefined) throw new RetryLater(outage['seconds'], `${counter} is unavailable`);
  work.write({
    Update: {
      TableName: tables.accounts,
      Key: { accountId: order },
      UpdateExpression: 'ADD #counter :one',
      ExpressionAttributeNames: { '#counter': counter },
      ExpressionAttributeValues: { ':one': 1 },
    },
  });
}

const counting =
  (counter: string): Handler<{ readonly id: string }> =>
  (event, work) =>
    count(work, event.body.id, counter);

const ship: Handler<{ readonly id: string }> = async ({ body }, work) => {
  work.emit('receipt.requested', { order: body.id });
  return { address: 'Harbour Road 1' };
};

const sync: Handler<{ readonly id: string }> = async ({ body }, work) => {
  for (let n = 0; n < 3; n += 1) work.emit('order.changed', { order: body.id });
};

const pack: Handler<{ readonly id: string }> = async ({ body }, work) =>
  work.emit('label.requested', { order: body.id });

export const shop = {
  provider: stripe({ mode: 'test' }),
  retryFor: hours(20),
  on: { 'order.paid': counting('paid'), 'order.shipped': ship, 'order.changed': sync, 'order.packed': pack },
  repairs: { fix: { 'order.paid': counting('fixed') }, undo: { 'order.paid': counting('undone') } },
};

const findTenant: FindTenant = async (name, { get }) => {
  const store = await get({ TableName: tables.accounts, Key: { accountId: `store:${name}` } });
  return store && { id: store['id'], secrets: [store['secret']] };
};

const payStore: Handler = ({ tenant, id }, work) => count(work, `${tenant}:${id}`, 'paid');

export const stores = { provider: stripe({ mode: 'test' }), findTenant, on: { 'invoice.paid': payStore } };

export const repositories = { provider: github(), findTenant, on: { push: payStore } };

/** The receipts of the project's own handler name no order, and must not wait during the shop's outages. */
const mail: MessageHandler<{ order?: string }> = async ({ payload }, work) => {
  if (payload.order !== undefined) await count(work, payload.order, 'mailed');
};

/** Increments a counter that it reads without a guard, so only the lock prevents a lost update. */
const copy: MessageRule<{ order: string }> = {
  serialize: ({ payload }) => `crm:${payload.order}`,
  async handle({ payload }, work) {
    const { Items: [item] = [] } = await work.query({
      TableName: tables.accounts,
      KeyConditionExpression: 'accountId = :order',
      ExpressionAttributeValues: { ':order': payload.order },
    });
    work.write({
      Put: { TableName: tables.accounts, Item: { accountId: payload.order, copied: (item?.['copied'] ?? 0) + 1 } },
    });
  },
};

const label: MessageHandler<{ order: string }> = async ({ payload }, work) => work.emit('receipt.requested', payload);

export const consumer = onceConsumer(
  { 'label.requested': label, 'receipt.requested': mail, 'order.changed': copy },
  { retryFor: hours(20) },
);
