/** The handlers that both projects run. Unlike those of `init`, they read before they write, and call an API. */
import { type Handler, type MessageHandler, tables } from 'oncehook';

export const takeOrder: Handler = async ({ id }, work) => {
  const item = { TableName: tables.accounts, Key: { accountId: id } };
  if (await work.get({ ...item, attributes: ['state'] })) return;
  work.write({
    Put: { TableName: item.TableName, Item: { ...item.Key, state: 'paid', lines: [{ sku: 'a', count: 2 }] } },
  });
  work.emit('order.ship', { order: id });
};

/** The benchmark notes when this call arrives. */
export const callApi: MessageHandler = async ({ payload }, work) => {
  await work.step('call', async (key) => {
    const request = { method: 'POST', headers: { 'idempotency-key': key }, body: JSON.stringify(payload) };
    const response = await fetch(`${process.env['AWS_ENDPOINT_URL']}/api`, request);
    if (!response.ok) throw new Error(`API: ${response.status}`);
    return response.text();
  });
};

const callThenEmit =
  (topic: string): MessageHandler =>
  async (message, work) => {
    await callApi(message, work);
    work.emit(topic, { after: message.id });
  };

/** A chain of three messages, each of which makes one call. */
export const chain = {
  'order.ship': callThenEmit('order.mail'),
  'order.mail': callThenEmit('order.close'),
  'order.close': callApi,
};
