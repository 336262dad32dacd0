import { constants } from 'node:buffer';
import { stringifyJson } from '../../core/encoding/json.ts';
import type { InboundEvent } from '../../core/event.ts';
import type { Claim } from '../../core/inbox/claim.ts';
import { idempotencyKeyOf } from '../../core/inbox/generation.ts';
import type { PostRequest } from '../../core/ports.ts';
import { type EpochMs, plus, toEpochSeconds } from '../../core/time.ts';
import { inflate } from '../../identity/inflate.ts';
import type { AnyPreset } from '../../providers/engine/preset.ts';
import { signDelivery } from '../../providers/engine/sign.ts';
import type { ForwardScheme } from './choose-scheme.ts';
import type { ForwardSettings } from './options.ts';
import { FORWARD_HEADER, type ForwardedAttempt, signForwardHeader } from './protocol/forward-header.ts';
import { signRequest } from './sign-request.ts';

type Headers = PostRequest['headers'];
type Content = Pick<PostRequest, 'headers' | 'body'>;

/**
 * Headers that a deployed proxy may not know. The forwarding header does not cover them, or a proxy that passes on a
 * fixed list of headers would make `db.route` reject every event. Add any header that an existing preset starts to keep.
 */
const OPTIONAL_HEADERS = [
  'intercom-webhook-subscription-id',
  'linear-timestamp',
  'shopify-order-id',
  'shopify-product-id',
  'shopify-test',
  'square-subscription-id',
  'square-version',
  'twitch-eventsub-subscription-is-batching-enabled',
  'webhook-api-version',
  'x-amz-sns-message-id',
  'x-amz-sns-message-type',
  'x-amz-sns-subscription-arn',
  'x-amz-sns-topic-arn',
  'x-github-enterprise-host',
  'x-github-enterprise-version',
  'x-home-region',
  'x-hub-signature',
  'x-pm-webhook-event-id',
  'x-pm-webhook-trace-id',
  'x-shopify-order-id',
  'x-shopify-product-id',
  'x-shopify-test',
  'x-square-signature',
  'x-zm-request-id',
];

/** The route to call, with the values of its secrets. */
export interface Route extends Pick<ForwardSettings, 'signature'> {
  /** The URL exactly as the user wrote it, because some schemes sign it. */
  readonly url: string;
  readonly scheme: ForwardScheme;
  readonly provider: Pick<AnyPreset, 'body' | 'batch' | 'otherSignatures' | 'retryHeaders'>;
  readonly secret: string;
  readonly headers: Headers;
}

/** Builds the request that the provider would send now, plus `Idempotency-Key` and the forwarding header. */
export async function buildRequest(
  route: Route,
  { event, generation }: Pick<Claim, 'event' | 'generation'>,
  attempt: ForwardedAttempt,
  now: EpochMs,
): Promise<Content & Pick<PostRequest, 'url'>> {
  const { scheme, secret, url } = route;
  const content = await contentOf(event, route);
  const idempotencyKey = idempotencyKeyOf(attempt.key, generation);
  const idHeader = route.signature === 'provider' && 'idHeader' in scheme ? scheme.idHeader : undefined;
  const delivery = {
    // The entries of one delivery share its ID, so a route that deduplicates by that would keep only the first.
    id: (event.itemIndex === undefined ? event.headers[idHeader ?? ''] : undefined) ?? idempotencyKey,
    // Rounded down, because some verifiers reject a time in the future.
    timestamp: toEpochSeconds(plus(now, -(now % 1000))),
    body: scheme.signs === 'inflated' ? await plainBodyOf(event) : content.body,
    url,
  };
  const signed = signRequest(scheme, secret, delivery);
  const otherSchemes = route.signature === 'provider' ? (route.provider.otherSignatures ?? []) : [];
  const headers = asBytes({
    'user-agent': 'oncehook',
    // Body parsers skip a request without a content type.
    ...(/[{[]/.test(String.fromCharCode(content.body[0] ?? 0)) && { 'content-type': 'application/json' }),
    ...content.headers,
    ...Object.fromEntries(otherSchemes.flatMap((other) => Object.entries(signDelivery(other, secret, delivery)))),
    ...route.headers,
    ...signed.headers,
    'idempotency-key': idempotencyKey,
  });
  // Proxies replace the user agent and consume their own credentials, so the forwarding header covers neither.
  const covered = Object.entries(headers).filter(
    ([name]) => name !== 'user-agent' && !OPTIONAL_HEADERS.includes(name) && !Object.hasOwn(route.headers, name),
  );
  const forwarding = signForwardHeader(attempt, { headers: Object.fromEntries(covered), body: content.body }, secret);
  return { url: signed.url, body: content.body, headers: { ...headers, [FORWARD_HEADER]: forwarding } };
}

async function contentOf(event: InboundEvent, { signature, provider }: Route): Promise<Content> {
  // A custom preset may keep headers that describe the provider's connection, not this one.
  const { host: _host, 'content-length': _length, 'content-encoding': _encoding, ...kept } = event.headers;
  const headers = asFirstAttempt(kept, provider);
  if (event.itemIndex !== undefined) {
    return {
      headers: { ...headers, 'content-type': 'application/json' },
      body: Buffer.from(
        stringifyJson(signature === 'provider' && provider.batch !== undefined ? [event.body] : event.body),
      ),
    };
  }
  // Standard Webhooks libraries verify text.
  if (signature === 'standard-webhooks') return { headers, body: await plainBodyOf(event) };
  const { contentEncoding, rawBody: body } = event;
  return {
    headers: contentEncoding === undefined ? headers : { ...headers, 'content-encoding': contentEncoding },
    body,
  };
}

/**
 * Removes or resets the headers that mark a delivery as a retry. The provider's retries were attempts to reach
 * Oncehook, and a route that skips retries would lose an event that it never applied.
 *
 * The counters of Twitch and Bitbucket are reset, because every real delivery has them, and some routes always parse
 * them.
 */
const asFirstAttempt = (headers: Headers, { retryHeaders = {} }: Route['provider']): Headers =>
  Object.fromEntries(
    Object.entries(headers).flatMap(([name, received]) => {
      const value = Object.hasOwn(retryHeaders, name) ? retryHeaders[name] : received;
      return typeof value === 'string' ? [[name, value]] : [];
    }),
  );

/** Decompresses the body. The size limit is not checked again, because it was enforced when the event was received. */
export async function plainBodyOf({ rawBody, contentEncoding }: InboundEvent): Promise<Uint8Array> {
  const plain = await inflate(rawBody, contentEncoding, constants.MAX_STRING_LENGTH);
  if (plain.kind !== 'inflated') throw new Error(`The stored body cannot be decompressed (${plain.kind}).`);
  return plain.bytes;
}

/**
 * Encodes header values as UTF-8 bytes. Node.js sends one byte per character of a header, and rejects characters beyond
 * Latin-1.
 */
export const asBytes = (headers: Headers): Headers =>
  Object.fromEntries(Object.entries(headers).map(([name, value]) => [name, Buffer.from(value).toString('latin1')]));
