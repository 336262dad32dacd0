/** Sample values of the headers that a provider's real deliveries always have. Routes and the vendors' SDKs require some of them. */
import { sha256Hex } from '../../lambda/core/inbox/inbox-key.ts';
import { type EpochMs, toEpochSeconds, toIso } from '../../lambda/core/time.ts';
import { readBody } from '../../lambda/identity/parse-body.ts';
import { looksLikeJson } from '../../lambda/providers/engine/form.ts';
import type { AnyPreset } from '../../lambda/providers/engine/preset.ts';
import { textAt } from '../../lambda/providers/engine/read-location.ts';
import { writeTimestamp } from '../../lambda/providers/engine/sign.ts';

type Headers = Readonly<Record<string, string>>;

/** A test delivery. */
interface Sample {
  /** The delivery's ID. */
  readonly id: string;
  readonly body: Uint8Array;
  readonly now: EpochMs;
}

interface SampleFacts extends Sample {
  readonly preset: AnyPreset;
  /** The text at a dotted path of the body. */
  readonly field: (path: string) => string | undefined;
}

/**
 * Builds the provider's usual headers, other than those for the signature, the event ID and the type. None of them
 * affects the event ID.
 */
export function usualHeaders(preset: AnyPreset, { id, body, now }: Sample): Headers {
  const value = readBody(preset, body)?.value;
  const field = (path: string): string | undefined => textAt({ json: path.split('.') }, {}, value);
  const particular = Object.entries(BY_PRESET.get(preset.name)?.({ preset, id, body, now, field }) ?? {});
  return {
    'content-type': contentType(preset, body),
    ...timestampHeader(preset, now),
    // Drop values that are not valid in a header, since they come from the body.
    ...Object.fromEntries(particular.flatMap(([name, text = '']) => (/^[ -~]+$/.test(text) ? [[name, text]] : []))),
  };
}

const FORM_TYPE = 'application/x-www-form-urlencoded';

/** The content type that the body's format and first characters suggest. */
export function contentType({ body: format }: AnyPreset, body: Uint8Array): string {
  const text = Buffer.from(body).toString('utf8');
  if (format === 'json-or-form-payload' && text.startsWith('payload=')) return FORM_TYPE;
  if (format === 'json' || format === 'json-or-form-payload' || looksLikeJson(text)) return 'application/json';
  if (format === 'json-or-form') return FORM_TYPE;
  if (text.trimStart().startsWith('<')) return 'application/xml';
  return format === 'text' ? 'text/plain' : 'application/octet-stream';
}

/**
 * Builds the scheme's timestamp header. Signing overwrites it, but `testReceiver` does not sign deliveries, and the
 * handlers under test may read the header.
 */
function timestampHeader({ scheme }: AnyPreset, now: EpochMs): Headers {
  const timestamp = 'timestamp' in scheme ? scheme.timestamp : undefined;
  const from = timestamp?.from;
  return typeof from === 'object' && 'header' in from
    ? { [from.header]: writeTimestamp(timestamp, toEpochSeconds(now)) }
    : {};
}

const SAMPLE_UUID = '5a3f1c00-0000-4000-8000-00000000000a';

/** Converts a GitLab `object_kind` to its event header: `merge_request` becomes `Merge Request Hook`. */
function gitlabEvent(kind: string | undefined): string {
  if (kind === undefined) return 'System Hook';
  const words = (kind === 'build' ? 'job' : kind).split('_');
  return [...words, 'hook'].map((word) => word.charAt(0).toUpperCase() + word.slice(1)).join(' ');
}

function shopify({ preset, now }: SampleFacts): Headers {
  const prefix = preset.headers.includes('shopify-topic') ? 'shopify' : 'x-shopify';
  return {
    [`${prefix}-api-version`]: '2026-10',
    [`${prefix}-shop-domain`]: 'harbour-tools.myshopify.com',
    [`${prefix}-triggered-at`]: toIso(now),
  };
}

type BuildHeaders = (facts: SampleFacts) => Readonly<Record<string, string | undefined>>;

/** The provider-specific headers, by preset name. */
const BY_PRESET = new Map<string, BuildHeaders>(
  Object.entries({
    'aws-sns': ({ field }) => ({
      'content-type': 'text/plain; charset=UTF-8',
      'x-amz-sns-message-id': field('MessageId'),
      'x-amz-sns-message-type': field('Type'),
      'x-amz-sns-topic-arn': field('TopicArn'),
    }),
    bitbucket: () => ({ 'x-attempt-number': '1' }),
    github: () => ({
      'user-agent': 'GitHub-Hookshot/oncehook',
      'x-github-hook-id': '7004',
      'x-github-hook-installation-target-id': '7003',
      'x-github-hook-installation-target-type': 'repository',
    }),
    gitlab: ({ id, field }) => ({
      'idempotency-key': id,
      'x-gitlab-event': gitlabEvent(field('object_kind')),
      'x-gitlab-event-uuid': id,
      'x-gitlab-instance': 'https://gitlab.example',
      'x-gitlab-webhook-uuid': SAMPLE_UUID,
    }),
    intercom: () => ({ 'intercom-webhook-subscription-id': 'nsub_sample' }),
    'lemon-squeezy': ({ field }) => ({ 'x-event-name': field('meta.event_name') }),
    linear: ({ field, now }) => ({ 'linear-event': field('type'), 'linear-timestamp': String(now) }),
    paypal: ({ id, now }) => ({ 'paypal-transmission-id': id, 'paypal-transmission-time': toIso(now) }),
    postmark: ({ id }) => ({ 'x-pm-webhook-trace-id': id }),
    shopify,
    square: ({ now }) => ({
      'square-environment': 'Sandbox',
      'square-initial-delivery-timestamp': toIso(now),
      'square-subscription-id': 'wbhk_sample',
      'square-version': '2025-10-16',
    }),
    stripe: () => ({ 'content-type': 'application/json; charset=utf-8' }),
    // An earlier release derived the event ID from this token, so different bodies must not share one.
    twilio: ({ id, body }) => ({ 'i-twilio-idempotency-token': sha256Hex(id + sha256Hex(body)).slice(0, 32) }),
    twitch: ({ field }) => ({
      'twitch-eventsub-message-retry': '0',
      'twitch-eventsub-message-type':
        (field('subscription.status') ?? 'enabled') === 'enabled' ? 'notification' : 'revocation',
      'twitch-eventsub-subscription-type': field('subscription.type'),
      'twitch-eventsub-subscription-version': field('subscription.version') ?? '1',
    }),
    zendesk: ({ field }) => ({
      'x-zendesk-account-id': field('account_id') ?? '12345',
      'x-zendesk-webhook-id': '01SAMPLE0000000000000000WH',
    }),
    zoom: ({ id }) => ({ 'x-zm-request-id': id }),
  } satisfies Record<string, BuildHeaders>),
);
