import { type Handler, tables } from 'oncehook';

/** The fields of the event that this handler reads. */
interface InvoicePaid {
  data: { object: { customer: string; amount_paid: number } };
}

/** Adds the paid amount to the customer's balance, exactly once per event. */
export const creditInvoice: Handler<InvoicePaid> = async (event, work) => {
  const { customer, amount_paid: amount } = event.body.data.object;

  work.write({
    Update: {
      TableName: tables.accounts,
      Key: { accountId: customer },
      UpdateExpression: 'ADD balance :amount',
      ExpressionAttributeValues: { ':amount': amount },
    },
  });
};
