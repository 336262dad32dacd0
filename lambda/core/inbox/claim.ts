import type { InboundEvent } from '../event.ts';
import type { FailureSummary } from '../outcome.ts';
import type { EpochMs, EpochSeconds } from '../time.ts';
import type { ChangeName } from './change-name.ts';
import type { InboxRow, RetryTimes } from './inbox-row.ts';
import type { Lock } from './lock.ts';
import type { StepRecord } from './step-record.ts';

/**
 * A worker's exclusive right to process one event. Every later write to the row is conditional on the row still having
 * `token`.
 */
export interface Claim extends RetryTimes {
  readonly event: InboundEvent;
  readonly token: string;
  readonly attempts: number;
  readonly failures: number;
  /** The last error of the earlier attempts. */
  readonly lastError: FailureSummary | undefined;
  /** When the event was first received. */
  readonly receivedAt: EpochMs;
  readonly steps: Readonly<Record<string, StepRecord>>;
  /** The row's replay generation; see `generation.ts`. */
  readonly generation: number;
  /** Whether this claim created the row, so that no earlier attempt exists. */
  readonly isNew: boolean;
  /** Set if the event may have been committed outside DynamoDB. */
  readonly store?: string | undefined;
  /** Until when this ordered event waits for a twin event from another source; see `process/check-order.ts`. */
  readonly orderWaitUntil?: EpochMs | undefined;
  /** Set if an operator has ever cleared the row. */
  readonly wasCleared?: true | undefined;
  readonly clears?: InboxRow['clears'];
  /** Set if the event may duplicate one stored under an earlier ID rule. It is then parked without running the handler. */
  readonly ambiguity?: FailureSummary | undefined;
  /** Set if a route may have applied the event without confirming it. It is then parked without another request. */
  readonly unconfirmed?: FailureSummary | undefined;
  /** Set while it is certain that no attempt, including this one, has sent the event to its route. */
  readonly isUnsent?: boolean | undefined;
  /** Set once a run of the handler has made SQL writes that were rolled back. A later run should repeat them. */
  readonly followsRollback?: boolean | undefined;
  /** The topics of the messages that the event committed before it was replayed. */
  readonly topics?: readonly string[] | undefined;
  /** The `serialize` lock, once it is taken. */
  readonly lock?: Lock | undefined;
  /**
   * The event's IDs from earlier releases that have no inbox row. The commit writes a marker row under each; see
   * `process/earlier-ids.ts`.
   */
  readonly markers?: readonly ChangeName[];
}

/** A claim that has yet to be written. */
export interface WantedClaim {
  readonly event: InboundEvent;
  readonly token: string;
  readonly leaseUntil: EpochMs;
  readonly expiresAt: EpochSeconds | undefined;
  /** For a redrive: when its message was sent. */
  readonly redrivenAt: EpochMs | undefined;
  /** See `MessageInfo.resendsUnconfirmed`. */
  readonly resendsUnconfirmed?: boolean | undefined;
  /** Whether the claim is for the extra attempt of `events retry`. */
  readonly isExtra?: boolean | undefined;
  /** The generation of a new row. Set together with `store`. */
  readonly generation?: number | undefined;
  /** The handler's store, unless it is DynamoDB. */
  readonly store?: string | undefined;
}

/** The counts on an inbox row: the attempts that started, and how many of them ended in an error. */
export interface AttemptCounts extends RetryTimes {
  readonly attempts: number;
  readonly failures: number;
}
