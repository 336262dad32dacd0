import { assertNever } from '../../core/assert-never.ts';
import type { EpochSeconds } from '../../core/time.ts';
import { UserError } from '../../core/user-error.ts';
import { computeSignature, type DigestScheme } from './digest.ts';
import type { Scheme, SignatureFormat, SignedTimestamp } from './scheme.ts';
import { decodeSecret } from './secret-key.ts';
import { readsBodyFirst } from './signed-headers.ts';
import { readSignedBody } from './unverified-body.ts';

/** The parts of a delivery that a provider may sign. */
export interface UnsignedDelivery {
  /** The message ID. It is sent in a header only if the scheme signs it. */
  readonly id: string;
  readonly timestamp: EpochSeconds;
  /** The body, before or after compression as {@link Scheme.signs} specifies. */
  readonly body: Uint8Array;
  /** @default 'POST' */
  readonly method?: string;
  /** The webhook URL, for schemes that sign it. */
  readonly url?: string | undefined;
}

/** Explains why only the provider can sign for this scheme, or returns `undefined` if the secret is enough. */
export const whyUnsignable = (scheme: Scheme): string | undefined =>
  scheme.kind === 'public-key'
    ? 'the provider signs with a private key that only it has; the secret here is its public key'
    : undefined;

/**
 * Returns the signature headers that the provider would send, for `oncehook send` and for tests. Verification code
 * never imports this. For a scheme whose signature is in the body, also use {@link signBody}.
 *
 * @returns Only the headers that the scheme verifies, with lower-case names. There is no content type or event type.
 * @throws UserError if the secret is empty or cannot be decoded, or if the scheme needs a private key (see
 * {@link whyUnsignable}).
 */
export function signDelivery(scheme: Scheme, secret: string, delivery: UnsignedDelivery): Record<string, string> {
  const key = keyOf(scheme, secret);
  if (scheme.kind === 'token') return { [scheme.header]: secret };
  assertSignable(scheme);
  const timestamp = writeTimestamp(scheme.timestamp, delivery.timestamp);
  const headers: Record<string, string> = {};
  if (scheme.header !== undefined) headers[scheme.header] = signatureOf(scheme, key, delivery, timestamp);
  if (scheme.idHeader !== undefined) headers[scheme.idHeader] = delivery.id;
  const from = scheme.timestamp?.from;
  if (typeof from === 'object' && 'header' in from) headers[from.header] = timestamp;
  return headers;
}

/** A value that goes into a body before it is sent. */
export interface BodyStamp {
  readonly path: readonly string[];
  readonly value: string | number;
}

/**
 * Returns the values that a scheme needs inside the body: the timestamp, and the signature if it is not in a header.
 * Most schemes need none.
 *
 * @throws UserError as {@link signDelivery} does.
 */
export function signBody(scheme: Scheme, secret: string, delivery: UnsignedDelivery): readonly BodyStamp[] {
  const key = keyOf(scheme, secret);
  if (scheme.kind === 'token') return [];
  assertSignable(scheme);
  const timestamp = writeTimestamp(scheme.timestamp, delivery.timestamp);
  const from = scheme.timestamp?.from;
  // Mailgun, whose signature is also in the body, writes the time as a string. Other providers write a number.
  const time = scheme.field === undefined && scheme.timestamp?.unit !== 'iso8601' ? Number(timestamp) : timestamp;
  return [
    ...(typeof from === 'object' && 'json' in from ? [{ path: from.json, value: time }] : []),
    ...(scheme.field === undefined
      ? []
      : [{ path: scheme.field, value: signatureOf(scheme, key, delivery, timestamp) }]),
  ];
}

function keyOf(scheme: Scheme, secret: string): Uint8Array {
  const key = decodeSecret(scheme.secret, secret);
  if (key !== undefined) return key;
  throw new UserError(`the secret is empty or not ${scheme.secret.encoding}`);
}

function assertSignable(scheme: Scheme): asserts scheme is DigestScheme {
  const why = whyUnsignable(scheme);
  if (why !== undefined) throw new UserError(why);
}

/** Returns the signature in the provider's format. */
function signatureOf(scheme: DigestScheme, key: Uint8Array, delivery: UnsignedDelivery, timestamp: string): string {
  const read = readsBodyFirst(scheme) ? readSignedBody(delivery.body) : undefined;
  const from = scheme.timestamp?.from;
  // A timestamp that belongs in the body may not have been written yet.
  const fieldAt = (path: readonly string[]): string | undefined =>
    typeof from === 'object' && 'json' in from && `${from.json}` === `${path}` ? timestamp : read?.(path);
  const signature = computeSignature(scheme, key, { method: 'POST', ...delivery, timestamp, fieldAt });
  return writeSignature(scheme.format, signature, timestamp);
}

/** Formats a time in the scheme's unit. */
export function writeTimestamp(timestamp: SignedTimestamp | undefined, at: EpochSeconds): string {
  switch (timestamp?.unit) {
    case 'iso8601':
      return new Date(at * 1000).toISOString();
    case 'ms':
      return String(at * 1000);
    default:
      return String(at);
  }
}

function writeSignature(format: SignatureFormat, signature: string, timestamp: string): string {
  switch (format.kind) {
    case 'bare':
      return signature;
    case 'prefixed':
      return `${format.prefix}${signature}`;
    case 'pairs':
      return `${format.timestampKey}=${timestamp}${format.separator}${format.signatureKey}=${signature}`;
    case 'versioned-list':
      return `${format.version},${signature}`;
    default:
      return assertNever(format);
  }
}
