/** The official SDKs that parse events or require headers, each called as a route would call it. */
import assert from 'node:assert/strict';
import { parse as parseForm } from 'node:querystring';
import AdyenNotification from '@adyen/api-library/lib/src/notification/notificationRequest.js';
import { LinearWebhookClient } from '@linear/sdk/webhooks';
import { Mux } from '@mux/mux-node';
import { NodeRuntime, Webhooks as PaddleWebhooks } from '@paddle/paddle-node-sdk';
import { webhooks as polarWebhooks } from '@polar-sh/sdk/2026-10';
import '@shopify/shopify-api/adapters/web-api';
import { ApiVersion, LogSeverity, shopifyApi } from '@shopify/shopify-api';
import { App, LogLevel } from '@slack/bolt';
import { serialization as squareModels } from 'square';
import { Webhook } from 'standardwebhooks';
import { Stripe } from 'stripe';
import { Webhook as SvixWebhook } from 'svix';
import { validateRequest } from 'twilio/lib/webhooks/webhooks.js';
import * as presets from '../../../lambda/oncehook.ts';

/** A request as an application's route receives it. */
export interface RouteInput {
  readonly text: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly url: string;
}

/** An SDK with the preset whose samples it parses. */
export interface Parser {
  readonly sdk: string;
  readonly preset: presets.AnyPreset;
  /** Returns the event type that the SDK read, or throws. */
  readonly typeOf: (input: RouteInput) => unknown;
}

/**
 * A secret that is valid for every preset here. It can be read as text, and the part after the prefix as base64 or, for
 * Adyen, as hex.
 */
export const SECRET = `whsec_${'1a'.repeat(32)}`;

NodeRuntime.initialize();
const stripeSdk = new Stripe('sk_test_never_used');
const muxSdk = new Mux({ tokenId: 'unused', tokenSecret: 'unused' });
const shopifySdk = shopifyApi({
  apiKey: 'unused',
  apiSecretKey: SECRET,
  apiVersion: ApiVersion.July25,
  hostName: 'hooks.example',
  isEmbeddedApp: false,
  logger: { level: LogSeverity.Error },
});

/** Paddle's SDK copies required fields without checking them, so a missing one becomes `undefined`. */
function assertComplete(value: unknown, path: string): void {
  assert.notEqual(typeof value, 'undefined', `${path} is missing`);
  if (typeof value !== 'object' || value === null) return;
  for (const [name, field] of Object.entries(value)) assertComplete(field, `${path}.${name}`);
}

const shopifyParser = (family: 'webhooks' | 'events'): Parser => ({
  sdk: '@shopify/shopify-api',
  preset: presets.shopify({ family }),
  async typeOf({ text, headers, url }) {
    const rawRequest = new Request(url, { method: 'POST', headers: { ...headers } });
    const result = await shopifySdk.webhooks.validate({ rawBody: text, rawRequest });
    assert.ok(result.valid, JSON.stringify(result));
    return result.topic.toLowerCase().replace('_', '/');
  },
});

/** The type of the event that reaches a Bolt listener. */
async function boltEventType({ text }: RouteInput): Promise<string | undefined> {
  let type: string | undefined;
  const app = new App({
    signingSecret: SECRET,
    authorize: async () => ({ botToken: 'unused', botId: 'B0', botUserId: 'U0' }),
    logLevel: LogLevel.ERROR,
  });
  app.event(/./, async ({ event }) => {
    type = event.type;
  });
  await app.processEvent({ body: JSON.parse(text), ack: async () => {} });
  return type;
}

const typeIn = (event: unknown): unknown => Reflect.get(Object(event), 'type');

export const PARSERS: readonly Parser[] = [
  {
    sdk: '@adyen/api-library',
    preset: presets.adyen(),
    typeOf: ({ text }) => new AdyenNotification.default(JSON.parse(text)).notificationItems?.[0]?.eventCode,
  },
  {
    sdk: '@linear/sdk',
    preset: presets.linear(),
    typeOf({ text, headers }) {
      const client = new LinearWebhookClient(SECRET);
      const event = client.parseData(Buffer.from(text), headers['linear-signature'] ?? '', headers['linear-timestamp']);
      assert.equal(headers['linear-event'], event.type);
      return `${event.type}.${event.action}`;
    },
  },
  {
    sdk: '@mux/mux-node',
    preset: presets.mux(),
    typeOf: async ({ text, headers }) => (await muxSdk.webhooks.unwrap(text, { ...headers }, SECRET)).type,
  },
  {
    sdk: '@paddle/paddle-node-sdk',
    preset: presets.paddle(),
    async typeOf({ text, headers }) {
      const event = await new PaddleWebhooks().unmarshal(text, SECRET, headers['paddle-signature'] ?? '');
      assertComplete(event, 'event');
      return event.eventType;
    },
  },
  {
    sdk: '@polar-sh/sdk',
    preset: presets.polar(),
    typeOf: async ({ text, headers }) => (await polarWebhooks.validateEvent(text, { ...headers }, SECRET)).type,
  },
  shopifyParser('webhooks'),
  shopifyParser('events'),
  { sdk: '@slack/bolt', preset: presets.slack(), typeOf: boltEventType },
  {
    sdk: 'square',
    preset: presets.square(),
    typeOf({ text }) {
      const event = JSON.parse(text);
      const model =
        event.type === 'payment.created' ? squareModels.PaymentCreatedEvent : squareModels.PaymentUpdatedEvent;
      // Allow unknown keys, as the SDK's own client does. Its models lack some webhook fields, such as a payment's
      // `version`.
      return model.parseOrThrow(event, { unrecognizedObjectKeys: 'passthrough' }).type;
    },
  },
  {
    sdk: 'standardwebhooks',
    preset: presets.standardWebhooks(),
    typeOf: ({ text, headers }) => typeIn(new Webhook(SECRET).verify(text, { ...headers })),
  },
  {
    sdk: 'stripe',
    preset: presets.stripe(),
    typeOf({ text, headers: { 'stripe-signature': signature = '' } }) {
      const isThin = JSON.parse(text).object === 'v2.core.event';
      const event = isThin
        ? stripeSdk.parseEventNotification(text, signature, SECRET)
        : stripeSdk.webhooks.constructEvent(text, signature, SECRET);
      return event.type;
    },
  },
  {
    sdk: 'svix',
    preset: presets.svix(),
    typeOf({ text, headers }) {
      new SvixWebhook(SECRET).verify(text, { ...headers });
      return typeIn(JSON.parse(text));
    },
  },
  {
    sdk: 'twilio',
    preset: presets.twilio(),
    typeOf({ text, headers, url }) {
      // Express parses a form only under this content type.
      assert.equal(headers['content-type'], 'application/x-www-form-urlencoded');
      const fields = parseForm(text);
      assert.ok(validateRequest(SECRET, headers['x-twilio-signature'] ?? '', url, fields));
      return fields['SmsStatus'] ?? fields['CallStatus'];
    },
  },
];
