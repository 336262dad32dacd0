import { createHmac } from 'node:crypto';
import { gzipSync } from 'node:zlib';
import { Webhook } from 'standardwebhooks';
import { Stripe } from 'stripe';
import { describe, expect, it } from 'vitest';
import { github, gitlab, hmac, polar, sendgrid, svix } from '../../../../lambda/oncehook.ts';
import { aForwarder, attemptOf, failing, SECRET } from '../../../support/flows/a-forwarder.ts';

describe('a forwarded request', () => {
  it("is queued, sent once for duplicates, and passes Stripe's verifier with its original bytes", async () => {
    const { receiver, requests } = await aForwarder();
    const text = '{ "id": "evt_1",\n "type": "invoice.paid", "n": 9007199254740993.0 }';

    const sent = await Promise.all([receiver.send('shop', text), receiver.send('shop', text)]);
    const outcomes = [...sent, ...(await receiver.drain())].map(({ outcome }) => outcome);

    expect(outcomes).toEqual(['queued', 'queued', 'processed', 'duplicate']);
    expect(requests).toMatchObject([
      { body: Buffer.from(text), headers: { 'content-type': 'application/json; charset=utf-8' } },
    ]);
    expect(Stripe.webhooks.constructEvent(text, requests[0]?.headers['stripe-signature'] ?? '', SECRET).id).toBe(
      'evt_1',
    );
    expect(await attemptOf(requests[0])).toMatchObject({ key: 'shop#evt_1', lock: undefined });
  });

  it("has the provider's headers and the configured ones, and still verifies if a proxy removes Authorization", async () => {
    const options = { headers: { Authorization: { secret: 'gate' }, 'X-Stage': 'live' } };
    const { receiver, requests } = await aForwarder(undefined, {
      provider: github(),
      options,
      secrets: { gate: 'Bearer 1\n' },
    });

    await receiver.send('shop', {}, { id: 'd1', type: 'push', headers: { 'x-github-hook-id': '日本à', cookie: 'a' } });
    await receiver.drain();

    const { authorization, 'user-agent': _, ...headers } = requests[0]?.headers ?? {};
    const body = Buffer.from('{}');
    expect(authorization).toBe('Bearer 1');
    expect(headers).toMatchObject({ 'x-github-delivery': 'd1', 'x-github-event': 'push', 'x-stage': 'live' });
    expect(headers).not.toHaveProperty('cookie');
    expect(Buffer.from(headers['x-github-hook-id'] ?? '', 'latin1').toString()).toBe('日本à');
    expect((await attemptOf({ headers, body })).key).toBe('shop#d1');
    await expect(attemptOf({ headers: { ...headers, 'x-github-event': 'delete' }, body })).rejects.toThrow('altered');
  });

  it.each([
    [svix(), { 'svix-id': 'msg_1' }],
    [gitlab({ proof: 'secret-token' }), { 'x-gitlab-token': SECRET }],
  ])(
    "keeps an ID that the provider signed, and replaces a provider's secret token with the application's secret (case %#)",
    async (provider, headers) => {
      const { receiver, requests } = await aForwarder(undefined, { provider });

      await receiver.send('shop', { type: 'paid' }, { id: 'msg_1' });
      await receiver.drain();

      expect(requests).toMatchObject([{ headers }]);
    },
  );

  it("passes signature verification both when Polar's secret is read as base64 and when it is read as text", async () => {
    const { receiver, requests, send } = await aForwarder(undefined, { provider: polar() });

    await send();
    await receiver.drain();

    const { body, headers } = requests[0] ?? expect.unreachable();
    for (const key of [SECRET, btoa(SECRET)])
      expect(new Webhook(key).verify(body, headers)).toHaveProperty('id', 'evt_1');
  });

  it.each(['wire', 'inflated'] as const)(
    "stays compressed, and its signature covers the bytes that the provider's scheme signs (%s)",
    async (signs) => {
      const provider = hmac({ header: 'x-signature', id: '$.id', signs, redelivers: true });
      const { receiver, requests } = await aForwarder(undefined, { provider });
      const bytes = { inflated: '{"id":"1"}', wire: gzipSync('{"id":"1"}') };

      await receiver.send('shop', bytes.wire, { headers: { 'content-encoding': 'gzip' } });
      await receiver.drain();

      const signature = createHmac('sha256', SECRET).update(bytes[signs]).digest('hex');
      expect(requests).toMatchObject([
        { body: bytes.wire, headers: { 'content-encoding': 'gzip', 'x-signature': signature } },
      ]);
    },
  );

  it('carries one entry of a batch with a Standard Webhooks signature, which is valid even after the test clock advances', async () => {
    const options = { signature: 'standard-webhooks' } as const;
    const { receiver, requests } = await aForwarder(failing(429, { 'retry-after': '3600' }), {
      provider: sendgrid(),
      options,
    });
    const [a, b] = ['a.1', 'b'].map((id) => `{"sg_event_id":"${id}","event":"open","n":9007199254740993}`);

    await receiver.send('shop', gzipSync(`[${a},${b}]`), { headers: { 'content-encoding': 'gzip' } });
    await receiver.drain();

    expect(requests.map(({ body }) => body.toString())).toEqual([a, b, a]);
    expect(new Set(requests.map(({ headers }) => headers['webhook-id'])).size).toBe(2);
    for (const { body, headers } of requests) {
      expect(new Webhook(SECRET).verify(body, headers)).toHaveProperty('event', 'open');
      expect(headers).not.toHaveProperty('content-encoding');
    }
  });
});
