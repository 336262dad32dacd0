import { parseJson, stringifyJson } from '../core/encoding/json.ts';
import { type Batching, type FoundEvents, findEvents, isBatchBody } from '../providers/engine/batch.ts';
import { formFields, formObject, looksLikeJson } from '../providers/engine/form.ts';
import type { BodyFormat, ProviderPreset } from '../providers/engine/preset.ts';

export type ParsedBody =
  /** `events` has the entries of a batch, or the body of a single event. */
  | { readonly kind: 'parsed'; readonly events: FoundEvents; readonly isBatch: boolean; readonly value: unknown }
  /** `reason` is only logged. */
  | { readonly kind: 'malformed'; readonly reason: string };

/**
 * Serializes the payload that a verifier decoded. The first attempt parses these bytes too, so that all attempts see
 * the same value.
 */
export function encodePayload(payload: unknown): Uint8Array | undefined | 'not-json' {
  try {
    if (payload instanceof Promise || payload instanceof Uint8Array) return 'not-json';
    return payload === undefined ? undefined : Buffer.from(stringifyJson(payload));
  } catch {
    return 'not-json';
  }
}

/**
 * Parses the events of a delivery.
 *
 * @param bytes The decompressed body.
 * @param decoded The verifier's payload, which replaces the body.
 */
export function parseBody(
  provider: Pick<ProviderPreset, 'body'> & Batching,
  bytes: Uint8Array,
  decoded?: Uint8Array,
): ParsedBody {
  const body = decoded === undefined ? decodeBody(provider.body, bytes) : decodeBody('json', decoded);
  if ('reason' in body) return { kind: 'malformed', reason: body.reason };
  const events = findEvents(provider, body.value);
  return events === undefined
    ? { kind: 'malformed', reason: 'the body has no list of events' }
    : { kind: 'parsed', events, isBatch: isBatchBody(provider, body.value), value: body.value };
}

/**
 * Parses the whole body. Returns `undefined` if it is not in the preset's format.
 *
 * The preset and the signed bytes determine the format, and `Content-Type` is ignored. Some senders post JSON as
 * text/plain, and an unsigned header must not be able to change how an event is read.
 */
export function readBody(
  provider: Pick<ProviderPreset, 'body'>,
  bytes: Uint8Array,
): { readonly value: unknown } | undefined {
  const body = decodeBody(provider.body, bytes);
  return 'reason' in body ? undefined : body;
}

function decodeBody(format: BodyFormat, bytes: Uint8Array): { readonly value: unknown } | { readonly reason: string } {
  // A copy, so that a handler cannot change the bytes that are queued for its retry.
  if (format === 'raw') return { value: new Uint8Array(bytes) };
  try {
    const text = UTF_8.decode(bytes);
    if (format === 'text') return { value: text };
    if (format === 'json-or-form' && text !== '' && !looksLikeJson(text)) return { value: formObject(text) };
    const isForm = format === 'json-or-form-payload' && text.startsWith(FORM_START);
    return { value: parseJson(isForm ? (formFields(text)[0]?.[1] ?? '') : text) };
  } catch (error) {
    return { reason: error instanceof SyntaxError ? 'the body is not JSON' : 'the body is not UTF-8' };
  }
}

/** The JSON in a body, which a form holds percent-encoded. */
export function jsonBytesOf(format: BodyFormat, bytes: Uint8Array): Uint8Array {
  if (format !== 'json-or-form-payload') return bytes;
  // The decoder removes a byte order mark, of three bytes.
  const textOf = (part: Uint8Array): string => new TextDecoder().decode(part);
  if (!textOf(bytes.subarray(0, FORM_START.length + 3)).startsWith(FORM_START)) return bytes;
  return Buffer.from(new URLSearchParams(textOf(bytes)).get('payload') ?? '');
}

const UTF_8 = new TextDecoder('utf-8', { fatal: true });

/** Valid JSON never starts with this prefix. */
const FORM_START = 'payload=';
