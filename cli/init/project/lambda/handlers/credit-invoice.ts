import { type Handler, Permanent, tables } from 'oncehook';

/** The fields of the event that this handler reads. */
interface InvoicePaid {
  data: { object: { id?: string; customer: string | object | null; currency: string; amount_paid: number } };
}

/** Adds the paid amount to the customer's balance, once per invoice. */
export const creditInvoice: Handler<InvoicePaid> = async (event, work) => {
  const { id, customer, currency, amount_paid: amount } = event.body.data.object;
  if (!id || typeof customer !== 'string') throw new Permanent('The invoice has no ID or customer.');
  if (amount === 0) return;

  // Stripe can send two events for one payment.
  work.alsoOnce(`invoice-paid:${id}`);
  work.write({
    Update: {
      TableName: tables.accounts,
      Key: { accountId: customer },
      UpdateExpression: 'SET currency = :currency ADD balance :amount',
      // The first payment sets the account's currency. A payment in another one fails, and is eventually parked.
      ConditionExpression: 'attribute_not_exists(currency) OR currency = :currency',
      ExpressionAttributeValues: { ':amount': amount, ':currency': currency },
    },
  });
};
