/** Follows the manual's advice for senders that depart from Standard Webhooks. The official library signs for them. */
import { Webhook } from 'standardwebhooks';
import { expect, it } from 'vitest';
import { codeOf, rowsOf } from '../../support/docs/pages.ts';
import { runSample } from '../../support/docs/run-sample.ts';
import { T0 } from '../../support/manual-clock.ts';
import { createReceiver } from '../../support/receiver.ts';

const spanOf = (page: string, text: string): string =>
  codeOf(page).find((code) => code.includes(text)) ?? expect.fail(`${page} has no ${text}`);

/** An entry module with a preset's options. Its handler lists the IDs that it gets. */
const entryWith = (ofPreset: string): string => `
import { defineSources, standardWebhooks } from 'oncehook';
export const applied: string[] = [];
export const sources = defineSources({
  s: { provider: standardWebhooks({ ${ofPreset} }), on: { '*': async ({ id }) => void applied.push(id) }, },
});`;

async function aSender(entry: string, secret: string, webhook: Webhook) {
  const { sources, applied } = runSample(entry);
  const receiver = await createReceiver(sources, { s: [secret] });
  async function send(id: string, event: object): Promise<number> {
    const body = JSON.stringify(event);
    const signature = webhook.sign(id, new Date(T0), body);
    const headers = { 'webhook-id': id, 'webhook-timestamp': String(T0 / 1000), 'webhook-signature': signature };
    const { statusCode } = await receiver.send('s', { body, headers });
    await receiver.workAll();
    return statusCode;
  }
  return { send, applied };
}

it.each([
  ['is not base64', `ws_${'ab'.repeat(32)}`, 503],
  ['is also base64', 'ab'.repeat(32), 401],
])(
  "the guide's option accepts a sender that signs with the text of a secret that %s",
  async (_what, secret, status) => {
    const webhook = new Webhook(secret, { format: 'raw' });
    const option = spanOf('docs/guides/custom-providers.md', 'secretEncoding');
    const without = await aSender(entryWith(''), secret, webhook);
    const advised = await aSender(entryWith(option), secret, webhook);

    const statuses = [await without.send('m1', { type: 'paid' }), await advised.send('m1', { type: 'paid' })];

    expect([statuses, advised.applied]).toEqual([[status, 200], ['m1']]);
  },
);

it('the table for a 401 names that option', () => {
  const row = rowsOf('docs/operations/troubleshooting.md').find(([reason]) => reason === '`signature_mismatch`');

  expect(row?.[1]).toContain('`secretEncoding`');
});

it("applies Supabase Auth's retry once, and else keeps the header's ID", async () => {
  const secret = `whsec_${Buffer.alloc(32, 7).toString('base64')}`;
  const { send, applied } = await aSender(entryWith(''), secret, new Webhook(secret));
  const hook = (uuid: string) => ({ metadata: { uuid, name: 'send-email' }, user: { id: 'ada' } });

  await Promise.all([send('m1', hook('u1')), send('m2', hook('u1'))]);
  await send('m3', hook('u2'));
  await send('m4', hook('u1'));
  await send('m5', { user: { id: 'ada' } });
  await send('m6', { metadata: null, user: { id: 'ada' } });

  expect(applied).toEqual(['u1', 'u2', 'm5', 'm6']);
});
