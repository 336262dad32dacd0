/**
 * An intentional difference between a preset's verdict and an official SDK's. Each entry must occur with each of its
 * SDKs, so delete an entry that no longer does.
 */
import { isUtf8 } from 'node:buffer';
import type { Delivery } from './delivery.ts';
import type { OurVerdict } from './ours.ts';

export interface Difference {
  readonly why: string;
  readonly sdks: readonly string[];
  /** The receiver's verdict, which the SDK contradicts. If it is omitted, `when` alone identifies the difference. */
  readonly ours?: OurVerdict;
  readonly when?: (delivery: Delivery) => boolean;
  /** The difference occurs only with certain signature values, so a run may not encounter it. */
  readonly byChance?: true;
}

const header = (name: string, pattern: RegExp) => (delivery: Delivery) => pattern.test(delivery.headers[name] ?? '');
const anyHeader = (pattern: RegExp) => (delivery: Delivery) =>
  Object.values(delivery.headers).some((value) => pattern.test(value));

export const DIFFERENCES: readonly Difference[] = [
  {
    why: 'the SDK has no limit into the future: a delivery could be kept back until its time comes',
    sdks: ['stripe', '@slack/bolt', '@paddle/paddle-node-sdk', '@mux/mux-node', '@hubspot/api-client'],
    ours: 'timestamp_too_new',
  },
  {
    why: 'the SDK takes one value of a header that came twice; another reader may take the other',
    sdks: [
      '@polar-sh/sdk',
      'stripe',
      'standardwebhooks',
      'svix',
      '@slack/bolt',
      '@paddle/paddle-node-sdk',
      '@mux/mux-node',
      '@sendgrid/eventwebhook',
      '@line/bot-sdk',
    ],
    ours: 'repeated_header',
  },
  {
    why: 'the SDK reads a time as far as it is a number, and signs that number instead of the text',
    sdks: ['stripe', 'standardwebhooks', 'svix', '@slack/bolt', '@paddle/paddle-node-sdk', '@mux/mux-node'],
    ours: 'bad_timestamp',
  },
  {
    why: 'the SDK drops a zero before a time, and signs what is left',
    sdks: ['@polar-sh/sdk', 'standardwebhooks', 'svix', '@slack/bolt', '@hubspot/api-client'],
    ours: 'signature_mismatch',
    when: anyHeader(/^0+[1-9]\d{9}/),
  },
  {
    why: 'the SDK cuts a signature at a second equals sign',
    sdks: ['stripe', '@slack/bolt', '@paddle/paddle-node-sdk', '@mux/mux-node'],
    ours: 'malformed_signature',
  },
  {
    why: 'the same beside a false signature: ours has compared that one by then',
    sdks: ['stripe', '@paddle/paddle-node-sdk', '@mux/mux-node'],
    ours: 'signature_mismatch',
    when: anyHeader(/[0-9a-f]{64}=(?:[,;]|$)/),
    byChance: true,
  },
  {
    why: 'the SDK passes over a sign at the end that is not base64, where ours sees a signature of another length',
    sdks: ['@line/bot-sdk'],
    ours: 'signature_mismatch',
    when: anyHeader(/[^\x20-\x7e]$/),
    byChance: true,
  },
  {
    why: 'the SDK passes over what is not base64, so one signature has many spellings',
    sdks: ['@polar-sh/sdk', '@sendgrid/eventwebhook', '@line/bot-sdk', 'sns-validator'],
    ours: 'malformed_signature',
  },
  {
    why: 'the SDK takes a last byte of one hex digit',
    sdks: ['discord-interactions'],
    ours: 'malformed_signature',
    byChance: true,
  },
  {
    why: 'the SDK takes base64url too',
    sdks: ['@line/bot-sdk'],
    ours: 'signature_mismatch',
    when: anyHeader(/[-_]/),
  },
  {
    why: 'the SDK takes an id with a full stop, which could be moved between id and time; the specification forbids it',
    sdks: ['@polar-sh/sdk', 'standardwebhooks', 'svix'],
    ours: 'bad_id',
  },
  {
    why: 'the SDK has no limit to the number of signatures, each of which has to be compared',
    sdks: ['@polar-sh/sdk', 'stripe', 'standardwebhooks', 'svix', '@paddle/paddle-node-sdk', '@mux/mux-node'],
    ours: 'too_many_signatures',
  },
  {
    why: 'the SDK fails on an empty signature, even beside a good one',
    sdks: ['stripe'],
    ours: 'accepted',
    when: header('stripe-signature', /v1=?(,|$)/),
  },
  {
    why: 'the SDK looks at the last signature alone, and there are two while a secret is replaced',
    sdks: ['@paddle/paddle-node-sdk'],
    ours: 'accepted',
    when: header('paddle-signature', /h1=.*;h1=/),
  },
  {
    why: 'the SDK has no verdict on an empty body',
    sdks: ['@octokit/webhooks-methods', '@shopify/shopify-api'],
    ours: 'accepted',
    when: ({ body }) => body.byteLength === 0,
  },
  {
    why: 'the SDK turns the body into text, and bytes that are none are one sign to it: different bodies have one signature',
    sdks: [
      '@polar-sh/sdk',
      'stripe',
      '@octokit/webhooks-methods',
      'svix',
      'twilio',
      '@slack/bolt',
      '@adyen/api-library',
      '@shopify/shopify-api',
      'square',
      'razorpay',
      '@sendgrid/eventwebhook',
      '@paddle/paddle-node-sdk',
      '@mux/mux-node',
      '@hubspot/api-client',
      'sns-validator',
    ],
    when: ({ body }) => !isUtf8(body),
  },
  {
    why: 'the SDK, or JSON.parse before it, loses a byte order mark or fails on it',
    sdks: ['@polar-sh/sdk', 'stripe', '@adyen/api-library', 'sns-validator'],
    when: ({ body }) => Buffer.from(body).subarray(0, 3).equals(Buffer.from('\ufeff')),
  },
];
