/** Decides what is published for an event or an outbox message. */

import { encodePayload } from '../../core/encoding/json-payload.ts';
import type { InboundEvent } from '../../core/event.ts';
import type { WebhookEvent } from '../../core/handler/handler.ts';
import { Permanent } from '../../core/handler/handler-errors.ts';
import type { Claim } from '../../core/inbox/claim.ts';
import { idempotencyKeyOf } from '../../core/inbox/generation.ts';
import { eventOfMessage, sha256Hex, sourceOfMessage } from '../../core/inbox/inbox-key.ts';
import { tenantOfKey, withoutTenant } from '../../core/inbox/tenant-keys.ts';
import type { MessageName } from '../../core/outbox/outbox-row.ts';
import type { Publication } from '../../core/publication.ts';
import { originalSource } from '../../core/repair.ts';
import { looksLikeJson } from '../../providers/engine/form.ts';
import type { AnyPreset } from '../../providers/engine/preset.ts';
import { plainBodyOf } from '../forward/build-request.ts';
import { withoutSecrets } from './without-secrets.ts';

/**
 * Options of `publish`. For an outbox message, the `event` of each function has the topic as its `type`, the payload as its
 * `body`, and the `source` and `id` of the event that emitted it.
 */
export interface PublishOptions<Body = unknown> {
  /**
   * The `source` of a bus event, or that attribute of a queue's message: 1 to 256 printable characters that do not begin with
   * `aws.`. It cannot be a function, so that a payload cannot impersonate another producer. It does not change the key.
   *
   * @default the source's name
   */
  readonly source?: string | undefined;
  /**
   * The `detail-type` of a bus event, or the attribute `type` of a queue's message: 1 to 128 characters, or a function that
   * returns them. The event is parked if the result is missing or blank, or too long for a bus. It does not change the key.
   *
   * @example type: (event) => event.type.split('.')[0]
   * @default the event's most specific type, such as `workflow_job.queued`, or the message's topic
   */
  readonly type?: string | ((event: WebhookEvent<Body>) => string | undefined) | undefined;
  /**
   * Returns the value to publish as JSON, in place of the provider's payload. The preset's `secretFields` are missing from
   * `event.body`, but not from `event.rawBody`.
   *
   * @example body: (event) => ({ shop: event.headers['x-shopify-shop-domain'], order: event.body })
   * @default the provider's payload, or the message's
   */
  readonly body?: ((event: WebhookEvent<Body>) => unknown) | undefined;
  /**
   * Returns the message group for FIFO queues. A value that SQS would reject, because it has over 128 characters, a space or a
   * character outside ASCII, is replaced by its SHA-256. A tenant's group is always hashed, together with the tenant.
   * Other targets ignore this option.
   *
   * @default an outbox message's group, or else the key
   */
  readonly group?: ((event: WebhookEvent<Body>) => string) | undefined;
}

/** The preset of a published event, or the name of a published message. */
export type Origin =
  | { readonly provider: AnyPreset; readonly message?: undefined }
  | { readonly provider?: undefined; readonly message: MessageName };

/**
 * @param given The event as a handler would get it, after the rule's `schema`.
 * @throws The error of an option, `Permanent` for an invalid type, or OncehookError `INVALID_WORK` if the body has no JSON form.
 */
export async function buildPublication(
  claim: Pick<Claim, 'event' | 'generation'>,
  given: WebhookEvent<never>,
  { provider, message }: Origin,
  options: PublishOptions<never>,
): Promise<Publication> {
  const event = { ...given, ...(message && emitterOf(message)), body: withoutSecrets(given.body, provider) };
  // The raw body still has the secrets, so `body: (event) => event` must not include it.
  Object.defineProperty(event, 'rawBody', { enumerable: false });
  const key = message === undefined ? idempotencyKeyOf(claim.event.key, claim.generation) : sha256Hex(message.id);
  const { source = event.source, type = event.type, body, group } = options;
  return {
    key,
    source,
    tenant: tenantOfKey(claim.event.key),
    type: typeof type === 'string' ? type : requireType(type(event)),
    eventId: event.id,
    body:
      body === undefined
        ? await payloadOf(claim.event, withoutSecrets(claim.event.body, provider), provider?.body)
        : toJson(await body(event), 'publish(): the result of the body option'),
    group: () => (group === undefined ? (message?.group ?? key) : requireGroup(group(event))),
  };
}

function emitterOf({ id }: MessageName): Pick<WebhookEvent, 'source' | 'id'> {
  const source = sourceOfMessage(id);
  return { source: withoutTenant(originalSource(source)), id: eventOfMessage(id).slice(source.length + 1) };
}

/** The provider's own text if it is the JSON of exactly `body`. Otherwise `body` is serialized. */
async function payloadOf(event: InboundEvent, body: unknown, format: AnyPreset['body'] = 'json'): Promise<string> {
  const isWholeBody = body === event.body && event.itemIndex === undefined && event.packedBody === undefined;
  if (isWholeBody && format !== 'text' && format !== 'raw') {
    const text = new TextDecoder().decode(await plainBodyOf(event));
    if (looksLikeJson(text)) return text;
  }
  return toJson(body, 'publish(): the body');
}

const toJson = (value: unknown, name: string): string =>
  encodePayload(value instanceof Uint8Array ? Buffer.from(value).toString('base64') : value, name);

function requireGroup(group: unknown): string {
  if (typeof group === 'bigint' || Number.isSafeInteger(group)) return String(group);
  if (typeof group === 'string' && group !== '') return group;
  throw invalidResult(group, 'the group option must synchronously return a non-empty string');
}

function requireType(type: unknown): string {
  if (typeof type === 'string' && type.trim() !== '') return type;
  throw invalidResult(type, 'the type option must synchronously return a string that is not blank');
}

function invalidResult(result: unknown, message: string): Permanent {
  // An async function's rejection must not end the process.
  if (result instanceof Promise) result.catch(() => {});
  return new Permanent(message);
}
