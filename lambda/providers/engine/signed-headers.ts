import { rejected } from './match-secrets.ts';
import type { RejectionReason, SignatureScheme, SignedTimestamp } from './scheme.ts';
import { readSignatureHeader, type SignatureHeader } from './signature-header.ts';
import { parseTimestamp } from './signed-timestamp.ts';
import { readSignedBody } from './unverified-body.ts';

/**
 * The maximum length of a header used in verification. API Gateway limits all of a request's headers to 10,240 bytes
 * together, and a signature header for three secrets has about 300.
 *
 * @see https://docs.aws.amazon.com/apigateway/latest/developerguide/http-api-quotas.html
 */
export const MAX_HEADER_LENGTH = 8192;

/** A parsed timestamp. `text` is the form that was signed, and `value` is in the scheme's unit, or `NaN` if the text is refused. */
export interface ReadTimestamp {
  readonly text: string;
  readonly value: number;
}

/** A delivery's signature values, which are not yet verified. */
export type SignedHeaders =
  | {
      readonly kind: 'read';
      readonly signatures: readonly string[];
      readonly timestamp: ReadTimestamp | undefined;
      readonly id: string | undefined;
      /** Set if the ID or the timestamp has a form that is refused, whatever the signature. */
      readonly refusal: RejectionReason | undefined;
      /** Reads body fields. It is set only if {@link readsBodyFirst}. */
      readonly fieldAt: FieldReader | undefined;
    }
  | { readonly kind: 'rejected'; readonly reason: RejectionReason };

type FieldReader = (path: readonly string[]) => string | undefined;
type Headers = Readonly<Record<string, string>>;

/** Whether the signature, or one of the values that it covers, is a field of the body, which must then be parsed first. */
export const readsBodyFirst = ({ field, signed, timestamp }: SignatureScheme): boolean =>
  field !== undefined ||
  signed
    .map((part) => (part === 'timestamp' ? timestamp?.from : part))
    .some((at) => typeof at === 'object' && 'json' in at);

/**
 * Reads and validates every value that the scheme needs before comparing signatures. It does no hashing, and parses the
 * body only if {@link readsBodyFirst}.
 */
export function readSignedHeaders(scheme: SignatureScheme, headers: Headers, body: Uint8Array): SignedHeaders {
  const isParsed = readsBodyFirst(scheme);
  const fieldAt = isParsed ? readSignedBody(body) : undefined;
  if (isParsed && fieldAt === undefined) return rejected('unreadable_body');

  const place = scheme.field === undefined ? headers[scheme.header] : fieldAt?.(scheme.field);
  if (!hasText(place)) return rejected('missing_header');
  if (place.length > MAX_HEADER_LENGTH) return rejected('header_too_long');
  const signature: SignatureHeader = readSignatureHeader(scheme.format, scheme.lenient === true ? place.trim() : place);
  if (signature.kind === 'rejected') return signature;

  const timestamp = readTimestamp(scheme.timestamp, headers, signature.timestamp, fieldAt);
  if (timestamp.kind === 'rejected') return timestamp;

  const id = readId(scheme, headers);
  if (id.kind === 'rejected') return id;

  const isComplete = scheme.signed.every((part) => typeof part !== 'object' || 'text' in part || fieldAt?.(part.json));
  if (!isComplete) return rejected('missing_field');
  const refusal = timestamp.refusal ?? (mayHaveMovedZero(scheme, timestamp.value) ? 'bad_timestamp' : id.refusal);
  return { kind: 'read', signatures: signature.signatures, timestamp: timestamp.value, id: id.value, refusal, fieldAt };
}

type Reading<T> =
  | { readonly kind: 'read'; readonly value: T | undefined; readonly refusal?: RejectionReason | undefined }
  | { readonly kind: 'rejected'; readonly reason: RejectionReason };

/**
 * Reads the signed timestamp.
 *
 * @param fieldAt `undefined` while the body must not be parsed. A timestamp in the body is then read after the
 * signature matches.
 */
export function readTimestamp(
  timestamp: SignedTimestamp | undefined,
  headers: Headers,
  inSignature: string | undefined,
  fieldAt: FieldReader | undefined,
): Reading<ReadTimestamp> {
  if (timestamp === undefined) return NOT_SIGNED;
  const { from, unit } = timestamp;
  if (typeof from === 'object' && 'json' in from && fieldAt === undefined) return NOT_SIGNED;
  const text = from === 'signature' ? inSignature : 'header' in from ? headers[from.header] : fieldAt?.(from.json);

  if (text === undefined) return rejected('missing_timestamp');
  const value = parseTimestamp(unit, text);
  if (value !== undefined) return { kind: 'read', value: { text, value } };
  const refusal = text.includes(',') ? 'repeated_header' : 'bad_timestamp';
  return text.length > MAX_HEADER_LENGTH
    ? rejected(refusal)
    : { kind: 'read', value: { text, value: Number.NaN }, refusal };
}

/** Whether a leading zero of the timestamp could belong to the signed value before it, because they have no separator. */
function mayHaveMovedZero({ signed }: SignatureScheme, timestamp: ReadTimestamp | undefined): boolean {
  const previous = signed[signed.indexOf('timestamp') - 1];
  const isSeparated = previous === undefined || (typeof previous === 'object' && 'text' in previous);
  return !isSeparated && /^0[0-9]+$/.test(timestamp?.text ?? '');
}

function readId(scheme: SignatureScheme, headers: Headers): Reading<string> {
  if (scheme.idHeader === undefined) return NOT_SIGNED;
  const id = headers[scheme.idHeader];

  if (!hasText(id)) return rejected('missing_id');
  if (id.length > MAX_HEADER_LENGTH) return rejected('header_too_long');
  if (id.includes(',')) return { kind: 'read', value: id, refusal: 'repeated_header' };
  const next = scheme.signed[scheme.signed.indexOf('id') + 1];
  const isAmbiguous = typeof next === 'object' && 'text' in next && id.includes(next.text);
  return { kind: 'read', value: id, refusal: isAmbiguous ? 'bad_id' : undefined };
}

const NOT_SIGNED = { kind: 'read', value: undefined } as const;

const hasText = (value: string | undefined): value is string => value !== undefined && value.trim() !== '';
