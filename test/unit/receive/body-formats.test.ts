import { describe, expect, it } from 'vitest';
import { parseJson } from '../../../lambda/core/encoding/json.ts';
import { valueAt } from '../../../lambda/core/unknown-value.ts';
import { github, hmac, shopify, standardWebhooks, svix, zendesk } from '../../../lambda/oncehook.ts';
import { SHOP } from '../../support/flows/a-receiver.ts';
import { receiverOf } from './a-source.ts';

const BARE = { header: 'x-signature', id: 'body-hash', redelivers: false } as const;

describe('a body', () => {
  it.each([
    ['json-or-form', 'id=1&a=Caf%C3%A9+x&b=1&b=2&c', { id: '1', a: 'Café x', b: ['1', '2'], c: '' }],
    ['json-or-form', 'a=š%20100%&b=%2B=', { a: 'š 100%', b: '+=' }],
    ['text', '<feed>é</feed>', '<feed>é</feed>'],
    ['raw', Uint8Array.of(0xff, 0, 0xe9), Uint8Array.of(0xff, 0, 0xe9)],
  ] as const)('in the format %s passes through the queue unaltered', async (body, sent, expected) => {
    const { deliver, handled } = await receiverOf(hmac({ ...BARE, body }));

    await deliver(sent);
    await deliver(sent);

    expect(handled.map((event) => event.body)).toEqual([expected]);
  });

  it('of XML from Shopify is a string', async () => {
    const { deliver, handled } = await receiverOf(shopify({ format: 'xml' }));

    await deliver('<order/>', {
      'x-shopify-topic': 'orders/paid',
      'x-shopify-event-id': 'e',
      'x-shopify-webhook-id': 'w',
    });

    expect(handled).toMatchObject([{ id: 'w', body: '<order/>' }]);
  });

  it.each([
    ['a form payload', () => github(), 'payload=%7B%22a%22%3A%22Caf%E9%22%7D'],
    ['a form', () => hmac({ ...BARE, body: 'json-or-form' }), 'a=Caf%E9'],
    ['text', () => hmac({ ...BARE, body: 'text' }), Buffer.from('Café', 'latin1')],
  ])('that is %s in Latin-1 is rejected as not being UTF-8', async (_name, provider, sent) => {
    const { deliver, receiver } = await receiverOf(provider());

    await deliver(sent, { 'x-github-event': 'push' });

    expect(receiver.rejections).toEqual([{ kind: 'malformed', reason: 'the body is not UTF-8' }]);
  });

  it.each(['UTF-8', 'utf8', 'ISO-8859-1'])('with Content-Encoding: %s is treated as uncompressed', async (encoding) => {
    const { deliver, types } = await receiverOf(hmac({ ...SHOP, redelivers: false }));

    await deliver({ id: 1, type: 'a' }, { 'content-encoding': encoding });

    expect(types()).toEqual(['a']);
  });

  it('keeps large integers at any depth', () => {
    const inner = String.raw`{"a\\":-9007199254740993,"b":"\" 9007199254740993","c":[1.2345678901234567,1e21,1000000000000000]}`;

    const parsed = parseJson(`${'['.repeat(20_000)}${inner}${']'.repeat(20_000)}`);

    expect(valueAt(parsed, Array(20_000).fill('0'))).toEqual(parseJson(inner));
  });

  it.each([{ id: '$.id' }, { type: '$.type' }, { batch: '$' }] as const)(
    'in an unparsed format cannot be combined with the option %j',
    (option) => {
      expect(() => hmac({ ...BARE, body: 'text', ...option })).toThrow("cannot read fields of a 'text' body");
    },
  );
});

describe('an event without a type field', () => {
  it.each([
    ['event', () => standardWebhooks()],
    ['event', () => svix()],
    ['event', () => hmac({ ...SHOP, id: 'body-hash' })],
    ['trigger', () => zendesk()],
    ['prediction', () => standardWebhooks({ defaultType: 'prediction' })],
    ['bot.done', () => standardWebhooks({ type: '$.event' })],
    ['from-header', () => svix({ type: 'header:X-Kind' })],
  ])('gets the type %s', async (type, provider) => {
    const { deliver, types } = await receiverOf(provider(), [type]);

    await deliver({ event: 'bot.done' }, { 'x-kind': 'from-header' });

    expect(types()).toEqual([type]);
  });

  it("is parked under unhandled: 'park'", async () => {
    const { deliver, receiver } = await receiverOf(standardWebhooks(), ['other'], { unhandled: 'park' });

    await deliver({ id: 'p1', status: 'succeeded' });

    expect(receiver.parked()).toMatchObject([{ parked: { reason: 'no-handler' } }]);
  });

  it('cannot take its type from a signature header', () => {
    expect(() => svix({ type: 'header:svix-signature' })).toThrow('it authenticates');
  });
});
