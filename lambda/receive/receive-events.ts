/**
 * The events of a verified delivery: worked on before the answer, or queued and answered.
 *
 * Success is answered for what is committed (now, before or by a newer event), queued or parked, and where nothing is to be
 * done: there is no handler, or its source drops what is too old. Where a source keeps what has no handler, such an event is
 * queued, and the worker parks it: by then a handler may be deployed. A copy of an event whose
 * first one runs is queued until that one must have ended: if it dies, the copy applies the event, and if not, the copy
 * finds a duplicate.
 */

import type { DeadLetters, EventsQueue } from '../adapters/sqs/events-queue.ts';
import type { Source } from '../authoring/define-sources.ts';
import { assertNever } from '../core/assert-never.ts';
import { isOncehookError, type OncehookErrorCode } from '../core/errors.ts';
import type { InboundEvent } from '../core/event.ts';
import { originalOf, summarise } from '../core/failure.ts';
import type { EventOutcome, QueuedBecause } from '../core/outcome.ts';
import type { Clock, Invocation, Telemetry } from '../core/ports.ts';
import { toEnvelope } from '../core/queue/envelope.ts';
import { between, type DurationMs, seconds } from '../core/time.ts';
import type { EventContext } from '../process/event-context.ts';
import type { ProcessEvent } from '../process/process-event.ts';
import { type RetryDelayDeps, retryDelay } from '../process/retry-delay.ts';
import { isKeptWithoutRule, isWanted, ruleFor } from '../process/rule-for.ts';
import { redeliveredCopy } from '../process/whole-delivery.ts';
import type { IdentifiedDelivery } from './identify.ts';
import { repeatedEntry } from './repeated-entry.ts';

export interface ReceiveEventsDeps extends Pick<RetryDelayDeps, 'chance' | 'retryAfterSeconds'> {
  readonly processEvent: ProcessEvent;
  readonly events: EventsQueue;
  readonly deadLetters: DeadLetters;
  readonly clock: Clock;
  readonly telemetry: Telemetry;
}

/** How an event ended, and after how long. */
export interface TimedEnding {
  readonly event: InboundEvent;
  readonly outcome: EventOutcome;
  readonly duration: DurationMs;
  /** Events that it stands for; more than one where a delivery is queued as a whole. */
  readonly count: number;
}

/** Reports the outcomes of a delivery's events to the history. Never rejects. */
export type OnEndings = (source: Source, endings: readonly Pick<TimedEnding, 'event' | 'outcome'>[]) => Promise<void>;

/** Told of each ending as it comes: what telling takes is time that the events behind it do not have. */
type Tell = (ending: TimedEnding) => void;

/**
 * Most events that are queued by themselves: ten requests to SQS. More are queued as one message with their whole
 * delivery, which `work` takes apart. So queueing takes the same time for 5,000, and there always is enough left for it: a
 * function that was killed while it queues would queue the same beginning again at every redelivery.
 */
const MAX_OWN_MESSAGES = 100;

/** What cannot be used of the delivery is an event as well, the last one. */
export async function receiveEvents(
  deps: ReceiveEventsDeps,
  source: Source,
  { items, whole }: Pick<IdentifiedDelivery, 'items' | 'whole'>,
  invocation: Invocation,
  tell: Tell,
): Promise<void> {
  const usable = items.flatMap((item) => (item.kind === 'event' ? [item.event] : []));
  const events = whole.body === undefined ? usable : [...usable, whole];
  if (source.process === 'queued') return queueEvents(deps, source, events, whole, queued('by-choice'), tell);

  const { kept = [], others = [] } = Object.groupBy(events, (event) =>
    isKeptWithoutRule(source, event) ? 'kept' : 'others',
  );
  if (kept.length > 0) await queueEvents(deps, source, kept, whole, queued('no-handler'), tell);
  return workOnEvents(deps, source, others, whole, invocation, tell);
}

/** One after another: two events of one delivery may concern one item, and would conflict. */
async function workOnEvents(
  deps: ReceiveEventsDeps,
  source: Source,
  events: readonly InboundEvent[],
  whole: InboundEvent,
  invocation: Invocation,
  tell: Tell,
): Promise<void> {
  for (const [n, event] of events.entries()) {
    const begun = deps.clock.now();
    const outcome = await workOn(deps, source, event, invocation);
    const deferred = source.onFailure === 'own-retry' ? deferralAfter(outcome) : undefined;
    if (deferred !== undefined) return queueEvents(deps, source, events.slice(n), whole, deferred, tell);
    tell({ event, outcome, duration: between(begun, deps.clock.now()), count: 1 });
  }
}

/** Failures that heal by themselves. A misconfiguration does not, so it still gets a 503 response. */
const OUTAGES: readonly string[] = [
  'STORE_THROTTLED',
  'STORE_CONFLICT',
  'STORE_UNAVAILABLE',
] satisfies OncehookErrorCode[];

/** The outcome of queueing this event with the rest of its delivery, if they would all fail in the same way. */
function deferralAfter(outcome: EventOutcome): EventOutcome | undefined {
  if (outcome.kind === 'too-little-time') return queued('too-little-time');
  if (outcome.kind !== 'store-down' || !OUTAGES.includes(outcome.reason)) return undefined;
  return { kind: 'queued', because: 'store-down', attempt: 0, error: summarise(originalOf(outcome)) };
}

async function queueEvents(
  deps: ReceiveEventsDeps,
  source: Source,
  events: readonly InboundEvent[],
  whole: InboundEvent,
  whenQueued: EventOutcome,
  tell: Tell,
): Promise<void> {
  const begun = deps.clock.now();
  const wanted = events.filter((event) => isWanted(source, event));
  // What cannot be used is found again when the delivery is taken apart.
  const isWhole = wanted.includes(whole) || (wanted.length > 0 && events.length > MAX_OWN_MESSAGES);
  const sent = isWhole ? [whole] : wanted;
  const accepted = await deps.events.sendAll(sent.map(toEnvelope));

  const duration = between(begun, deps.clock.now());
  const outcomes = new Map(sent.map((event, n) => [event, accepted[n] === true ? whenQueued : NOT_QUEUED]));
  for (const event of isWhole ? sent : events) {
    const outcome = outcomes.get(event) ?? { kind: 'ignored' };
    tell({ event, outcome, duration, count: isWhole ? events.length : 1 });
  }
}

async function workOn(
  deps: ReceiveEventsDeps,
  source: Source,
  event: InboundEvent,
  invocation: Invocation,
): Promise<EventOutcome> {
  const context = contextOf(deps, source, event);
  const outcome = await deps.processEvent(event, context, invocation);
  const repeated = repeatedEntry(source, event, outcome);
  if (repeated !== undefined) return queueCopy(deps, repeated, NOT_QUEUED, 'by-choice', seconds(0));
  switch (outcome.kind) {
    case 'in-progress':
    case 'claim-lost':
      return queueCopy(deps, event, outcome, outcome.kind, retryDelay(deps, context, outcome));
    case 'failed':
      // One that failed within an attempt was queued there, or could not be.
      return source.onFailure === 'ask-provider' || outcome.attempt > 0
        ? outcome
        : queueCopy(deps, event, outcome, 'failed', retryDelay(deps, context, outcome));
    case 'processed':
    case 'duplicate':
    case 'superseded':
    case 'ignored':
    case 'queued':
    case 'parked':
    case 'expired':
    case 'already-parked':
    case 'retry-later':
    case 'too-little-time':
    case 'store-down':
      return outcome;
    default:
      return assertNever(outcome);
  }
}

const contextOf = (deps: ReceiveEventsDeps, source: Source, event: InboundEvent): EventContext => ({
  rule: ruleFor(source, event),
  deadline: source.provider.deadline,
  olderThanWindow: source.olderThanWindow,
  postponedSince: undefined,
  copy: event.itemIndex === 'all' ? redeliveredCopy(event.receivedAt) : undefined,
  caller:
    source.onFailure === 'ask-provider'
      ? { kind: 'provider' }
      : { kind: 'receiver', queue: (delay, wait) => deps.events.send({ ...toEnvelope(event), ...wait }, delay) },
  park: (reason, lastError) => deps.deadLetters.send({ ...toEnvelope(event), parked: { reason, lastError } }),
});

/** @returns `otherwise`, which asks the sender to come back, when the queue did not take it. */
async function queueCopy(
  deps: ReceiveEventsDeps,
  event: InboundEvent,
  otherwise: EventOutcome,
  because: QueuedBecause,
  delay: DurationMs,
): Promise<EventOutcome> {
  try {
    await deps.events.send(toEnvelope(event), delay);
    return queued(because);
  } catch (error) {
    if (!isOncehookError(error)) throw error;
    deps.telemetry.warn('the event could not be queued', {
      source: event.source,
      eventId: event.eventId,
      reason: error.code,
    });
    return otherwise;
  }
}

const queued = (because: QueuedBecause): EventOutcome => ({ kind: 'queued', because, attempt: 0 });

const NOT_QUEUED: EventOutcome = { kind: 'store-down', reason: 'QUEUE_UNAVAILABLE' };
