/**
 * What has more than one implementation: the machine's clock and the tests', logs and what a test is told. Everything
 * else that the flows need has the type of its adapter.
 */

import type { InboundEvent, InboundRequest } from './event.ts';
import type { Interleave } from './interleave.ts';
import type { MessageName, OutboxMessage, PendingMessage } from './outbox/outbox-row.ts';
import type { EventOutcome, Rejection } from './outcome.ts';
import type { StoredBody } from './queue/envelope.ts';
import type { DurationMs, EpochMs } from './time.ts';

export interface Clock {
  now(): EpochMs;
  /** Resolves after `duration`. */
  sleep(duration: DurationMs): Promise<void>;
}

/** Randomness, apart so that tests can choose it. */
export interface Chance {
  /** A claim token: unique, unguessable. */
  token(): string;
  /** From 0 to below 1. */
  random(): number;
}

/** The life of the Lambda invocation that the work runs in. */
export interface Invocation {
  /** Set only by `testSchedules`, which holds or crashes an attempt at these points. */
  readonly checkpoint?: (
    point: Checkpoint | 'before-step' | 'settle',
    event: InboundEvent,
    details?: { readonly inTransaction?: boolean; readonly step?: string },
  ) => Promise<void>;
  /** Set only by `testSchedules`, which holds a SQL handler between its statements. */
  readonly interleave?: Interleave | undefined;
  /** When Lambda kills it. */
  readonly endsAt: EpochMs;
  /** Aborts one second before that. */
  readonly signal: AbortSignal;
}

/** What logs and metrics may know of an event. */
export interface EndedEvent {
  readonly source: string;
  readonly eventId: string;
  /** The most specific one. */
  readonly type: string;
  /** Which secret of the source the delivery was verified with, 0 for the current one; absent for a queued event. */
  readonly secretIndex: number | undefined;
  /** Events that it stands for. @default 1 */
  readonly count?: number;
  /** Whether `doctor` sent the delivery. */
  readonly isFromDoctor?: boolean;
}

/** What one attempt took. */
export interface AttemptMeasures {
  /** From a worker that died, or froze. */
  readonly fromLapsed: boolean;
  readonly handler: DurationMs;
  /** From the first sending of the transaction to its last answer; absent when there was nothing to send. */
  readonly commit: DurationMs | undefined;
  /** How often the commit was put off by a conflict or by throttling. */
  readonly conflicts: number;
}

/** What happened, for logs and metrics. Implementations never see a body, a header or a secret. */
export interface Telemetry {
  eventEnded(event: EndedEvent, outcome: EventOutcome, duration: DurationMs): void;
  deliveryRejected(request: InboundRequest, rejection: Rejection, isSource: boolean): void;
  /** Before the outcome is told; there is none for an attempt that never came to its handler. */
  attemptMeasured(measures: AttemptMeasures): void;
  /** Something an operator should see, with fields that identify and nothing else. */
  warn(message: string, fields: Readonly<Record<string, string | number | undefined>>): void;
}

/** What happened to consumed messages, for logs and metrics. Implementations never see a payload. */
export interface ConsumerTelemetry extends Pick<Telemetry, 'warn' | 'attemptMeasured'> {
  messageEnded(name: MessageName, outcome: EventOutcome, duration: DurationMs): void;
}

/** What happened to outbox messages, for logs and metrics. */
export interface OutboxTelemetry extends Pick<Telemetry, 'warn'> {
  /** @param lag From the commit to the queue. */
  messageSent(message: PendingMessage, lag: DurationMs): void;
  messageNotSent(message: PendingMessage, reason: string, isStuck: boolean): void;
  /** After a sweep. @param oldest Age of the oldest message that is still tried; 0 without one. @param stuck Rows that are not tried any more. */
  swept(oldest: DurationMs, stuck: number): void;
}

/** Keeps bodies that are too large for a message. */
export interface BodyStore {
  /** The same key again replaces the same bytes. @throws OncehookError `QUEUE_UNAVAILABLE` */
  put(key: string, bytes: Uint8Array): Promise<StoredBody>;
  /** `undefined` when there is no such body any more. @throws OncehookError `QUEUE_UNAVAILABLE` */
  get(at: StoredBody): Promise<Uint8Array | undefined>;
}

export interface PostRequest {
  readonly url: string;
  /** Lower-case names. */
  readonly headers: Readonly<Record<string, string>>;
  readonly body: Uint8Array;
  readonly timeout: DurationMs;
  /** Limits the DNS lookup, the connection and the TLS handshake, and makes a failure report `isUnsent`. */
  readonly connectTimeout?: DurationMs;
  /** Adds `duration`, `headers` and `bodyStart` to the result. */
  readonly wantsDetails?: boolean;
  /** Ends the request before its time. */
  readonly signal: AbortSignal;
}

export type PostAnswer =
  | {
      readonly kind: 'answered';
      readonly status: number;
      readonly retryAfter: string | undefined;
      /** By lowercase name. Repeated headers are joined with commas. They may hold secrets, so never log them. */
      readonly headers?: Readonly<Record<string, string>>;
      /** The first 1,024 bytes of the body, as they were sent. They may hold personal data, so never log them. */
      readonly bodyStart?: Uint8Array;
      /** From the start of the request until the response's headers arrived. */
      readonly duration?: DurationMs;
    }
  /** `reason` is an error code. The server may have received the request, unless `isUnsent` is set. */
  | { readonly kind: 'no-answer'; readonly reason: string; readonly isUnsent?: true; readonly duration?: DurationMs };

/** Sends one HTTP request and follows no redirect. Nothing is thrown. */
export type HttpPost = (request: PostRequest) => Promise<PostAnswer>;

/** One request to one target. */
export interface DeliveryAttempt {
  readonly messageId: string;
  readonly topic: string;
  readonly target: string;
  /** Counts from 1. */
  readonly attempt: number;
  readonly answer: PostAnswer;
  readonly duration: DurationMs;
}

/** What happened to messages, for logs and metrics. */
export interface DeliverTelemetry extends Pick<Telemetry, 'warn'> {
  attempted(attempt: DeliveryAttempt): void;
  unwanted(message: OutboxMessage): void;
}

export const isDelivered = (answer: PostAnswer): boolean =>
  answer.kind === 'answered' && answer.status >= 200 && answer.status <= 299;

/** A point in an attempt. `after-step` precedes a step's record, and `before-mark` follows a commit outside DynamoDB. */
export type Checkpoint = 'after-step' | 'before-transaction' | 'before-commit' | 'before-mark' | 'after-commit';
