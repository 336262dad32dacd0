/** How one event ended, in this invocation. `respond.ts` turns it into HTTP. */
import type { FailureSummary } from './failure.ts';
import type { DurationMs, EpochMs } from './time.ts';

export { type FailureSummary, MAX_ERROR_CHARACTERS, summarise } from './failure.ts';

/** Why an event went to the events queue. */
export type QueuedBecause =
  /** Its source answers before it works. */
  | 'by-choice'
  /** None of its types has a handler, and its source keeps such events: the worker parks it. */
  | 'no-handler'
  | 'failed'
  | 'retry-later'
  /** A copy of it runs. */
  | 'in-progress'
  | 'claim-lost'
  /** DynamoDB was throttled or unavailable. */
  | 'store-down'
  | 'too-little-time';

/** Why automatic attempts ended. */
export type ParkReason =
  | 'max-attempts'
  /** It was still failing when `retryFor` ended. */
  | 'retry-period-ended'
  /** As many attempts began, and the last ones ended without an error: they ended their process. */
  | 'crashes'
  /** The handler threw `Permanent`, or asked for what no commit can do. */
  | 'permanent'
  /** SQS gave it up itself, after it was received too often. */
  | 'receives'
  /** Its uncounted waits exceeded 24 hours, or a longer `retryFor`. */
  | 'retry-later-too-long'
  /** It may be older than the dedup window. */
  | 'expired'
  /** A different body is stored under the event's earlier ID: it is either a changed retry or a new event. */
  | 'ambiguous-id'
  /** A recorded step may have acted on a value from `work.get` that has since changed. */
  | 'stale-read'
  /** The handler commits to another database, which could not be reached to check whether it did. */
  | 'possibly-applied'
  /** With `exactlyOnce`, a 2xx response lacked the mark of `db.route`, so the route may or may not have run. */
  | 'unconfirmed'
  /** It waited for its route for 24 hours, or a longer `retryFor`, and no request ever carried it. */
  | 'not-sent'
  /** An operator ran `events park`. */
  | 'operator'
  /** No source of that name is defined any more. */
  | 'unknown-source'
  /** None of its types has a handler, and it was queued all the same: it had one then, or such events are kept. */
  | 'no-handler'
  /** The body is not where the message says. */
  | 'body-gone'
  /** The delivery has no such event in it as the source's preset reads it now. */
  | 'malformed';

export type EventOutcome =
  | { readonly kind: 'processed'; readonly attempt: number; readonly warnings?: readonly string[] }
  /** Finished before, or by a running copy while this one waited. */
  | {
      readonly kind: 'duplicate';
      readonly bodyMismatch: boolean;
      /** Not a second delivery: an operator's action finished the event before its own message returned. */
      readonly isLeftover?: true;
    }
  | { readonly kind: 'superseded'; readonly attempt: number }
  /** No handler for this type. */
  | { readonly kind: 'ignored' }
  | { readonly kind: 'in-progress'; readonly retryAfterSeconds: number }
  /** A copy that was sent before the event was parked: nobody asked for another attempt by it. */
  | { readonly kind: 'already-parked' }
  /** Others took the row at every try. */
  | { readonly kind: 'claim-lost' }
  /** May be older than the dedup window, so it cannot be proven new; it waits for an operator unless the source drops such. */
  | { readonly kind: 'expired' }
  /** In the events queue, and `work` goes on with it. `attempt` 0: none was begun. */
  | {
      readonly kind: 'queued';
      readonly because: QueuedBecause;
      readonly attempt: number;
      readonly error?: FailureSummary;
    }
  /** No further attempt by itself: it is in the dead-letter queue. `attempt` 0: none was begun. */
  | {
      readonly kind: 'parked';
      readonly reason: ParkReason;
      readonly attempt: number;
      readonly error?: FailureSummary;
    }
  /** And not queued by this invocation. `attempt` 0: it failed outside of any attempt. */
  | {
      readonly kind: 'failed';
      readonly attempt: number;
      readonly error: FailureSummary;
      /** The shortest delay before the next attempt. */
      readonly retryAfter?: DurationMs | undefined;
      /** The end of the `retryFor` period. */
      readonly retryUntil?: EpochMs | undefined;
      /** The delay that the inbox row announces, for a message that waits in place. */
      readonly delay?: DurationMs | undefined;
    }
  | {
      readonly kind: 'retry-later';
      readonly attempt: number;
      readonly retryAfterSeconds: number;
      readonly error: FailureSummary;
      /** Set once an outage or contention has delayed the event for long enough to raise an alarm. */
      readonly isStalled?: true;
      /** Set if an extra attempt gave way to another event, so that its message returns. */
      readonly isContended?: true;
    }
  | { readonly kind: 'too-little-time' }
  /** DynamoDB did not do its part, or the deployment is wrong; `reason` is an error code. */
  | { readonly kind: 'store-down'; readonly reason: string };

/** Why a delivery never came to its events. */
export type Rejection =
  | { readonly kind: 'unknown-source' }
  | { readonly kind: 'wrong-method' }
  | { readonly kind: 'too-large' }
  | { readonly kind: 'unknown-encoding' }
  | { readonly kind: 'malformed'; readonly reason: string }
  | { readonly kind: 'unauthenticated'; readonly reason: string }
  | { readonly kind: 'no-secret'; readonly reason: string }
  /** A certificate or key of the provider could not be read. */
  | { readonly kind: 'key-unavailable'; readonly reason: string };

/** What a provider gets that only checked the endpoint; nothing of it was stored. */
export interface HandshakeAnswer {
  readonly kind: 'handshake';
  readonly status: 200 | 204;
  readonly contentType: 'text/plain; charset=utf-8' | 'application/json';
  readonly body: string;
  readonly headers?: Readonly<Record<string, string>>;
}

/** The outcome of one event with the name it is remembered by. */
export interface EventEnding {
  readonly eventId: string;
  readonly outcome: EventOutcome;
}

export type DeliveryOutcome =
  | { readonly kind: 'rejected'; readonly rejection: Rejection; readonly isEmpty?: boolean }
  | HandshakeAnswer
  /** None where a list is empty. `isBatch` tells a batch of one from a single event. */
  | {
      readonly kind: 'handled';
      readonly events: readonly EventEnding[];
      readonly isBatch: boolean;
      readonly successStatus: number;
      /** The response body that the provider requires, such as empty TwiML. */
      readonly successBody?: { readonly contentType: string; readonly text: string } | undefined;
      /** Its sender wants no body in an answer. @default false */
      readonly isEmpty?: boolean;
    };
