import type { DocumentRequest } from '../../core/document.ts';
import type { Location } from './location.ts';

/** The value that distinguishes a signed URL check from an event. Numbers are compared as strings. */
export interface HandshakeMark {
  readonly at: Location;
  readonly is: string;
  /** A body field that must be absent, if the value alone is not enough. */
  readonly without?: readonly string[];
}

/** One way in which a provider checks the URL. Responses are short plain text or JSON, never HTML. */
export type Handshake =
  /** An unsigned request with this method, which gets an empty 200. Every source treats `HEAD` this way. */
  | { readonly kind: 'probe'; readonly method: 'GET' | 'OPTIONS' }
  /** The same for a posted form that has the first of these fields, and no unlisted one. */
  | { readonly kind: 'probe'; readonly method: 'POST'; readonly fields: readonly [string, ...string[]] }
  /**
   * An unsigned request with a query parameter that is sent back as text. `where` has further
   * parameters and their values; `token` names one whose value's SHA-256, in hex, is known.
   */
  | {
      readonly kind: 'echo-query';
      readonly method: 'GET' | 'POST';
      readonly parameter: string;
      readonly where?: Readonly<Record<string, string>>;
      readonly token?: { readonly parameter: string; readonly sha256: string };
    }
  /** Signed; a field of the body is sent back as text. */
  | { readonly kind: 'echo-field'; readonly mark: HandshakeMark; readonly field: readonly string[] }
  /**
   * Signed; a field of the body is sent back in JSON, beside its HMAC-SHA256 in hex with the secret that verified. It has
   * the characters of base64 and base64url alone, so that nothing a provider signs can be proved in its place.
   */
  | {
      readonly kind: 'prove-secret';
      readonly mark: HandshakeMark;
      readonly field: readonly string[];
      /** The response fields for the token (`plain`) and its HMAC (`proof`). */
      readonly plain: string;
      readonly proof: string;
    }
  /** Signed; gets a fixed response. */
  | { readonly kind: 'fixed'; readonly mark: HandshakeMark; readonly status: 200 | 204; readonly json?: unknown }
  /** Signed; the provider is asked to confirm. @returns `undefined` when the body names nothing to confirm. */
  | {
      readonly kind: 'confirm';
      readonly mark: HandshakeMark;
      readonly request: (body: unknown, secret: string) => DocumentRequest | undefined;
    };
