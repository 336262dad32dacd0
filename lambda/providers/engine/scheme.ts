/** How the signature values are found in the signature header. */
export type SignatureFormat =
  /** The whole value is one signature. A comma means that the header was sent twice. */
  | { readonly kind: 'bare' }
  /** One signature after a fixed prefix, such as `sha256=`. */
  | { readonly kind: 'prefixed'; readonly prefix: string }
  /** `key=value` pairs; `signatureKey` may repeat, `timestampKey` may not. */
  | {
      readonly kind: 'pairs';
      readonly separator: ',' | ';';
      readonly signatureKey: string;
      readonly timestampKey: string;
    }
  /** A space-separated list of `version,signature`. Other versions are skipped. */
  | { readonly kind: 'versioned-list'; readonly version: string };

/** Where the signed timestamp is, how it is written and how far it may be from now. */
export interface SignedTimestamp {
  /** A header, a path in the body, or `signature` for a key-value pair in the signature header. */
  readonly from: { readonly header: string } | { readonly json: readonly string[] } | 'signature';
  readonly unit: 's' | 'ms' | 'iso8601';
  /** The greatest accepted difference from the current time. Without it, any timestamp is accepted. */
  readonly toleranceSeconds?: number | { readonly past: number; readonly future: number };
}

/**
 * One part of the signed bytes. `url` is the source's `publicUrl`, and `json` is a path in a JSON body of at most 1 MiB.
 * Its value must be a string or a safe integer. If the provider changes it before signing, use a `code` scheme.
 */
export type SignedPart =
  'body' | 'timestamp' | 'id' | 'method' | 'url' | { readonly text: string } | { readonly json: readonly string[] };

/** The algorithm of a public key. */
export type PublicKeyKind = 'ed25519' | 'ecdsa-p256';

/** How a configured secret becomes key bytes. */
export interface SecretFormat {
  readonly encoding: 'utf8' | 'base64' | 'hex';
  /** Removed before decoding, where present. */
  readonly stripPrefix?: string;
  /** How a secret without that prefix becomes key bytes, where that differs from `encoding`. */
  readonly unprefixed?: 'utf8';
  /** Whether verification also tries the secret as base64, with optional padding and `whsec_` prefix. */
  readonly alsoBase64?: boolean;
  /** The CLI rejects shorter keys without `--verbatim`. Verification accepts any length. */
  readonly minKeyBytes: number;
  /** The format of the provider's secrets. The CLI checks it before storing a secret; verification does not. */
  readonly shape?: {
    /** The source of a regular expression. */
    readonly pattern: string;
    /** Completes the sentence "Expected …". */
    readonly description: string;
  };
  /** The "secret" is the sender's public key: 32 bytes for Ed25519, an SPKI in DER for ECDSA. */
  readonly publicKey?: PublicKeyKind;
}

/** Fields of every declarative scheme. */
interface SchemeFields {
  /** Whether a compressed body is signed as sent or after decompression. @default 'wire' */
  readonly signs?: 'wire' | 'inflated';
  readonly secret: SecretFormat;
}

/**
 * Where the signature is: in a header (lower case), or at a path in the body. In the latter case only individual fields
 * are signed.
 */
export type SignaturePlace =
  | { readonly header: string; readonly field?: undefined }
  | { readonly header?: undefined; readonly field: readonly string[] };

/** Fields of the schemes that sign the delivery. */
export interface SignatureFields extends SchemeFields {
  readonly format: SignatureFormat;
  readonly encoding: 'hex' | 'base64';
  /** Whether whitespace around the signature and upper-case hex digits are accepted. @default false */
  readonly lenient?: boolean;
  readonly timestamp?: SignedTimestamp | undefined;
  /** Header of the message id where it is part of the signed bytes. */
  readonly idHeader?: string | undefined;
  readonly signed: readonly SignedPart[];
}

/** An HMAC of the signed bytes. */
export type HmacScheme = SignatureFields &
  SignaturePlace & { readonly kind: 'hmac'; readonly hash: 'sha1' | 'sha256' | 'sha512' };

/**
 * A plain hash of the secret followed by the signed bytes. It allows length extension, so use it only with JSON bodies.
 */
export type SecretHashScheme = SignatureFields &
  SignaturePlace & { readonly kind: 'secret-hash'; readonly hash: 'sha256' };

/** A signature that is made with a private key, which only the sender has. */
export type PublicKeyScheme = SignatureFields &
  SignaturePlace & { readonly kind: 'public-key'; readonly secret: { readonly publicKey: PublicKeyKind } };

/** A header that holds the secret itself. It does not protect the body. */
export interface TokenScheme extends SchemeFields {
  readonly kind: 'token';
  /** The header's name, in lower case. Its whole value must equal a secret, including any prefix such as `Bearer `. */
  readonly header: string;
}

/** A scheme that signs bytes of the delivery. */
export type SignatureScheme = HmacScheme | SecretHashScheme | PublicKeyScheme;

/** A declarative signature scheme. */
export type Scheme = SignatureScheme | TokenScheme;

/** Why verification failed. It appears in logs and metrics; the caller sees only 401. */
export type RejectionReason =
  /** The signature is absent or blank. */
  | 'missing_header'
  | 'missing_id'
  | 'missing_timestamp'
  /** A header or field that must occur once was repeated. */
  | 'repeated_header'
  | 'header_too_long'
  | 'too_many_signatures'
  /** A signed field of the body is absent or blank. */
  | 'missing_field'
  /** The scheme needs to parse the body, but the body is not in the expected format. */
  | 'unreadable_body'
  /** The timestamp is not in the scheme's format: it has non-digits or too many digits, or is not a date and time. */
  | 'bad_timestamp'
  /** The ID contains the separator of the signed parts, or is not in the provider's format. */
  | 'bad_id'
  /** A signed field contains the field separator, so different values could have the same signature. */
  | 'ambiguous_field'
  /** The header holds no signature of the scheme's version or prefix. */
  | 'no_signature_for_version'
  /** No signature has the expected length. The hash function or encoding differs, or the signature was truncated. */
  | 'malformed_signature'
  /** Every configured secret is empty or cannot be decoded: the configuration is wrong, not the request. */
  | 'no_usable_secret'
  /** The request names an algorithm that the provider does not use, such as `none` in a JWT. */
  | 'bad_algorithm'
  /** The certificate URL does not belong to the provider. */
  | 'cert_url_not_allowed'
  /** The provider has no such key or certificate, or it is not valid now. */
  | 'key_not_found'
  /** An item of a batch lacks its signature, or there is no item. */
  | 'missing_item_signature'
  /** A field that identifies the event is missing or unsigned. */
  | 'uncovered_field'
  /** The request is for another topic, application or environment. */
  | 'unexpected_topic'
  /** The signed body hash does not match the body. */
  | 'body_hash_mismatch'
  | 'signature_mismatch'
  /** Authentic, but older than the tolerance. */
  | 'timestamp_too_old'
  /** Authentic, but further in the future than the tolerance. */
  | 'timestamp_too_new';

/** The result of a verifier. A rejected delivery gets 401, except that `no_usable_secret` gets 503. */
export type Verification =
  | {
      readonly kind: 'verified';
      /** The zero-based position of the matching secret in the configured list. */
      readonly secretIndex: number;
      /** The signed text, if different bodies can share it. Its hash identifies an event without an ID. */
      readonly signedText?: string;
      /**
       * For a request that repeats an earlier one with added fields, the signed text of the earlier request. It
       * replaces `signedText` in the event ID.
       */
      readonly originalText?: string | undefined;
      /** The decoded event, as a JSON value. It is stored, and replaces the body for the ID, type, tags and `event.body`. */
      readonly payload?: unknown;
    }
  | {
      readonly kind: 'rejected';
      readonly reason: RejectionReason;
      /**
       * Set it if the signature is correct, and you reject a signed value, such as the timestamp. The rejection then fires
       * the alarm `SignedButRejected`, because a real event may be lost.
       */
      readonly isSigned?: boolean | undefined;
    };
