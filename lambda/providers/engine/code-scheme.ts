import type { DocumentRequest, DocumentResult } from '../../core/document.ts';
import type { EpochMs } from '../../core/time.ts';
import type { SecretFormat, Verification } from './scheme.ts';

/** The request to verify. */
export interface CodeRequest {
  /** Upper case. */
  readonly method: string;
  /** The source's `publicUrl` with the query as sent. Without a `publicUrl`, it is only the query, such as `?id=7`, or empty. */
  readonly url: string;
  /** Lower-case names; repeated headers joined with commas. */
  readonly headers: Readonly<Record<string, string>>;
  /** The bytes as sent, or after decompression if the scheme's `signs` is `inflated`. */
  readonly body: Uint8Array;
}

/** The input of {@link CodeScheme.verify}. */
export interface CodeInput {
  readonly request: CodeRequest;
  /** The source's secrets, in order of preference. */
  readonly secrets: readonly string[];
  /** Once the signature matches, compare a signed time with this, and reject an old one as `timestamp_too_old`, with `isSigned`. */
  readonly now: EpochMs;
  /** The source's override of the timestamp tolerance. */
  readonly toleranceSeconds: number | undefined;
  /** A fetched certificate or key, or `undefined` if it has not been requested yet. */
  readonly documentOf: (request: DocumentRequest) => DocumentResult | undefined;
}

export type CodeVerification =
  | Verification
  /** Fetches the document and calls `verify` again. Return it only after all other checks have passed. */
  | { readonly kind: 'document-needed'; readonly document: DocumentRequest };

/** The input of an asynchronous verifier. */
export interface AsyncInput extends Omit<CodeInput, 'documentOf'> {
  /** Aborts one second before the function times out. */
  readonly signal: AbortSignal;
}

/**
 * A signature scheme written as a function. `verify` must be synchronous, do no I/O and never throw on bad input.
 * For an asynchronous verifier, use `asyncScheme`.
 */
export interface CodeScheme {
  readonly kind: 'code';
  /** Lower-case names of required headers. A request without them is rejected before secrets are read. */
  readonly requires: readonly string[];
  /**
   * Whether `verify` only hashes or ignores the body, without parsing it. If not, bodies over 1 MiB are rejected.
   * @default false
   */
  readonly leavesBodyClosed?: boolean;
  /** Whether the provider signs with a private key, so that `oncehook send` cannot sign for it. */
  readonly privateKey?: boolean;
  /** Whether the URL is signed. The source then needs `publicUrl`. */
  readonly signsUrl?: boolean;
  /** Whether a compressed body is signed as sent or after decompression. @default 'wire' */
  readonly signs?: 'wire' | 'inflated';
  readonly secret: SecretFormat;
  verify(input: CodeInput): CodeVerification;
  /** Set by `asyncScheme`, and called instead of `verify`. */
  readonly verifyAsync?: (input: AsyncInput) => Promise<Verification>;
}
