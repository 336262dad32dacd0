/**
 * The fields that the worker adds to a message when it sends it again; see `work/wait.ts`. They are optional, and
 * release 0.3 ignores them.
 */
import { between, type DurationMs, days, type EpochMs, milliseconds, plus } from '../time.ts';
import type { QueueMessage } from './queue-message.ts';

/** Identifies a message together with all the messages that have replaced it. */
export interface Lineage {
  /** The ID of the first message. */
  readonly id: string;
  /** When the first message was sent. */
  readonly since: EpochMs;
  /** The total of the waits for a slot that have ended. */
  readonly slotWait?: DurationMs | undefined;
}

/** The SQS attributes that the message would have if it had stayed in the queue instead of hopping. */
export interface Hop {
  readonly sentAt: EpochMs | undefined;
  /** The receive count before this message was sent. */
  readonly receives: number;
}

/** Allows an attempt before `notBefore`; see `work/early-retry.ts`. */
export interface EarlyRetry {
  readonly failedAt: EpochMs;
  /** The end of the wait that `Retry-After` asked for, or `failedAt`. */
  readonly from: EpochMs;
}

export const earlyRetryAfter = (
  failure: { readonly retryAfter?: DurationMs | undefined },
  failedAt: EpochMs,
): EarlyRetry => ({ failedAt, from: plus(failedAt, Math.ceil(failure.retryAfter ?? 0)) });

/** The longest total wait for slots. With the longest retries, it stays within the retention of a stored body. */
export const LONGEST_SLOT_WAIT: DurationMs = days(7);

/** A reservation under a rate limit; see `work/admit.ts`. */
export interface Slot {
  /** The rate whose schedule it belongs to. */
  readonly perSecond: number;
  readonly at: EpochMs;
  /** When the message was first refused a token, since its last attempt. */
  readonly since: EpochMs;
}

export interface WaitState {
  readonly lineage?: Lineage | undefined;
  readonly hop?: Hop | undefined;
  readonly early?: EarlyRetry | undefined;
  readonly slot?: Slot | undefined;
  /** The hash of the rate limit's `key`. It selects the message group. */
  readonly tenant?: string | undefined;
}

/** The message's sent time, and its receive count including this receive, as if it had never hopped. */
export const withoutHops = ({ hop }: WaitState, { sentAt, receives }: QueueMessage): Hop =>
  hop === undefined ? { sentAt, receives } : { sentAt: hop.sentAt, receives: hop.receives + receives };

/** A message that has not replaced another begins its own lineage. */
export const lineageOf = ({ lineage }: WaitState, { messageId, sentAt }: QueueMessage, now: EpochMs): Lineage =>
  lineage ?? { id: messageId, since: sentAt ?? now };

/** How long the event has waited for slots in total. */
export const slotWaitOf = ({ lineage, slot }: WaitState, now: EpochMs): DurationMs =>
  milliseconds((lineage?.slotWait ?? 0) + Math.max(0, between(slot?.since ?? now, now)));
