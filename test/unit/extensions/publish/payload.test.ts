import { gzipSync } from 'node:zlib';
import * as v from 'valibot';
import { describe, expect, it } from 'vitest';
import {
  type AnyPreset,
  adyen,
  asyncScheme,
  awsSns,
  definePreset,
  github,
  hmac,
  hmacScheme,
  mailgun,
  microsoftGraph,
  mux,
  polar,
  publish,
  sendgrid,
  shopify,
  slack,
  sslcommerz,
  stripe,
  twilio,
  zoom,
} from '../../../../lambda/oncehook.ts';
import type { TestSendOptions } from '../../../../packages/local/testing.ts';
import { aPublisher } from '../../../support/flows/a-publisher.ts';

/** The texts that arrive in the queue and on the bus. */
async function arrived(
  provider: AnyPreset,
  body: object | string,
  options: TestSendOptions = {},
  handle = publish(['audit', 'orders']),
) {
  const { receiver } = await aPublisher(handle, { provider });
  await receiver.send('shop', body, options);
  await receiver.drain();
  const at = (name: string) => receiver.published.flatMap(({ target, body }) => (target === name ? body : []));
  return { queue: at('audit'), bus: at('orders') };
}
const inBoth = (...texts: readonly string[]) => ({ queue: texts, bus: texts });

const ORDER = '{ "id": 820982911946154508,\n  "total": 10.50, "note": "\\u00e9 é 😀" }';
const withFormat = (body: AnyPreset['body']): AnyPreset => ({
  ...hmac({ header: 'x-signature', id: 'body-hash', redelivers: true }),
  body,
});

describe('the payload', () => {
  it('of Shopify keeps its 18-digit ID and its formatting', async () => {
    expect(await arrived(shopify(), ORDER, { type: 'orders/paid' })).toEqual(inBoth(ORDER));
  });

  it('of a gzipped body is decompressed', async () => {
    const options = { type: 'orders/paid', headers: { 'content-encoding': 'gzip' } };

    expect(await arrived(shopify(), gzipSync(ORDER), options)).toEqual(inBoth(ORDER));
  });

  it('of a SendGrid batch is each entry', async () => {
    const entries = [1, 2].map((n) => `{"sg_event_id":"e${n}","event":"open","order":82098291194615450${n}}`);

    expect(await arrived(sendgrid(), `[${entries.join(', ')}]`)).toEqual(inBoth(...entries));
  });

  it('of a Twilio form is an object of its fields', async () => {
    expect(await arrived(twilio(), 'MessageSid=SM1&MessageStatus=sent&To=%2B15550100&Body=a+%26+b')).toEqual(
      inBoth('{"MessageSid":"SM1","MessageStatus":"sent","To":"+15550100","Body":"a & b"}'),
    );
  });

  it("of GitHub's form is the JSON inside it", async () => {
    expect(await arrived(github(), 'payload=%7B%22a%22%3A1%7D', { type: 'push' })).toEqual(inBoth('{"a":1}'));
  });

  it('of a decoded delivery is what the verifier returned', async () => {
    const scheme = asyncScheme({
      secret: stripe().scheme.secret,
      verify: async () => ({ kind: 'verified', secretIndex: 0 }),
    });
    const provider = definePreset({
      name: 'x',
      scheme,
      id: [],
      type: [],
      defaultType: 'x',
      retryHorizonHours: 1,
      redelivers: true,
    });
    const { receiver } = await aPublisher(publish('audit'), { provider });

    await receiver.send('shop', '{"jwt":"abc"}', { headers: { 'oncehook-test-decoded': '{"a":1}' } });

    expect(receiver.published).toMatchObject([{ body: '{"a":1}' }]);
  });

  it.each([
    ['json', ' [1]', ' [1]'],
    ['text', '{"a":1}', '"{\\"a\\":1}"'],
    ['raw', '{"a":1}', '"eyJhIjoxfQ=="'],
  ] as const)('of a %s body that is no object is wrapped for a bus', async (format, body, json) => {
    expect(await arrived(withFormat(format), body)).toEqual({ queue: [json], bus: [`{"body":${json}}`] });
  });

  it('has no byte order mark, and no character that SQS rejects', async () => {
    expect((await arrived(withFormat('json'), '\ufeff{"a":"\uffff"}')).queue).toEqual(['{"a":"\\uffff"}']);
  });

  it('is not changed by a schema, which still parks an invalid event', async () => {
    const { receiver, send } = await aPublisher({ handle: publish('audit'), schema: v.object({ total: v.number() }) });

    await send('evt_1', { total: 1 });
    await send('evt_2');

    expect(receiver.published).toMatchObject([{ body: '{"id":"evt_1","type":"invoice.paid","total":1}' }]);
    expect(receiver.parked).toMatchObject([{ id: 'evt_2' }]);
  });
});

describe('the body option', () => {
  it('replaces the payload, and keeps large integers', async () => {
    const handle = publish(['audit', 'orders'], {
      body: async ({ headers, body }) => [headers['x-shopify-topic'], Object(body).id],
    });

    expect(await arrived(shopify(), ORDER, { type: 'orders/paid' }, handle)).toEqual({
      queue: ['["orders/paid",820982911946154508]'],
      bus: ['{"body":["orders/paid",820982911946154508]}'],
    });
  });

  it('parks the event if it returns nothing', async () => {
    const { send } = await aPublisher(publish('audit', { body: () => {} }));

    expect(await send()).toMatchObject({
      outcome: 'parked',
      error: { message: expect.stringContaining('the body option') },
    });
  });
});

describe('a secret in the body', () => {
  const SECRET = 'do-not-publish';
  const GRAPH = { value: [{ id: 'n1', changeType: 'created', clientState: SECRET }] };
  const adyenItem = (additionalData: object) => ({
    NotificationRequestItem: { eventCode: 'CAPTURE', pspReference: 'p1', additionalData },
  });

  it.each<[string, AnyPreset, object | string, object]>([
    ['Microsoft Graph', microsoftGraph(), GRAPH, { id: 'n1', changeType: 'created' }],
    [
      'Slack',
      slack(),
      {
        token: SECRET,
        bot_access_token: SECRET,
        event_id: 'e1',
        event: { type: 'function_executed', bot_access_token: SECRET },
      },
      { event_id: 'e1', event: { type: 'function_executed' } },
    ],
    ['Zoom', zoom(), { event: 'recording.completed', download_token: SECRET }, { event: 'recording.completed' }],
    [
      "Zoom's meetings",
      zoom(),
      {
        event: 'meeting.updated',
        payload: {
          object: {
            id: 1,
            password: SECRET,
            h323_password: SECRET,
            recording_play_passcode: SECRET,
            start_url: SECRET,
          },
          old_object: { encrypted_password: SECRET, pstn_password: SECRET },
        },
      },
      { event: 'meeting.updated', payload: { object: { id: 1 }, old_object: {} } },
    ],
    [
      "Slack's interactors",
      slack(),
      {
        type: 'block_actions',
        interactivity: { interactor: { id: 'U1', secret: SECRET } },
        function_data: { inputs: { click: { interactor: { secret: SECRET } } } },
      },
      {
        type: 'block_actions',
        interactivity: { interactor: { id: 'U1' } },
        function_data: { inputs: { click: { interactor: {} } } },
      },
    ],
    [
      'Stripe',
      stripe(),
      {
        id: 'evt_1',
        type: 'payment_intent.payment_failed',
        data: {
          object: { client_secret: SECRET, last_payment_error: { payment_intent: { client_secret: SECRET } } },
          previous_attributes: { confirmation_secret: { client_secret: SECRET } },
        },
      },
      {
        id: 'evt_1',
        type: 'payment_intent.payment_failed',
        data: {
          object: { last_payment_error: { payment_intent: {} } },
          previous_attributes: { confirmation_secret: {} },
        },
      },
    ],
    [
      'Mux',
      mux(),
      {
        type: 'live',
        data: { stream_key: SECRET, srt_passphrase: SECRET, simulcast_targets: [{ stream_key: SECRET }] },
      },
      { type: 'live', data: { simulcast_targets: [{}] } },
    ],
    [
      'Polar',
      polar(),
      { type: 'checkout.created', data: { client_secret: SECRET } },
      { type: 'checkout.created', data: {} },
    ],
    [
      'Mailgun',
      mailgun(),
      { signature: { token: 't1', signature: SECRET, 'parent-signature': SECRET }, 'event-data': { event: 'opened' } },
      { signature: { token: 't1' }, 'event-data': { event: 'opened' } },
    ],
    [
      'SSLCommerz',
      sslcommerz(),
      `val_id=1&status=VALID&verify_sign=${SECRET}&verify_sign_sha2=${SECRET}`,
      { val_id: '1', status: 'VALID' },
    ],
    [
      'SNS',
      awsSns(),
      { Type: 'Notification', MessageId: 'm1', UnsubscribeURL: SECRET, SubscribeURL: SECRET, Token: SECRET },
      { Type: 'Notification', MessageId: 'm1' },
    ],
    ['Adyen', adyen(), { notificationItems: [adyenItem({ hmacSignature: SECRET })] }, adyenItem({})],
    [
      'a custom preset whose signature is in the body',
      { ...withFormat('json'), scheme: hmacScheme({ field: ['sign'], signed: [{ json: ['nonce'] }] }) },
      { nonce: 'n1', sign: SECRET },
      { nonce: 'n1' },
    ],
    [
      'a custom preset with paths through arrays',
      {
        ...withFormat('json'),
        secretFields: [
          ['items', '*', 'token'],
          ['keys', '1'],
          ['users', '0', 'pin'],
        ],
      },
      { items: [{ id: 1, token: SECRET }, { token: SECRET }, 2], keys: [1, SECRET, 3], users: [{ pin: SECRET }] },
      { items: [{ id: 1 }, {}, 2], keys: [1, null, 3], users: [{}] },
    ],
  ])('of %s is removed', async (_, provider, body, expected) => {
    expect(await arrived(provider, body)).toEqual(inBoth(JSON.stringify(expected)));
  });

  it('does not reach the body option, even if that returns the whole event', async () => {
    const { queue } = await arrived(microsoftGraph(), GRAPH, {}, publish('audit', { body: (event) => event }));

    const published = JSON.parse(queue.join());
    expect(published.body).toEqual({ id: 'n1', changeType: 'created' });
    expect(published).not.toHaveProperty('rawBody');
  });

  it('changes nothing if it is absent', async () => {
    const text = '{ "event_id": "e1", "event": { "type": "message" } }';

    expect(await arrived(slack(), text)).toEqual(inBoth(text));
  });
});

describe('a string that contains a removed secret', () => {
  const checkout = (data: object) => ({ type: 'checkout.created', data });

  it('is published without it, also if it is percent-encoded', async () => {
    const urls = (plain: string, encoded: string) => ({
      url: `https://example.com/checkout/${plain}`,
      next: [{ url: `https://example.com/?a=${encoded}&b=${encoded}` }],
    });
    const body = checkout({ client_secret: 'polar_c_01234a+b', ...urls('polar_c_01234a+b', 'polar_c_01234a%2Bb') });

    expect(await arrived(polar(), body)).toEqual(inBoth(JSON.stringify(checkout(urls('REDACTED', 'REDACTED')))));
  });

  it.each(['123456', '12345678', 'marketing', 'fifteen+letters'])(
    'loses %s only as a whole query value',
    async (secret) => {
      const encoded = encodeURIComponent(secret);
      const fields = (value: string) => ({
        id: `8${secret}90`,
        email: `${secret}@example.com`,
        url: `https://example.com/${encoded}?a=${value}&b=${encoded}0&c=0${encoded}&d=${value}#top`,
      });
      const body = checkout({ client_secret: secret, ...fields(encoded) });

      expect(await arrived(polar(), body)).toEqual(inBoth(JSON.stringify(checkout(fields('REDACTED')))));
    },
  );
});
