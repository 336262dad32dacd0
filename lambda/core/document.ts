/** Types for the requests sent to a provider to fetch a certificate or key, or to confirm a subscription. */

/** One request to a provider. It may contain credentials, so only `name` is logged. */
export interface DocumentRequest {
  /** An `https` URL without credentials, port or fragment. */
  readonly url: string;
  /** The allowed host names. The URL's host must match one exactly. */
  readonly hosts: readonly string[];
  /** The JSON body of a POST. Absent for a GET. */
  readonly json?: string;
  /** The cache key. It must not contain credentials. */
  readonly name: string;
}

/** The result of a {@link DocumentRequest}. */
export type DocumentResult =
  | { readonly kind: 'found'; readonly text: string }
  /** The provider says that there is no such document. */
  | { readonly kind: 'absent' }
  /** The provider could not be reached or did not respond. `reason` is only logged. */
  | { readonly kind: 'unavailable'; readonly reason: string };
