/** The application that each release runs while its data folder is recorded, and that then opens the folder. */
import { defineSources, type Handler, onceConsumer, standardWebhooks } from 'oncehook';

/** The table's full name is hard-coded, because each release exposes table names differently. */
const TableName = 'Oncehook-dev-StorageTablesaccounts8A29DA60';

const update = (accountId: string, UpdateExpression: string, value: unknown) => ({
  Update: { TableName, Key: { accountId }, UpdateExpression, ExpressionAttributeValues: { ':v': value } },
});

type AccountHandler = Handler<{ data: { account: string; value: number } }>;

const credit: AccountHandler = async ({ body: { data } }, work) => {
  work.write(update(data.account, 'ADD balance :v', data.value));
  work.emit('receipt.requested', { account: data.account });
};

const setTier: AccountHandler = async ({ body: { data } }, work) => {
  work.write(update(data.account, 'SET tier = :v', data.value));
};

/** Fails once, after its step. */
const charge: AccountHandler = async ({ body: { data } }, work) => {
  const chargedOn = await work.step('charge', async () => work.attempt);
  if (work.attempt === 1) throw new Error('first attempt');
  work.write(update(data.account, 'SET chargedOnAttempt = :v', chargedOn));
};

export const sources = defineSources({
  shop: {
    provider: standardWebhooks(),
    onFailure: 'ask-provider',
    on: {
      credit,
      charge,
      tier: {
        handle: setTier,
        order: { resource: (event) => event.body.data.account, sequence: (event) => event.body.data.value },
      },
    },
  },
});

export const consumer = onceConsumer<{ account: string }>(async ({ payload }, work) => {
  work.write(update(payload.account, 'ADD receipts :v', 1));
});
