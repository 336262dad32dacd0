import { type MessageHandler, onceConsumer, type Topics } from 'oncehook';

// The messages that handlers may emit. Give each topic a handler below, or its messages are parked.
declare module 'oncehook' {
  interface Topics {
    'receipt.requested': { account: string; amount: number; currency: string };
  }
}

/** Runs after the invoice's credit has committed. Until you set MAIL_API_URL in bin/app.ts, it only logs. */
const sendReceipt: MessageHandler<Topics['receipt.requested']> = async ({ payload }, work) => {
  const url = process.env['MAIL_API_URL'];
  if (url) {
    // A crash can repeat a step. The key lets the API recognize the repeat, so that it sends one email.
    await work.step('receipt', async (key) => {
      const headers = { 'content-type': 'application/json', 'idempotency-key': key };
      // If fetch followed a redirect, a login page's 200 would count as a sent email.
      const response = await fetch(url, { method: 'POST', headers, body: JSON.stringify(payload), redirect: 'manual' });
      if (!response.ok) throw new Error(`Mail API: ${response.status}`);
    });
  }
  console.log(`Receipt for ${payload.account}: ${payload.amount} ${payload.currency}`);
};

export const consumer = onceConsumer({ 'receipt.requested': sendReceipt });
