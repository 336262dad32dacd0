import type { EpochMs } from './time.ts';

/** One HTTP request from a provider, parsed from API Gateway's event and nothing more. */
export interface InboundRequest {
  /** Upper case. */
  readonly method: string;
  /** The last part of the path, not yet known to be a configured source. */
  readonly source: string;
  /** The address that it came from, as API Gateway saw it. */
  readonly sender: string;
  /** What follows the question mark, as it was sent: neither decoded nor put into order. */
  readonly query: string;
  /** Lower-case names; repeated headers joined with commas, as API Gateway joins them. */
  readonly headers: Readonly<Record<string, string>>;
  /** The bytes on the wire after API Gateway's base64, before any inflating. */
  readonly body: Uint8Array;
  readonly receivedAt: EpochMs;
}

/** One event of a verified delivery: what is applied once. */
export interface InboundEvent {
  readonly source: string;
  /** The provider's id in the bounded form of {@link inboxEventId}; what every answer and row calls it. */
  readonly eventId: string;
  /** `<source>#<eventId>`, the inbox key. */
  readonly key: string;
  /** Most specific first, for example `issues.opened`, `issues`; never empty. */
  readonly types: readonly [string, ...string[]];
  readonly body: unknown;
  readonly rawBody: Uint8Array;
  /** Set if the verifier decoded a payload: `rawBody` followed by that JSON. Queues and history store the two as one body. */
  readonly packedBody?: Uint8Array | undefined;
  /** SHA-256 hex of the delivery's raw bytes. */
  readonly bodyHash: string;
  /** `Content-Encoding` of the raw bytes. */
  readonly contentEncoding?: string | undefined;
  /** From `hashQuery`. Absent if the request had no query. */
  readonly queryHash?: string | undefined;
  /**
   * Place in its delivery, from 0; absent when the delivery is the event. `all` is the delivery of a list itself, to be
   * taken apart into its events.
   */
  readonly itemIndex?: number | 'all' | undefined;
  readonly headers: Readonly<Record<string, string>>;
  readonly receivedAt: EpochMs;
  /** When the provider says it happened, where it says so. */
  readonly occurredAt?: EpochMs | undefined;
  /**
   * Version of the ID rule that produced `eventId`; the inbox row records it. Absent where the rule never changed, and for a
   * queued event that has to keep the ID an unversioned release gave it.
   */
  readonly idRule?: number | undefined;
  /** The event's IDs under earlier rules, newest first. They are distinct, and none equals `eventId`. Never empty. */
  readonly earlierIds?: readonly EarlierId[] | undefined;
}

/** An ID under which an earlier release may have stored the event. */
export interface EarlierId {
  readonly eventId: string;
  /** The newest rule version that yields this ID. A row that records a higher version belongs to another event. */
  readonly idRule: number;
  /** What a row with a different body hash is: a changed retry of this event, another event, or either. */
  readonly onOtherBody: 'duplicate' | 'distinct' | 'ambiguous';
  /** A JSON field that counts the provider's retries, and does not make a body different. */
  readonly retryCounter?: string | undefined;
  /**
   * Set when other events of the same delivery have this ID too, so that an equal body hash does not identify the event.
   * `collision`: the row stands for one of them. `delivery`: the batch was one event, and the row stands for all of them.
   */
  readonly shared?: 'collision' | 'delivery' | undefined;
}
