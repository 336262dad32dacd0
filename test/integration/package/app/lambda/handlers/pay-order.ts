import { type Handler, secret, tables } from 'oncehook';

interface InvoicePaid {
  data: { object: { id: string; customer: string; amount_paid: number } };
}

export const payOrder: Handler<InvoicePaid> = async (event, work) => {
  const invoice = event.body.data.object;
  const { points } = await work.step('points', (key) => askForPoints(invoice.customer, key));
  work.write({
    Update: {
      TableName: tables.orders,
      Key: { customer: invoice.customer, order: invoice.id },
      UpdateExpression: 'SET points = :points ADD paid :amount, payments :one',
      ExpressionAttributeValues: { ':points': points, ':amount': invoice.amount_paid, ':one': 1 },
    },
  });
  return { order: invoice.id };
};

async function askForPoints(customer: string, idempotencyKey: string): Promise<{ points: number }> {
  const response = await fetch(`${process.env.LOYALTY_URL}/customers/${customer}/points`, {
    method: 'POST',
    headers: { authorization: `Bearer ${await secret('loyalty')}`, 'idempotency-key': idempotencyKey },
  });
  if (!response.ok) throw new Error(`the loyalty programme answered ${response.status}`);
  return { points: Number(await response.text()) };
}
