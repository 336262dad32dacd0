import { oneOf } from '../core/options.ts';
import { definePreset, hmacScheme, MADE_TEXT, optionsOf } from './engine/define-preset.ts';
import type { KnownTypes, ProviderPreset } from './engine/preset.ts';
import type { ShopifyEventType } from './event-types.ts';

export interface ShopifyOptions {
  /**
   * `webhooks` have headers that begin with `x-shopify-`, the newer `events`, which are configured in the
   * app's TOML, with `shopify-`.
   *
   * @default 'webhooks'
   */
  readonly family?: 'webhooks' | 'events';
  /** The subscription's format. With `xml`, `event.body` is a string and the ID is the webhook ID header. @default 'json' */
  readonly format?: 'json' | 'xml';
}

/**
 * Shopify, both families of headers.
 *
 * - Signature: bare base64 in `…-hmac-sha256`, HMAC-SHA256 over the body with the app's client secret as
 *   text (read in the official SDK, @shopify/shopify-api 13.1.0). A webhook that was made by hand in a
 *   store's settings has another secret. No timestamp is signed, and no header, so topic, shop and ids can
 *   be trusted as far as TLS.
 * - A webhook's event is named by `x-shopify-event-id` with the topic and, where the body has it,
 *   `admin_graphql_api_id`: two subscriptions to one topic deliver one event under one event id (documented), and one event
 *   may concern several objects. Without an event id, which the SDK takes for optional, it is `x-shopify-webhook-id`, which
 *   stays on a retry (second-hand).
 * - Of the newer events, each subscription asks for data of its own, and copies are told by `shopify-webhook-id`
 *   (documented).
 * - Type: the topic, `orders/paid`.
 * - A retry sends the first payload again (documented), so older state may come after newer: order by
 *   `updated_at`. Payloads are full state.
 * - Deadline 5 s in all, 1 s to connect (second-hand); 8 retries within 4 h (documented); after 8 failures
 *   in a row a subscription that the Admin API made is deleted (second-hand). A delivery can be a day late
 *   (documented).
 *
 * @see https://shopify.dev/docs/apps/build/webhooks/subscribe/https
 * @see https://shopify.dev/docs/apps/build/webhooks/ignore-duplicates
 * @see https://shopify.dev/docs/apps/build/events/verify-deliveries
 */
export function shopify(options: ShopifyOptions = {}): ProviderPreset & KnownTypes<ShopifyEventType> {
  const { family, format } = optionsOf('shopify', options, {
    family: oneOf('webhooks', 'events'),
    format: oneOf('json', 'xml'),
  });
  const start = family === 'events' ? 'shopify' : 'x-shopify';
  const topic = { header: `${start}-topic` };
  const eventId = { header: `${start}-event-id` };
  const delivery = { header: `${start}-webhook-id` };
  const byEvent = [
    [eventId, topic, { json: ['admin_graphql_api_id'] }],
    [eventId, topic],
  ];
  return definePreset({
    name: 'shopify',
    scheme: hmacScheme({
      header: `${start}-hmac-sha256`,
      encoding: 'base64',
      secret: {
        ...MADE_TEXT,
        shape: { pattern: '^(?!shp(at|ca|pa)_)', description: 'the client secret, not an access token' },
      },
    }),
    body: format === 'xml' ? 'text' : 'json',
    id: family === 'events' || format === 'xml' ? [delivery, ...byEvent] : [...byEvent, delivery],
    earlierIdRules:
      family === 'events' ? [{ version: 1, id: [...byEvent, delivery], onOtherBody: 'distinct' }] : undefined,
    type: [[topic]],
    eventTime: { from: { header: `${start}-triggered-at` }, unit: 'iso8601' },
    headers: [...HEADERS.map((name) => `${start}-${name}`)],
    deadlineSeconds: 5,
    tags: [['customer', 'id'], ['id'], ['order_id']],
    retryHorizonHours: 4,
    redelivers: true,
  });
}

const HEADERS = [
  'action',
  'api-version',
  'event-id',
  'handle',
  'name',
  'resource-id',
  'shop-domain',
  'sub-topic',
  'topic',
  'triggered-at',
  'webhook-id',
];
