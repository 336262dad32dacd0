/** Calls SDKs that return their errors in a step, against a fake API, and prints the warnings of each call as JSON. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import { createClient } from '@supabase/supabase-js';
import { defineSources, type Handler, standardWebhooks } from 'oncehook';
import { testReceiver } from 'oncehook-local/testing';
import { Resend } from 'resend';

const JSON_TYPE = { 'content-type': 'application/json' };

let status: number | 'stalls' | 'breaks off' = 200;
const server = createServer((request, response) => {
  request.resume();
  if (status === 'stalls') return;
  if (status === 'breaks off') return void response.writeHead(200, JSON_TYPE).write('{', () => response.destroy());
  const body = status === 200 ? { id: '1' } : { statusCode: status, name: 'failed', message: 'from the fake' };
  response.writeHead(status, { ...JSON_TYPE, connection: 'close' }).end(JSON.stringify(body));
});
await once(server.listen(0, '127.0.0.1'), 'listening');
const baseUrl = `http://127.0.0.1:${Object(server.address()).port}`;

// Gives every SDK a timeout, whatever its own options are.
const plainFetch = fetch;
globalThis.fetch = (url, request) =>
  plainFetch(url, status === 'stalls' ? { ...request, signal: AbortSignal.timeout(50) } : request);

const resend = new Resend('re_test', { baseUrl });
const supabase = createClient(baseUrl, 'test', { auth: { persistSession: false, autoRefreshToken: false } });
const mail = { from: 'shop@example.com', to: 'ann@example.com', subject: 'Receipt', text: 'Paid' };
const calls: Record<string, (idempotencyKey: string) => Promise<unknown>> = {
  resend: (idempotencyKey) => resend.emails.send(mail, { idempotencyKey }),
  database: async () => supabase.from('orders').insert({ id: 1 }),
  auth: () => supabase.auth.admin.createUser({ email: mail.to }),
  storage: () => supabase.storage.from('receipts').upload('1.txt', 'Paid'),
  functions: () => supabase.functions.invoke('ship'),
};
const handle: Handler = async ({ type }, work) => void (await work.step('call', calls[type]));
const sources = defineSources({ shop: { provider: standardWebhooks(), on: { '*': handle } } });
const receiver = await testReceiver({ sources });

const warnings: Record<string, Record<string, unknown>> = {};
const responses = { 401: 401, 402: 402, 405: 405, 429: 429, 500: 500, 503: 503, success: 200, refusal: 422 };
const failures = { timeout: 'stalls', cut: 'breaks off', down: 0 } as const;
for (const [name, code] of Object.entries({ ...responses, ...failures })) {
  status = code;
  if (name === 'down') await new Promise((closed) => server.close(closed).closeAllConnections());
  for (const sdk of Object.keys(calls)) {
    const { events } = await receiver.send('shop', { type: sdk });
    const { outcome, warnings: raised = [] } = events[0] ?? {};
    warnings[sdk] = { ...warnings[sdk], [name]: outcome === 'processed' ? raised : outcome };
  }
}
await receiver.close();
console.log(JSON.stringify(warnings));
