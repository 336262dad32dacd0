/**
 * Verifies that a request comes from the provider. One interpreter handles every declarative scheme, so a new provider
 * is only data and cannot introduce its own verification bugs.
 *
 * The sender and the receiver share a secret. The sender computes an HMAC of the body and, depending on the scheme, a
 * timestamp, an ID, the URL and fixed separators. Nothing else is authenticated: not the path, and not the other
 * headers. The receiver computes the same HMAC over the bytes as they arrived. The body is never decoded, parsed or
 * copied first, because not every byte sequence is valid text and JSON has many spellings of one value. The timestamp
 * and the ID are used as the header's text, never as a reformatted number. The URL comes from the configuration,
 * because the request's own URL has passed through proxies and is under the sender's control.
 *
 * Three kinds of scheme differ from this. A public-key scheme has no digest to compare: Node's crypto module verifies
 * the signature, and only the sender can sign. Some older schemes use a plain hash of the secret and the bytes instead
 * of an HMAC. A token scheme sends the secret itself in a header, which authenticates the sender but not the content.
 * A scheme of any kind that signs single fields must parse the body first, within the limits of `unverified-body.ts`.
 *
 * The checks run in this order:
 *
 * 1. Missing, blank or oversized headers and too many signatures are rejected before any hashing, so that junk requests
 *    cost almost nothing.
 * 2. Repeated headers are rejected. API Gateway joins them with commas. With two timestamps or two IDs, one part of the
 *    receiver could use the signed one and another part the forged one. A list is accepted only where the scheme
 *    defines one.
 * 3. An ID that contains the separator of the signed parts is rejected. `a` + `.` + `1.2` and `a.1` + `.` + `2` are the
 *    same bytes, so an attacker could otherwise move the boundary and give one signed event several IDs.
 *    A timestamp with a leading zero is rejected for the same reason, if no separator precedes it. The signature is
 *    still compared for a refused ID or timestamp, because a correct one shows that a genuine event is being lost.
 * 4. Signatures of the wrong length are rejected, still without hashing. A digest's length is not secret. This catches
 *    SHA-1 instead of SHA-256, hex instead of base64, and truncation.
 * 5. Every signature is compared with every secret's digest in constant time. The comparison does not stop at the first
 *    match, so the response time reveals neither which secret matched nor how close a guess was. Several secrets allow
 *    rotation without downtime. An empty or undecodable secret is never used, because anyone can compute an HMAC with
 *    an empty key.
 * 6. Freshness is checked only after a match, and a timestamp in the signed body is parsed only then. An unverified
 *    timestamp proves nothing, so this order ensures that "too old" in a log always refers to a genuine request.
 *    A captured request can be replayed only within the tolerance, while the inbox still knows its ID. A timestamp too
 *    far in the future is rejected too, because such a request could be held back and replayed later.
 *
 * Every failure is a rejection with a reason for operators. No input from a sender makes this module throw.
 */
import { timingSafeEqual } from 'node:crypto';
import { assertNever } from '../../core/assert-never.ts';
import type { EpochMs } from '../../core/time.ts';
import { computeSignature, type SignedValues, signatureLength } from './digest.ts';
import { isSameText, matchSecrets, overrule, rejected, rejectedAlthoughSigned } from './match-secrets.ts';
import { isPublicKeySignature, verifiesAny } from './public-key-signature.ts';
import type { RejectionReason, Scheme, SignatureScheme, TokenScheme, Verification } from './scheme.ts';
import { type ReadTimestamp, readSignedHeaders, readTimestamp } from './signed-headers.ts';
import { findStaleness } from './signed-timestamp.ts';
import { readSignedBody } from './unverified-body.ts';

/** The part of a request that a signature can cover. */
export interface SignedRequest {
  /** Lower-case names; repeated headers joined with commas. */
  readonly headers: Readonly<Record<string, string>>;
  /** The exact body, before or after decompression as {@link Scheme.signs} specifies. */
  readonly body: Uint8Array;
  /** Upper case; for schemes that sign it. @default 'POST' */
  readonly method?: string;
  /** The URL as it is configured at the provider; for schemes that sign it. */
  readonly url?: string | undefined;
}

/**
 * Verifies one request against one scheme.
 *
 * @param secrets The source's secrets, in order of preference.
 * @param toleranceSeconds How far a signed timestamp may be from `nowMs` in either direction. It overrides the scheme's
 * limits, and schemes without a timestamp ignore it.
 * @throws RangeError if the scheme signs the URL and none is given. That is a configuration error, which a sender
 * cannot cause.
 */
export function verifySignature(
  scheme: Scheme,
  request: SignedRequest,
  secrets: readonly string[],
  nowMs: EpochMs,
  toleranceSeconds?: number,
): Verification {
  if (scheme.kind === 'token') return verifyToken(scheme, request.headers, secrets);
  const signed = readSignedHeaders(scheme, request.headers, request.body);
  if (signed.kind === 'rejected') return signed;

  const candidates = signed.signatures.map(normalise(scheme)).filter(isWellFormed(scheme));
  if (candidates.length === 0) return rejected(signed.refusal ?? 'malformed_signature');

  const { method = 'POST', url, body } = request;
  const values = { id: signed.id, timestamp: signed.timestamp?.text, body, method, url, fieldAt: signed.fieldAt };
  const matched = matchSecrets(scheme.secret, secrets, (key) => isSignedWith(scheme, key, values, candidates));
  if (signed.refusal !== undefined) return overrule(matched, signed.refusal);
  if (matched.kind === 'rejected') return matched;

  const staleness = checkFreshness(scheme, signed.timestamp, body, nowMs, toleranceSeconds);
  return staleness === undefined ? matched : rejectedAlthoughSigned(staleness);
}

/** Compares the whole header value, so a repeated header never matches. */
function verifyToken({ header, secret }: TokenScheme, headers: SignedRequest['headers'], secrets: readonly string[]) {
  const token = headers[header];
  if (token === undefined || token.trim() === '') return rejected('missing_header');
  return matchSecrets(secret, secrets, (key) => isSameText(Buffer.from(key).toString('utf8'), token));
}

const normalise = (scheme: SignatureScheme) => (signature: string) => {
  if (scheme.lenient !== true) return signature;
  return scheme.encoding === 'hex' ? signature.trim().toLowerCase() : signature.trim();
};

const isWellFormed = (scheme: SignatureScheme) => (signature: string) =>
  scheme.kind === 'public-key' ? isPublicKeySignature(scheme, signature) : signature.length === signatureLength(scheme);

function isSignedWith(
  scheme: SignatureScheme,
  key: Uint8Array,
  values: SignedValues,
  candidates: readonly string[],
): boolean {
  switch (scheme.kind) {
    case 'hmac':
    case 'secret-hash':
      return matchesAny(computeSignature(scheme, key, values), candidates);
    case 'public-key':
      return verifiesAny(scheme, key, values, candidates);
    default:
      return assertNever(scheme);
  }
}

/**
 * Compares every candidate, even after a match. Lengths are compared in bytes, because `timingSafeEqual` throws if they
 * differ and one character may take several bytes.
 */
const matchesAny = (expected: string, candidates: readonly string[]): boolean =>
  candidates.map((candidate) => isSameDigest(expected, candidate)).includes(true);

function isSameDigest(expected: string, candidate: string): boolean {
  const [left, right] = [Buffer.from(expected, 'utf8'), Buffer.from(candidate, 'utf8')];
  return left.byteLength === right.byteLength && timingSafeEqual(left, right);
}

/**
 * Checks the signed timestamp against the tolerance.
 *
 * @param read The timestamp, or `undefined` if the scheme has none or it is in a body that has not been parsed yet.
 */
function checkFreshness(
  scheme: SignatureScheme,
  read: ReadTimestamp | undefined,
  body: Uint8Array,
  nowMs: EpochMs,
  toleranceSeconds: number | undefined,
): RejectionReason | undefined {
  const { timestamp } = scheme;
  if (timestamp === undefined) return undefined;
  if (read !== undefined) return findStaleness(timestamp, read.value, nowMs, toleranceSeconds);

  const fieldAt = readSignedBody(body);
  if (fieldAt === undefined) return 'unreadable_body';
  const late = readTimestamp(timestamp, {}, undefined, fieldAt);
  if (late.kind === 'rejected') return late.reason;
  if (late.refusal !== undefined) return late.refusal;
  return late.value === undefined
    ? 'missing_timestamp'
    : findStaleness(timestamp, late.value.value, nowMs, toleranceSeconds);
}
