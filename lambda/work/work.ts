/**
 * Work: a queued event, from its message to its end.
 *
 * The message is the event's safety: it is deleted only when the event is finished, or kept somewhere else. What was
 * verified before it was queued is not verified again, nor identified, but for a delivery that was queued as a whole: its
 * events are named and queued here. The same claim → handle → commit as everywhere decides what becomes of an event, so a
 * message that comes twice, or beside a redelivery, is a duplicate.
 *
 * Attempts are counted on the row and never by receives: a receive may be a throttled invocation, a wait for another's
 * lease, or DynamoDB that does not answer, and none of these is the event's fault.
 *
 * A crash leaves the message where it is. It becomes visible when the queue's time-out ends, which is longer than any
 * invocation lives, and so after the lease of what died.
 */

import type { DeadLetters, EventsQueue } from '../adapters/sqs/events-queue.ts';
import type { MessageVisibility } from '../adapters/sqs/message-visibility.ts';
import type { Source, Sources } from '../authoring/define-sources.ts';
import { assertNever } from '../core/assert-never.ts';
import { isOncehookError } from '../core/errors.ts';
import type { EventOutcome, ParkReason } from '../core/outcome.ts';
import type { Chance, Clock, Invocation, Telemetry } from '../core/ports.ts';
import { asReceived, type Envelope, toEnvelope } from '../core/queue/envelope.ts';
import { decodeEnvelope } from '../core/queue/envelope-codec.ts';
import type { MessageFate, QueueMessage } from '../core/queue/queue-message.ts';
import { between, type DurationMs, hours, plus, seconds } from '../core/time.ts';
import { BACKFILL_ATTRIBUTE } from '../history/backfill-attribute.ts';
import type { Recorder } from '../history/recorder.ts';
import type { EventContext } from '../process/event-context.ts';
import { reportOutcomes } from '../process/hooks.ts';
import type { ProcessEvent } from '../process/process-event.ts';
import { type RetryCause, retryDelay } from '../process/retry-delay.ts';
import { ruleFor } from '../process/rule-for.ts';
import { redeliveredCopy } from '../process/whole-delivery.ts';
import { repeatedEntry } from '../receive/repeated-entry.ts';
import type { OpenEnvelope } from './open-envelope.ts';
import { isFromExpiredBatch, type TakeApartDeps, takeApart } from './take-apart.ts';

export interface WorkDeps
  extends Partial<Pick<Recorder, 'onEndings' | 'onUnclaimed'>>,
    Pick<TakeApartDeps, 'window' | 'omitDiscarded'> {
  readonly sources: Sources;
  readonly processEvent: ProcessEvent;
  readonly events: EventsQueue;
  readonly deadLetters: DeadLetters;
  readonly open: OpenEnvelope;
  readonly visibility: MessageVisibility;
  readonly clock: Clock;
  readonly chance: Chance;
  readonly telemetry: Telemetry;
  /** The longest wait after the first failed attempt. */
  readonly retryAfterSeconds: number;
}

/** What is unreadable now may be what a newer version sent before it was rolled back: time to deploy it again. */
const UNREADABLE_WAIT = hours(1);

export type Work = (message: QueueMessage, invocation: Invocation) => Promise<MessageFate>;

export function createWork(deps: WorkDeps): Work {
  return async (message, invocation) => {
    const queued = read(deps, message);
    if (queued === undefined) return keep(deps, message, UNREADABLE_WAIT);
    const { notBefore } = queued;
    const now = deps.clock.now();
    if (notBefore !== undefined && notBefore > now) return keep(deps, message, between(now, notBefore));

    const { envelope, outcome } = await upgradeAndWorkOn(deps, queued, message, invocation);
    if (outcome === undefined) return 'done';
    const { source, eventId, types } = envelope;
    deps.telemetry.eventEnded(
      { source, eventId, type: types[0], secretIndex: undefined },
      outcome,
      between(now, deps.clock.now()),
    );
    await reportOutcomes(deps, deps.sources.get(source)?.onOutcome, [{ event: envelope, outcome }], invocation);
    return endMessage(deps, message, envelope, outcome);
  };
}

/** Leaves the message in the queue, hidden for `wait`. */
async function keep(deps: WorkDeps, message: QueueMessage, wait: DurationMs): Promise<MessageFate> {
  await deps.visibility.hide(message, wait);
  return 'keep';
}

function read(deps: WorkDeps, message: QueueMessage): Envelope | undefined {
  try {
    return decodeEnvelope(message.body);
  } catch (error) {
    if (!isOncehookError(error)) throw error;
    deps.telemetry.warn('a message of the events queue cannot be read', {
      messageId: message.messageId,
      reason: error.message,
    });
    return undefined;
  }
}

/** Re-identifies a message queued under an earlier ID rule. An AWS failure becomes an outcome, and the message waits. */
async function upgradeAndWorkOn(
  deps: WorkDeps,
  queued: Envelope,
  message: QueueMessage,
  invocation: Invocation,
): Promise<{ readonly envelope: Envelope; readonly outcome: EventOutcome | undefined }> {
  let envelope = queued;
  try {
    const source = deps.sources.get(queued.source);
    if (source !== undefined) envelope = await deps.open.upgrade(source, queued);
    return { envelope, outcome: await workOn(deps, envelope, message, invocation) };
  } catch (error) {
    if (!isOncehookError(error)) throw error;
    deps.telemetry.warn('the queued event could not be processed', {
      source: envelope.source,
      eventId: envelope.eventId,
      reason: error.code,
      error: error.message,
    });
    return { envelope, outcome: { kind: 'store-down', reason: error.code } };
  }
}

/** @returns `undefined` for a batch whose events have all been queued individually. */
async function workOn(
  deps: WorkDeps,
  envelope: Envelope,
  message: QueueMessage,
  invocation: Invocation,
): Promise<EventOutcome | undefined> {
  const source = deps.sources.get(envelope.source);
  const hasHandler = source !== undefined && ruleFor(source, envelope) !== undefined;
  if (!hasHandler && isUnstartedBackfill(message)) return { kind: 'ignored' };
  if (source === undefined) return await parkUnread(deps, envelope, 'unknown-source');
  // It was queued for a handler that was rolled back or renamed, or its source keeps what has none.
  if (!hasHandler) return await parkUnread(deps, envelope, 'no-handler');
  const opened = await deps.open(source, envelope);
  const context = contextOf(deps, source, envelope, message);
  switch (opened.kind) {
    case 'event': {
      const outcome = await deps.processEvent(opened.event, context, invocation);
      const repeated = repeatedEntry(source, opened.event, outcome);
      if (repeated !== undefined) await deps.events.send({ ...toEnvelope(repeated), body: envelope.body }, seconds(0));
      return outcome;
    }
    case 'identified':
      if (!(await takeApart(deps, source, envelope, opened))) return NOT_QUEUED;
      // A redrive ends the row of what could not be used; there is none where all could from the beginning.
      if (opened.whole.body === undefined && envelope.parked === undefined) {
        await deps.onUnclaimed?.(envelope, undefined);
        return undefined;
      }
      return await deps.processEvent(opened.whole, context, invocation);
    case 'body-gone':
    case 'malformed':
      return await parkUnread(deps, envelope, opened.kind);
    default:
      return assertNever(opened);
  }
}

/** An earlier receive may have ended the `ignored` state, after which no backfill would queue the event again. */
const isUnstartedBackfill = ({ attributes, receives }: QueueMessage): boolean =>
  attributes[BACKFILL_ATTRIBUTE] !== undefined && receives <= 1;

const NOT_QUEUED: EventOutcome = { kind: 'store-down', reason: 'QUEUE_UNAVAILABLE' };

/** Parks what has no row, because nobody could begin to work on it. */
async function parkUnread(deps: WorkDeps, envelope: Envelope, reason: ParkReason): Promise<EventOutcome> {
  await deps.onUnclaimed?.(envelope, reason);
  await park(deps, envelope, reason, undefined);
  return { kind: 'parked', reason, attempt: 0 };
}

const contextOf = (deps: WorkDeps, source: Source, envelope: Envelope, message: QueueMessage): EventContext => ({
  rule: ruleFor(source, envelope),
  deadline: undefined,
  olderThanWindow: envelope.force ? 'process' : olderThanWindow(source, envelope),
  force: envelope.force,
  copy: copyOf(envelope, message),
  postponedSince: envelope.postponedSince,
  caller: { kind: 'worker', receives: message.receives },
  park: (reason, lastError) => park(deps, envelope, reason, lastError),
});

function copyOf({ parked, force, itemIndex, receivedAt }: Envelope, { sentAt }: QueueMessage): EventContext['copy'] {
  const isRedrive = parked !== undefined;
  if (itemIndex === 'all' && !isRedrive) return redeliveredCopy(receivedAt);
  const resendsUnconfirmed = force === true && parked?.reason === 'unconfirmed';
  return sentAt === undefined ? undefined : { sentAt, isRedrive, receivedAt, resendsUnconfirmed };
}

/** Whatever is dropped at the door, this was acknowledged: that it grew old in our queue is no reason to lose it. */
const olderThanWindow = (source: Source, envelope: Envelope): EventContext['olderThanWindow'] =>
  source.olderThanWindow === 'drop' || isFromExpiredBatch(envelope) ? 'park' : source.olderThanWindow;

/** In the form in which a redrive puts it back: as it first was. */
const park = (
  deps: WorkDeps,
  envelope: Envelope,
  reason: ParkReason,
  lastError: Parameters<EventContext['park']>[1],
): Promise<void> => deps.deadLetters.send({ ...asReceived(envelope), parked: { reason, lastError } });

/** Deletes the message of a finished event, and delays any other. */
async function endMessage(
  deps: WorkDeps,
  message: QueueMessage,
  envelope: Envelope,
  outcome: EventOutcome,
): Promise<MessageFate> {
  const source = deps.sources.get(envelope.source);
  const rule = source === undefined ? undefined : ruleFor(source, envelope);
  const delayAfter = (cause: RetryCause): DurationMs =>
    retryDelay(deps, { rule, caller: { kind: 'worker', receives: message.receives } }, cause);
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
    case 'in-progress':
    case 'claim-lost':
    case 'too-little-time':
    case 'failed':
    case 'store-down':
      return keep(deps, message, delayAfter(outcome));
    case 'retry-later':
      if (await postpone(deps, envelope, delayAfter(outcome))) return 'done';
      return keep(deps, message, delayAfter({ kind: 'not-postponed', retryAfterSeconds: outcome.retryAfterSeconds }));
    default:
      return assertNever(outcome);
  }
}

/** Sends a new message, because a message cannot be changed or hidden for a day. Returns whether the queue has it. */
async function postpone(deps: WorkDeps, envelope: Envelope, wait: DurationMs): Promise<boolean> {
  const now = deps.clock.now();
  try {
    const later = { notBefore: plus(now, wait), postponedSince: envelope.postponedSince ?? now };
    // If it was a redrive, its attempts have begun anew by now: its successor must not begin them once more.
    await deps.events.send({ ...envelope, ...later, parked: undefined }, wait);
    return true;
  } catch (error) {
    if (!isOncehookError(error)) throw error;
    return false;
  }
}
