import { Webhook } from 'standardwebhooks';
import { describe, expect, it, onTestFinished } from 'vitest';
import { decodeLocalState } from '../../../../cli/base/local-state.ts';
import {
  type AnyPreset,
  defineSources,
  github,
  gitlab,
  shopify,
  standardWebhooks,
  stripe,
  twitch,
} from '../../../../lambda/oncehook.ts';
import { testReceiver } from '../../../../packages/local/testing/test-receiver.ts';
import { anOperator, aResponse, createFakePost } from '../../../support/cli/an-operator.ts';

const SECRET = `whsec_${'1a'.repeat(32)}`;

const STATE = decodeLocalState(
  JSON.stringify({
    v: 1,
    sourceSnapshots: [],
    apiUrl: 'http://127.0.0.1:3000',
    webhooksUrl: 'http://127.0.0.1:3000/webhooks',
    region: 'us-east-1',
    credentials: { accessKeyId: 'a', secretAccessKey: 's' },
    endpoints: {},
    secrets: { shop: [SECRET] },
  }),
);

/** Runs `oncehook send shop …` against a receiver that responds with `outcome`. */
async function send(provider: AnyPreset, args: readonly string[], outcome = 'processed', process?: 'queued') {
  const { post, sent } = createFakePost(aResponse(200, outcome));
  const sources = defineSources({ shop: { provider, ...(process && { process }), on: { '*': async () => {} } } });
  const operator = anOperator({ post, loadSources: async () => sources, readLocalState: () => STATE });
  const code = await operator.run('send', 'shop', ...args);
  return {
    code,
    headers: sent[0]?.headers,
    body: Buffer.from(sent[0]?.body ?? []).toString(),
    notes: operator.noted.join('\n'),
  };
}

describe('oncehook send', () => {
  it.each<[string, AnyPreset, object]>([
    ['orders/paid', shopify(), { 'x-shopify-shop-domain': expect.stringMatching(/\.myshopify\.com$/) }],
    ['push', github(), { 'user-agent': expect.stringMatching(/^GitHub-Hookshot\//), 'x-github-hook-id': '7004' }],
    ['merge_request.open', gitlab(), { 'x-gitlab-event': 'Merge Request Hook' }],
    ['channel.follow', twitch(), { 'twitch-eventsub-message-type': 'notification' }],
    ['revocation', twitch(), { 'twitch-eventsub-message-type': 'revocation' }],
  ])('gives %s the headers that its provider always sends', async (type, provider, headers) => {
    expect((await send(provider, [type])).headers).toMatchObject(headers);
  });

  it('replaces and adds headers with --header', async () => {
    const flags = ['--header', 'X-Shopify-Shop-Domain: mine.myshopify.com', '--header', 'x-shopify-test:true'];

    const { headers } = await send(shopify(), ['orders/paid', ...flags]);

    expect(headers).toMatchObject({ 'x-shopify-shop-domain': 'mine.myshopify.com', 'x-shopify-test': 'true' });
  });

  it('replaces the signature with --header, and says so', async () => {
    const { headers, notes } = await send(stripe(), ['invoice.paid', '--header', 'Stripe-Signature: t=1,v1=ab']);

    expect(headers).toMatchObject({ 'stripe-signature': 't=1,v1=ab' });
    expect(notes).toContain('--header replaces stripe-signature');
  });

  it('signs the event ID that --header gives', async () => {
    const { headers = {}, body } = await send(standardWebhooks(), ['slip.credited', '--header', 'webhook-id: msg_1']);

    expect(headers['webhook-id']).toBe('msg_1');
    const signature = new Webhook(SECRET).sign('msg_1', new Date(Number(headers['webhook-timestamp']) * 1000), body);
    expect(headers['webhook-signature']).toBe(signature);
  });

  it.each(['content-length: 12', 'transfer-encoding: chunked'])('ignores --header %j, and says so', async (header) => {
    const [name = ''] = header.split(':');

    const { code, headers, notes } = await send(stripe(), ['invoice.paid', '--header', header]);

    expect([code, headers?.[name]]).toEqual([0, undefined]);
    expect(notes).toContain(`${name} is ignored`);
  });

  it.each(['x-shopify-test', 'a b: c', 'a: b\r\nc: d'])('rejects --header %j and sends nothing', async (header) => {
    expect(await send(shopify(), ['orders/paid', '--header', header])).toMatchObject({ code: 1, headers: undefined });
  });

  it('notes that it sent a placeholder body only if the event type has no sample', async () => {
    expect((await send(shopify(), ['products/create'])).notes).toMatch(/placeholder.*--file/);
    expect((await send(shopify(), ['orders/paid'])).notes).not.toContain('placeholder');
  });

  it('suggests inbox show for seeing the duplicates if the source is queued', async () => {
    const { notes } = await send(stripe(), ['invoice.paid', '--times', '2', '--id', 'evt_1'], 'queued', 'queued');

    expect(notes).toMatch(/shop queues every delivery.*npx oncehook inbox show shop evt_1/);
  });

  it.each(['1', '2'])('says that the handler may have failed if an inline source queues %s', async (times) => {
    const { notes } = await send(stripe(), ['invoice.paid', '--times', times, '--id', 'evt_1'], 'queued');

    expect(notes).toMatch(/Its handler failed.*npx oncehook inbox show shop evt_1/);
    expect(notes).not.toContain('queues every delivery');
  });

  it('says why a wildcard does not match a control message', async () => {
    expect((await send(github(), ['ping'])).notes).toContain('ping is a control message');
  });
});

it("testReceiver gives a handler the provider's usual headers, unless the test replaces them", async () => {
  const seen: object[] = [];
  const sources = defineSources({
    shop: { provider: shopify(), on: { '*': async ({ headers }) => void seen.push(headers) } },
  });
  const receiver = await testReceiver({ sources, now: new Date('2027-01-01T00:00:00Z') });
  onTestFinished(() => receiver.close());

  await receiver.send('shop', {}, { type: 'orders/paid', headers: { 'X-Shopify-Shop-Domain': 'mine.myshopify.com' } });
  await receiver.drain();

  expect(seen).toMatchObject([
    {
      'content-type': 'application/json',
      'x-shopify-api-version': '2026-10',
      'x-shopify-shop-domain': 'mine.myshopify.com',
      'x-shopify-triggered-at': '2027-01-01T00:00:00.000Z',
    },
  ]);
});
