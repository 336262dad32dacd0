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
  /** An unsigned form POST that has the first of these fields and no unlisted one. It gets an empty 200. */
  | { readonly kind: 'probe'; readonly method: 'POST'; readonly fields: readonly [string, ...string[]] }
  /**
   * An unsigned request with a query parameter that is echoed as text. `where` lists other required parameters and
   * their values. `token` names a parameter whose value must have the given SHA-256, in hex.
   */
  | {
      readonly kind: 'echo-query';
      readonly method: 'GET' | 'POST';
      readonly parameter: string;
      readonly where?: Readonly<Record<string, string>>;
      readonly token?: { readonly parameter: string; readonly sha256: string };
    }
  /**
   * An unsigned `GET` with a header that is echoed as the JSON field `field`. The value may contain only base64 and
   * base64url characters. The header's lower-case name must contain `challenge`, so that the response cannot reveal
   * a credential, such as one that a proxy adds.
   */
  | { readonly kind: 'echo-header'; readonly header: `${string}challenge${string}`; readonly field: string }
  /** A signed request with a body field that is echoed as text. */
  | { readonly kind: 'echo-field'; readonly mark: HandshakeMark; readonly field: readonly string[] }
  /**
   * A signed request with a token in its body. The JSON response has the token and its HMAC-SHA256 in hex, computed
   * with the secret that verified the request. The token may contain only base64 and base64url characters, so that this
   * response cannot be used to sign a forged delivery.
   */
  | {
      readonly kind: 'prove-secret';
      readonly mark: HandshakeMark;
      readonly field: readonly string[];
      /** The response fields for the token (`plain`) and its HMAC (`proof`). */
      readonly plain: string;
      readonly proof: string;
    }
  /** A signed request that gets a fixed response. */
  | { readonly kind: 'fixed'; readonly mark: HandshakeMark; readonly status: 200 | 204; readonly json?: unknown }
  /**
   * A signed request that is confirmed by a call to the provider. `request` returns `undefined` if the body has nothing
   * to confirm.
   */
  | {
      readonly kind: 'confirm';
      readonly mark: HandshakeMark;
      readonly request: (body: unknown, secret: string) => DocumentRequest | undefined;
    };
