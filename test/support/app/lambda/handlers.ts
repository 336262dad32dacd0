/** The handlers of the library's tests and tools. Each adds to a counter, so that a lost or repeated event shows. */
import { type Handler, type MessageHandler, Permanent, tables, type Work } from 'oncehook';

declare module 'oncehook' {
  interface Tables {
    readonly accounts: string;
  }
}

/** Adds `amount` to an account, and requests a receipt. A fraction parks the event. */
export function credit(work: Work, account: string, amount: number | bigint): void {
  if (typeof amount !== 'bigint' && !Number.isSafeInteger(amount))
    throw new Permanent('the amount is not a whole number of minor units');
  work.write({
    Update: {
      TableName: tables.accounts,
      Key: { accountId: account },
      UpdateExpression: 'ADD balance :amount, entries :one',
      ExpressionAttributeValues: { ':amount': amount, ':one': 1 },
    },
  });
  work.emit('receipt.requested', { account, amount });
}

export interface InvoicePaid {
  readonly data: { readonly object: { readonly id: string; readonly customer: string; readonly amount_paid: number } };
}

export const creditInvoice: Handler<InvoicePaid> = async (event, work) => {
  const { id, customer: account, amount_paid: amount } = event.body.data.object;
  work.alsoOnce(`invoice-paid:${id}`, { account, amount });
  credit(work, account, amount);
  return { account };
};

export interface SlipCredited {
  readonly data: { readonly slip: string; readonly account: string; readonly amount: number };
}

export const creditSlip: Handler<SlipCredited> = async (event, work) => {
  const { slip, account, amount } = event.body.data;
  work.alsoOnce(`slip-credited:${slip}`, { account, amount });
  credit(work, account, amount);
  return { account };
};

interface Push {
  readonly repository: { readonly full_name: string };
  readonly commits: readonly { readonly distinct: boolean }[];
}

export const countCommits: Handler<Push> = async (event, work) => {
  const account = `repo:${event.body.repository.full_name}`;
  const count = event.body.commits.filter(({ distinct }) => distinct).length;
  if (count > 0) credit(work, account, count);
  return { account };
};

export const countReceipt: MessageHandler<{ readonly account: string }> = async ({ payload }, work) => {
  work.write({
    Update: {
      TableName: tables.accounts,
      Key: { accountId: payload.account },
      UpdateExpression: 'ADD receipts :one',
      ExpressionAttributeValues: { ':one': 1 },
    },
  });
};
