/**
 * Makes an unfinished event's message wait, in one of three ways:
 * - It is hidden. A hidden message cannot be woken or changed, and counts toward SQS's in-flight limit, so this suits
 *   short waits. It also suits faults that may never end, because the receive limit then ends them.
 * - It is postponed after an uncounted attempt: a new message replaces it, with a new sent time and receive count.
 * - It hops: a new message replaces it and returns within five minutes, as often as the wait requires. A hop makes no
 *   DynamoDB request and has no outcome.
 *
 * A hop keeps the sent time and the receive count of the message that it replaces. The sent time places the message
 * before or after a park, so with a new one a leftover message would restart a parked or discarded event.
 *
 * The new message is sent before the old one is deleted, so a crash between the two leaves two copies. They share a
 * lineage, which the inbox row records together with its next attempt. The copy that comes second finds that time and
 * waits until then, so copies do not multiply attempts. It is never dropped, because it may be the only one left.
 */
import type { EventsQueue } from '../adapters/sqs/events-queue.ts';
import type { MessageVisibility } from '../adapters/sqs/message-visibility.ts';
import { assertNever } from '../core/assert-never.ts';
import { isOncehookError } from '../core/errors.ts';
import type { SourceRule } from '../core/handler/handler.ts';
import type { EventOutcome } from '../core/outcome.ts';
import { afterSlotWait, type Envelope } from '../core/queue/envelope.ts';
import type { MessageOutcome, QueueMessage } from '../core/queue/queue-message.ts';
import { earlyRetryAfter, lineageOf, withoutHops } from '../core/queue/wait-state.ts';
import { between, type DurationMs, type EpochMs, milliseconds, plus, seconds } from '../core/time.ts';
import { type RetryCause, type RetryDelayDeps, retryDelay } from '../process/retry-delay.ts';

export interface WaitDeps extends RetryDelayDeps {
  readonly events: Pick<EventsQueue, 'send'>;
  readonly visibility: MessageVisibility;
}

/** A received message and its decoded body. */
export interface Received {
  readonly message: QueueMessage;
  readonly envelope: Envelope;
}

/** The longest hop. It is the time that a backlog takes to notice a recovery, and it sets the cost of a long wait. */
const LONGEST_HOP = seconds(300);

/** Leaves the message in the queue, hidden for `wait`. */
export async function hide(deps: WaitDeps, message: QueueMessage, wait: DurationMs): Promise<MessageOutcome> {
  await deps.visibility.hide(message, wait);
  return 'keep';
}

/** Delays a message that is not due, without an attempt. */
export function waitUntil(deps: WaitDeps, received: Received, until: EpochMs): Promise<MessageOutcome> {
  const { message, envelope } = received;
  // A receive that only continues an earlier hop is not counted.
  const receives = withoutHops(envelope, message).receives - (envelope.hop === undefined ? 0 : 1);
  return hop(deps, received, until, receives);
}

/** Delays a message that has reserved a slot. */
export function waitForSlot(deps: WaitDeps, received: Received, at: EpochMs): Promise<MessageOutcome> {
  return mustHideForSlot(received)
    ? hide(deps, received.message, between(deps.clock.now(), at))
    : waitUntil(deps, received, at);
}

/**
 * A hop of a redrive keeps `parked` only while the redrive has certainly not claimed the row. That is unknown for a
 * message that has been received before.
 */
export const mustHideForSlot = ({ message, envelope }: Received): boolean =>
  mustStay(envelope) || (envelope.parked !== undefined && message.receives > 1);

/**
 * Deletes the message of a finished event, and delays any other.
 *
 * @param startedAt When the worker began to handle the message.
 */
export async function endMessage(
  deps: WaitDeps,
  { message, envelope: arrived }: Received,
  rule: SourceRule<never> | undefined,
  outcome: EventOutcome,
  startedAt: EpochMs,
): Promise<MessageOutcome> {
  const envelope = afterSlotWait(arrived, startedAt);
  const isEarly = (arrived.notBefore ?? 0) > startedAt;
  // However short the wait, the message must change if it would otherwise be early again, or keep a used slot. Under a
  // rate limit, a redrive must also drop `parked` before it waits for a slot.
  const mustChange = isEarly || arrived.slot !== undefined || rule?.limit !== undefined;
  const { receives } = withoutHops(envelope, message);
  const delayAfter = (cause: RetryCause): DurationMs =>
    retryDelay(deps, { rule, caller: { kind: 'worker', receives } }, cause);
  const hopUntil = (notBefore: EpochMs, early?: Envelope['early']): Promise<MessageOutcome> =>
    mustStay(envelope)
      ? hide(deps, message, between(deps.clock.now(), notBefore))
      : hop(deps, { message, envelope: { ...afterClaim(envelope), notBefore, early } }, notBefore, receives);
  switch (outcome.kind) {
    case 'processed':
    case 'duplicate':
    case 'superseded':
    case 'ignored':
    case 'queued':
    case 'parked':
    case 'already-parked':
    case 'expired':
      return 'done';
    case 'failed': {
      const { nextAttemptAt } = outcome;
      const delay = delayAfter(outcome);
      if (nextAttemptAt === undefined || (delay <= LONGEST_HOP && !mustChange)) return hide(deps, message, delay);
      return hopUntil(nextAttemptAt, isEarly ? undefined : earlyRetryAfter(outcome, deps.clock.now()));
    }
    case 'in-progress':
      return outcome.scheduledAt === undefined
        ? hide(deps, message, delayAfter(outcome))
        : hopUntil(outcome.scheduledAt);
    case 'claim-lost':
    case 'too-little-time':
    case 'store-down':
      return hide(deps, message, delayAfter(outcome));
    case 'retry-later':
      if (await postpone(deps, { message, envelope }, delayAfter(outcome))) return 'done';
      return hide(deps, message, delayAfter({ kind: 'not-postponed', retryAfterSeconds: outcome.retryAfterSeconds }));
    default:
      return assertNever(outcome);
  }
}

/**
 * Whether the message must not hop. Release 0.3 takes each hop of a redrive for a new redrive, and would send an
 * unconfirmed event again for each.
 */
const mustStay = ({ parked }: Envelope): boolean => parked?.reason === 'unconfirmed';

/** Removes `parked`, because a redrive has reset the attempt count by now, and the new message must not reset it again. */
const afterClaim = (envelope: Envelope): Envelope => ({ ...envelope, parked: undefined, early: undefined });

/** Replaces the message. If SQS does not accept the new one, the old one is hidden instead. */
async function hop(
  deps: WaitDeps,
  { message, envelope }: Received,
  until: EpochMs,
  receives: number,
): Promise<MessageOutcome> {
  const left = (): DurationMs => milliseconds(Math.max(0, between(deps.clock.now(), until)));
  const next = { ...envelope, hop: { sentAt: withoutHops(envelope, message).sentAt, receives } };
  const isSent = await resend(deps, { message, envelope: next }, milliseconds(Math.min(left(), LONGEST_HOP)));
  return isSent ? 'done' : hide(deps, message, left());
}

/** Returns whether the new message was sent. */
function postpone(deps: WaitDeps, { message, envelope }: Received, wait: DurationMs): Promise<boolean> {
  const now = deps.clock.now();
  const later = { notBefore: plus(now, wait), postponedSince: envelope.postponedSince ?? now, hop: undefined };
  return resend(deps, { message, envelope: { ...afterClaim(envelope), ...later } }, wait);
}

async function resend(deps: WaitDeps, { message, envelope }: Received, delay: DurationMs): Promise<boolean> {
  try {
    await deps.events.send({ ...envelope, lineage: lineageOf(envelope, message, deps.clock.now()) }, delay);
    return true;
  } catch (error) {
    if (!isOncehookError(error)) throw error;
    return false;
  }
}
