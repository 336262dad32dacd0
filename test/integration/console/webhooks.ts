import {
  defineSources,
  github,
  type Handler,
  hours,
  onceConsumer,
  Permanent,
  RetryLater,
  stripe,
  tables,
} from 'oncehook';
import { countCommits, credit, type InvoicePaid } from '../../support/app/lambda/handlers.ts';

const creditInvoice: Handler<InvoicePaid> = async (event, work) => {
  const { customer, amount_paid: amount } = event.body.data.object;
  await work.step('raise-quota', async () => ({ plan: 'pro', requests: 50_000 }));
  credit(work, customer, amount);
  return { credited: amount };
};

/** Parks the event until the account exists, so that a test can fix the cause and redrive. */
const refundCharge: Handler<InvoicePaid> = async (event, work) => {
  const accountId = event.body.data.object.customer;
  const account = await work.get({ TableName: tables.accounts, Key: { accountId }, attributes: ['balance'] });
  if (account === undefined) throw new Permanent(`account ${accountId} does not exist`);
  credit(work, accountId, -900);
};

const openDispute: Handler = async () => {
  throw new Error('could not open a support ticket', { cause: new Error('the help desk is unavailable') });
};

export const sources = defineSources({
  stripe: {
    provider: stripe(),
    retryFor: hours(20),
    on: {
      'invoice.paid': creditInvoice,
      'charge.refunded': refundCharge,
      'charge.dispute.created': openDispute,
      'credit_note.created': () => Promise.reject(new RetryLater(600, 'the invoice has not arrived yet')),
      'customer.updated': {
        handle: async () => {},
        order: { resource: () => 'cus_9', sequence: ({ id }) => id.replace('evt_v', '') },
      },
    },
  },
  github: { provider: github(), on: { push: countCommits } },
  shop: {
    provider: stripe(),
    findTenant: async (name) => ({ id: name === 'acme' ? 7 : name, secrets: ['whsec_0123456789abcdef'] }),
    on: { 'invoice.paid': async () => {}, 'invoice.voided': () => Promise.reject(new Permanent('no such shop')) },
  },
});

/** Postpones the receipts of accounts that start with `cus_outage`, and parks those of `cus_bounce` until it has a second entry. */
export const consumer = onceConsumer<{ account: string }>(async ({ payload: { account } }, work) => {
  if (account.startsWith('cus_outage')) throw new RetryLater(600, 'the mail API is unavailable');
  if (account !== 'cus_bounce') return;
  const found = await work.get({ TableName: tables.accounts, Key: { accountId: account }, attributes: ['entries'] });
  if (found?.['entries'] === 1) throw new Permanent('the mail API rejected the address');
});
