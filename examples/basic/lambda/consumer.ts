import { type MessageHandler, onceConsumer, type Topics } from 'oncehook';

// The messages that handlers may emit. Give each topic a handler below, or its messages are parked.
declare module 'oncehook' {
  interface Topics {
    'receipt.requested': { account: string; amount: number; currency: string };
  }
}

async function postReceipt(url: string, key: string, receipt: Topics['receipt.requested']): Promise<void> {
  const headers = { 'content-type': 'application/json', 'idempotency-key': key };
  // If fetch followed a redirect, a login page's 200 would count as a sent email.
  const { ok, status } = await fetch(url, {
    method: 'POST',
    headers,
    body: JSON.stringify(receipt),
    redirect: 'manual',
  });
  if (!ok) throw Object.assign(new Error(`Mail API: ${status}`), { status });
}

/** Runs after the invoice's credit has committed. Until you set MAIL_API_URL in bin/app.ts, it only logs. */
const sendReceipt: MessageHandler<Topics['receipt.requested']> = async ({ payload }, work) => {
  const url = process.env['MAIL_API_URL'];
  // A crash can repeat a step. The key lets the API recognize the repeat, so that it sends one email.
  // With oneRequest, a 401, 403 or 429 shows that nothing was sent. Remove it if you add a call, or an SDK that retries.
  if (url) await work.step('receipt', (key) => postReceipt(url, key, payload), { oneRequest: true });
  console.log(`Receipt for ${payload.account}: ${payload.amount} ${payload.currency}`);
};

export const consumer = onceConsumer({ 'receipt.requested': sendReceipt });
