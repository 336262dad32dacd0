import type { SourceRule } from '../core/handler/handler.ts';
import type { RouteResponse } from '../core/history/route-response.ts';
import type { Claim } from '../core/inbox/claim.ts';
import type { QueuedCopy } from '../core/inbox/claim-decision.ts';
import type { FailureSummary, ParkReason } from '../core/outcome.ts';
import type { Envelope } from '../core/queue/envelope.ts';
import type { DurationMs, EpochMs } from '../core/time.ts';

/** What a source wants done with an event that may be older than the dedup window. */
export type OlderThanWindow = 'park' | 'process' | 'drop';

/** Who runs the attempt, and so what brings the event back if it stays unfinished. */
export type Caller =
  /** The receive function, which queues a copy. */
  | { readonly kind: 'receiver'; readonly queue: QueueCopy }
  /** The receive function under `ask-provider`. The provider may retry hours later, so contention is waited out. */
  | { readonly kind: 'provider' }
  /** The worker, whose message returns. `receives` includes this one. */
  | { readonly kind: 'worker'; readonly receives: number }
  /** The worker, for `events retry`. The attempt is not counted, and the event's own message keeps the schedule. */
  | { readonly kind: 'extra' }
  /** A consumer, whose message returns. `leaseUntil` is the end of any claim that this invocation makes. */
  | { readonly kind: 'consumer'; readonly receives: number; readonly leaseUntil: EpochMs };

/** Puts a copy of the event into the events queue. @throws OncehookError `QUEUE_UNAVAILABLE` */
export type QueueCopy = (delay: DurationMs, wait?: QueueWait) => Promise<void>;

/** What is known of an event besides itself, and where it can go from here. */
export interface EventContext {
  /** `undefined` when no handler is registered for any of the event's types. */
  readonly rule: SourceRule<never> | undefined;
  /** How long the provider waits for an answer, where that is known. */
  readonly deadline: DurationMs | undefined;
  readonly olderThanWindow: OlderThanWindow;
  readonly caller: Caller;
  /** An operator forced the redrive, accepting that the event may have been applied before. */
  readonly force?: boolean | undefined;
  /** Starts once per claim, runs alongside the handler and is awaited before the commit. Must not reject. */
  readonly onClaimed?: ((claim: Claim) => Promise<void>) | undefined;
  /** Receives the result of each request that forwards the event. Absent without history. */
  readonly onResponse?: ((response: RouteResponse, attempt: number) => void) | undefined;
  /** Absent for a delivery. */
  readonly copy: QueuedCopy | undefined;
  /** When its handler first asked for a later attempt. */
  readonly postponedSince: EpochMs | undefined;
  /**
   * Keeps the event where an operator finds it.
   *
   * @throws OncehookError `QUEUE_UNAVAILABLE`
   */
  readonly park: (reason: ParkReason, error: FailureSummary | undefined) => Promise<void>;
}

export type QueueWait = Pick<Envelope, 'notBefore' | 'postponedSince'>;
