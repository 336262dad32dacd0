import { createHmac } from 'node:crypto';
import { describe, expect, it, onTestFinished } from 'vitest';
import { decodeSource, encodeSource } from '../../../../lambda/authoring/source-snapshot.ts';
import { ruleFor } from '../../../../lambda/identity/rule-for.ts';
import {
  type AnyPreset,
  awsSns,
  bitbucket,
  defineSources,
  forward,
  github,
  intercom,
  linear,
  microsoftGraph,
  plaid,
  polar,
  postmark,
  revenueCat,
  shopify,
  slack,
  square,
  stripe,
  twilio,
  twitch,
  zoom,
} from '../../../../lambda/oncehook.ts';
import { testReceiver } from '../../../../packages/local/testing/test-receiver.ts';
import { aForwarder, attemptOf, publicUrlFor, SECRET } from '../../../support/flows/a-forwarder.ts';

type Headers = Readonly<Record<string, string>>;

const BODY = {
  id: '1',
  type: 'a',
  topic: 'a',
  event: 'a',
  Type: 'Notification',
  subscription: { type: 'a' },
};

/** The request that the route gets for one delivery. */
async function forwarded(provider: AnyPreset, headers: Headers, signature?: 'standard-webhooks') {
  const { receiver, requests, url } = await aForwarder(undefined, {
    provider,
    options: { signature: signature ?? 'provider' },
  });
  await receiver.send('shop', BODY, { type: 'a', headers });
  await receiver.drain();
  return { url, ...(requests[0] ?? expect.unreachable()) };
}

describe("the provider's informational headers", () => {
  it.each<[string, AnyPreset, 'standard-webhooks'?]>([
    ['x-shopify-test x-shopify-order-id x-shopify-product-id', shopify()],
    ['webhook-api-version', polar()],
    ['x-github-enterprise-host x-github-enterprise-version', github()],
    ['square-subscription-id square-version square-initial-delivery-timestamp', square()],
    ['intercom-webhook-subscription-id', intercom()],
    ['twitch-eventsub-subscription-is-batching-enabled', twitch()],
    ['x-zm-request-id', zoom()],
    ['x-home-region i-twilio-idempotency-token', twilio()],
    ['linear-timestamp', linear(), 'standard-webhooks'],
    ['x-pm-webhook-trace-id', postmark(), 'standard-webhooks'],
    ['x-amz-sns-message-id x-amz-sns-message-type x-amz-sns-subscription-arn', awsSns(), 'standard-webhooks'],
  ])('reach the route without credentials or proxy headers: %s', async (names, provider, signature) => {
    const sent = Object.fromEntries(names.split(' ').map((name) => [name, 'true']));
    const others = { authorization: 'hunter2', cookie: 'hunter2', 'x-forwarded-for': 'hunter2' };

    const { headers } = await forwarded(provider, { ...sent, ...others }, signature);

    expect(headers).toMatchObject(sent);
    expect(Object.values(headers)).not.toContain('hunter2');
  });
});

describe("headers about the provider's own retries", () => {
  const cases: [name: string, provider: AnyPreset, onFirstAttempt?: string][] = [
    ['x-slack-retry-num', slack()],
    ['x-slack-retry-reason', slack()],
    ['square-retry-number', square()],
    ['square-retry-reason', square()],
    ['x-zoom-retry-num', zoom()],
    ['x-zoom-retry-reason', zoom()],
    ['x-pm-retries-remaining', postmark()],
    ['twitch-eventsub-message-retry', twitch(), '0'],
    ['x-attempt-number', bitbucket(), '1'],
  ];

  it.each(cases)('look like a first attempt to the route: %s', async (name, provider, onFirstAttempt) => {
    const signature = provider.name === 'postmark' ? 'standard-webhooks' : undefined;

    expect((await forwarded(provider, { [name]: '2' }, signature)).headers[name]).toBe(onFirstAttempt);
  });

  it.each(cases)('reach a handler unchanged: %s', async (name, provider) => {
    const seen: unknown[] = [];
    const on = { '*': async ({ headers }: { readonly headers: Headers }) => void seen.push(headers[name]) };
    const receiver = await testReceiver({
      sources: defineSources({ shop: { provider, on, ...publicUrlFor(provider) } }),
    });
    onTestFinished(() => receiver.close());

    await receiver.send('shop', BODY, { type: 'a', headers: { [name]: '2' } });
    await receiver.drain();

    expect(seen).toEqual(['2']);
  });

  it("are removed, so a route that ignores Slack's retries still applies an event whose first attempt failed", async () => {
    let applied = 0;
    const { receiver, requests } = await aForwarder(
      (response, count) => {
        if (count === 1) return response.writeHead(500).end();
        if (requests.at(-1)?.headers['x-slack-retry-num'] === undefined) applied += 1;
        return response.end();
      },
      { provider: slack() },
    );
    const body = { type: 'event_callback', event_id: 'Ev1', event: { type: 'message' } };

    await receiver.send('shop', body);
    await receiver.send('shop', body, { headers: { 'x-slack-retry-num': '1' } });
    await receiver.drain();

    expect(applied).toBe(1);
  });
});

describe("the provider's legacy signature headers on a forwarded request", () => {
  it("include GitHub's SHA-1 header, which db.route accepts", async () => {
    const request = await forwarded(github(), {});

    const digest = createHmac('sha1', SECRET).update(request.body).digest('hex');
    expect(request.headers['x-hub-signature']).toBe(`sha1=${digest}`);
    expect((await attemptOf(request)).key).toMatch(/^shop#/);
  });

  it("include Square's SHA-1 header", async () => {
    const { headers, body, url } = await forwarded(square(), {});

    expect(headers['x-square-signature']).toBe(createHmac('sha1', SECRET).update(url).update(body).digest('base64'));
  });

  it('are omitted if forward uses the Standard Webhooks signature', async () => {
    expect((await forwarded(github(), {}, 'standard-webhooks')).headers).not.toHaveProperty('x-hub-signature');
  });
});

describe('a proxy that passes on only a fixed list of headers', () => {
  it.each<[string, AnyPreset, 'standard-webhooks'?]>([
    ['x-hub-signature x-github-enterprise-host x-github-enterprise-version', github()],
    ['x-square-signature square-subscription-id square-version', square()],
    ['x-shopify-test x-shopify-order-id x-shopify-product-id', shopify()],
    ['webhook-api-version', polar()],
    ['shopify-test shopify-order-id shopify-product-id', shopify({ family: 'events' })],
    ['intercom-webhook-subscription-id', intercom()],
    ['twitch-eventsub-subscription-is-batching-enabled', twitch()],
    ['x-zm-request-id', zoom()],
    ['x-home-region', twilio(), 'standard-webhooks'],
    ['linear-timestamp', linear(), 'standard-webhooks'],
    ['x-pm-webhook-event-id x-pm-webhook-trace-id', postmark(), 'standard-webhooks'],
    [
      'x-amz-sns-message-id x-amz-sns-message-type x-amz-sns-subscription-arn x-amz-sns-topic-arn',
      awsSns(),
      'standard-webhooks',
    ],
  ])('may drop %s', async (list, provider, signature) => {
    const names = list.split(' ');
    const kept = names.filter((name) => provider.headers.includes(name));
    const request = await forwarded(provider, Object.fromEntries(kept.map((name) => [name, '1'])), signature);
    expect(Object.keys(request.headers)).toEqual(expect.arrayContaining(names));

    const headers = Object.fromEntries(Object.entries(request.headers).filter(([name]) => !names.includes(name)));

    expect((await attemptOf({ ...request, headers })).key).toMatch(/^shop#/);
  });
});

describe('a control message', () => {
  const route = forward('https://app.example.com/', { secret: 'app', signature: 'standard-webhooks' });
  const handler = async () => {};

  /**
   * Returns whether a rule forwards the type, or `undefined` if no rule matches. Also asserts that the source's encoded
   * snapshot agrees on whether a rule matches.
   */
  function isForwarded(provider: AnyPreset, type: string, on: Readonly<Record<string, typeof route>>) {
    const source = defineSources({ shop: { provider, on, ...publicUrlFor(provider) } }).get('shop');
    const event = { types: [type] as const, itemIndex: undefined };
    const rule = ruleFor(source ?? expect.unreachable(), event);
    const deployed = decodeSource(encodeSource(source ?? expect.unreachable())) ?? expect.unreachable();
    expect(ruleFor(deployed, event) === undefined).toBe(rule === undefined);
    return rule && rule.isForwarded === true;
  }

  it.each([
    ['reauthorizationRequired', microsoftGraph()],
    ['subscriptionRemoved', microsoftGraph()],
    ['missed', microsoftGraph()],
    ['meta', github()],
    ['TEST', revenueCat()],
    ['revocation', twitch()],
    ['UnsubscribeConfirmation', awsSns()],
    ['ITEM.WEBHOOK_UPDATE_ACKNOWLEDGED', plaid()],
    ['com.twilio.eventstreams.test-event', twilio()],
  ])('of type %s matches a wildcard rule that forwards, but not a wildcard rule with a handler', (type, provider) => {
    expect(isForwarded(provider, type, { '*': route })).toBe(true);
    expect(isForwarded(provider, type, { '*': handler })).toBeUndefined();
  });

  it.each([
    ['ping', github()],
    ['ping', intercom()],
    ['diagnostics:ping', bitbucket()],
    ['v2.core.event_destination.ping', stripe()],
    ['app_rate_limited', slack()],
  ])('of type %s is forwarded only by a rule for its exact type', (type, provider) => {
    expect(isForwarded(provider, type, { '*': route })).toBeUndefined();
    expect(isForwarded(provider, type, { [type]: route })).toBe(true);
  });

  it('goes to a forwarding wildcard even if a more specific wildcard has a handler', () => {
    expect(isForwarded(plaid(), 'ITEM.WEBHOOK_UPDATE_ACKNOWLEDGED', { '*': route, 'ITEM.*': handler })).toBe(true);
  });

  it('reaches the route once', async () => {
    const { receiver, requests } = await aForwarder(undefined, { provider: twitch() });
    const revocation = { subscription: { type: 'channel.follow', status: 'authorization_revoked' } };

    await receiver.send('shop', revocation, { id: 'm1' });
    await receiver.send('shop', revocation, { id: 'm1' });
    await receiver.drain();

    expect(requests.map(({ body }) => JSON.parse(body.toString()))).toEqual([revocation]);
  });
});
