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
 * The first hop of a long wait is shortened at random. Otherwise messages that began to wait together would return
 * together every five minutes, and could throttle the receive function.
 *
 * The new message is sent before the old one is deleted, so a crash between the two leaves two copies. They share a
 * lineage, which the inbox row records together with its next attempt. The copy that comes second finds that time and
 * waits until then, so copies do not multiply attempts. It is never dropped, because it may be the only one left.
 */
import type { EventsQueue } from '../adapters/sqs/events-queue.ts';
import type { MessageVisibility } from '../adapters/sqs/message-visibility.ts';
import { assertNever } from '../core/assert-never.ts';
import { isOncehookError } from '../core/errors.ts';
import { type EventOutcome, isAcknowledged } from '../core/outcome.ts';
import type { QueuedEnvelope } from '../core/queue/envelope.ts';
import type { MessageOutcome, QueueMessage } from '../core/queue/queue-message.ts';
import {
  afterAttempt,
  afterPostponement,
  afterSlotWait,
  type EarlyRetry,
  earlyRetryAfter,
  MAX_HOP_DELAY,
  type Slot,
  type WaitState,
  withHop,
  withLineage,
  withoutHops,
  withSlot,
} from '../core/queue/wait-state.ts';
import { between, type DurationMs, type EpochMs, milliseconds, plus, seconds } from '../core/time.ts';
import { type RetryCause, type RetryDelayDeps, retryDelay } from '../process/retry-delay.ts';
import type { ResolvedRule } from './resolve-rule.ts';

export interface WaitDeps extends RetryDelayDeps {
  readonly events: Pick<EventsQueue, 'send'>;
  readonly visibility: MessageVisibility;
}

/** A received message and its decoded body. */
export interface Received {
  readonly message: QueueMessage;
  readonly envelope: QueuedEnvelope;
}

/** A hop that returns later than this was held up with others, for example by a pause, so its wait is spread again. */
const HELD_UP = seconds(60);

/** Leaves the message in the queue, hidden for `delay`. */
export async function hide(deps: WaitDeps, message: QueueMessage, delay: DurationMs): Promise<MessageOutcome> {
  await deps.visibility.hide(message, delay);
  return 'keep';
}

/** Delays a message that is not due, without an attempt. */
export function waitUntil(deps: WaitDeps, received: Received, until: EpochMs): Promise<MessageOutcome> {
  const { message, envelope } = received;
  const now = deps.clock.now();
  const isFirst = envelope.wait.hop === undefined || between(message.sentAt ?? now, now) > MAX_HOP_DELAY + HELD_UP;
  return hop(deps, received, envelope.wait, { until, receives: receivesBefore(received), isFirst });
}

/** The receives of a message that hops without an attempt. One that only continues an earlier hop is not counted. */
const receivesBefore = ({ message, envelope: { wait } }: Received): number =>
  withoutHops(wait, message).receives - (wait.hop === undefined ? 0 : 1);

/** Delays a message that has reserved a slot. */
export function waitForSlot(
  deps: WaitDeps,
  received: Received,
  reserved: { readonly slot: Slot; readonly limitKey: string | undefined },
): Promise<MessageOutcome> {
  const until = reserved.slot.at;
  if (mustHideForSlot(received)) return hide(deps, received.message, between(deps.clock.now(), until));
  const wait = withSlot(received.envelope.wait, reserved);
  return hop(deps, received, wait, { until, receives: receivesBefore(received), isFirst: true });
}

/**
 * A hop of a redrive keeps `parked` only while the redrive has certainly not claimed the row. That is unknown for a
 * message that has been received before.
 */
export const mustHideForSlot = ({ message, envelope: { wait } }: Received): boolean =>
  wait.parked !== undefined && message.receives > 1;

/**
 * Deletes the message of a finished event, and delays any other.
 *
 * @param startedAt When the worker began to handle the message.
 */
export async function endMessage(
  deps: WaitDeps,
  received: Received,
  { rule, limit }: ResolvedRule,
  outcome: EventOutcome,
  startedAt: EpochMs,
): Promise<MessageOutcome> {
  const { message } = received;
  const arrived = received.envelope.wait;
  const wait = afterSlotWait(arrived, startedAt);
  const isEarly = (arrived.notBefore ?? 0) > startedAt;
  // However short the wait, the message must change if it would otherwise be early again, or keep a used slot. Under a
  // rate limit, a redrive must also drop `parked` before it waits for a slot.
  const mustChange = isEarly || arrived.slot !== undefined || limit !== undefined;
  const { receives } = withoutHops(wait, message);
  const delayAfter = (cause: RetryCause): DurationMs =>
    retryDelay(deps, { rule, caller: { kind: 'worker', receives } }, cause);
  const hopUntil = (notBefore: EpochMs, early?: EarlyRetry): Promise<MessageOutcome> =>
    hop(deps, received, afterAttempt(wait, notBefore, early), { until: notBefore, receives, isFirst: true });
  if (isAcknowledged(outcome)) return 'done';
  switch (outcome.kind) {
    case 'failed': {
      const { nextAttemptAt } = outcome;
      const delay = delayAfter(outcome);
      if (nextAttemptAt === undefined || (delay <= MAX_HOP_DELAY && !mustChange)) return hide(deps, message, delay);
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
      if (await postpone(deps, received, wait, delayAfter(outcome))) return 'done';
      return hide(deps, message, delayAfter({ kind: 'not-postponed', retryAfterSeconds: outcome.retryAfterSeconds }));
    default:
      return assertNever(outcome);
  }
}

/** Replaces the message with one that has the state `wait`. If SQS does not accept it, the old one is hidden instead. */
async function hop(
  deps: WaitDeps,
  received: Received,
  wait: WaitState,
  { until, receives, isFirst }: { readonly until: EpochMs; readonly receives: number; readonly isFirst: boolean },
): Promise<MessageOutcome> {
  const { message } = received;
  const left = (): DurationMs => milliseconds(Math.max(0, between(deps.clock.now(), until)));
  // The share is uniform. `testReceiver` always draws 0.5, which gives the whole hop.
  const share = isFirst && left() > MAX_HOP_DELAY ? 1 - Math.abs(2 * deps.chance.random() - 1) : 1;
  const delay = milliseconds(Math.min(left(), Math.ceil(share * MAX_HOP_DELAY)));
  const isSent = await resend(deps, received, withHop(wait, message, receives), delay);
  return isSent ? 'done' : hide(deps, message, left());
}

/** Returns whether the new message was sent. */
function postpone(deps: WaitDeps, received: Received, wait: WaitState, delay: DurationMs): Promise<boolean> {
  const now = deps.clock.now();
  return resend(deps, received, afterPostponement(wait, plus(now, delay), now), delay);
}

async function resend(
  deps: WaitDeps,
  { message, envelope }: Received,
  wait: WaitState,
  delay: DurationMs,
): Promise<boolean> {
  try {
    await deps.events.send({ ...envelope, wait: withLineage(wait, message, deps.clock.now()) }, delay);
    return true;
  } catch (error) {
    if (!isOncehookError(error)) throw error;
    return false;
  }
}
