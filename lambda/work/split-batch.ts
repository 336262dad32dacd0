import type { LoadRuleKeys } from '../adapters/dynamodb/key-record.ts';
import type { EventsQueue } from '../adapters/sqs/events-queue.ts';
import type { Source } from '../authoring/define-sources.ts';
import type { InboundEvent } from '../core/event.ts';
import { BEFORE_CUTOVER } from '../core/inbox/cutover.ts';
import { type DedupWindow, mayBeForgotten, type ReadWindows } from '../core/inbox/dedup-window.ts';
import type { FailureSummary, ParkReason } from '../core/outcome.ts';
import type { Clock, Telemetry } from '../core/ports.ts';
import type { QueuedEnvelope } from '../core/queue/envelope.ts';
import { type WaitState, withParked } from '../core/queue/wait-state.ts';
import { isAccepted } from '../core/risks.ts';
import { epochMs, milliseconds } from '../core/time.ts';
import type { IdentifiedDelivery, RecordOutcomes } from '../identity/identify.ts';
import { withRemovedKeys } from '../identity/removed-key.ts';
import { isWanted, toFirstEnvelope } from '../identity/rule-for.ts';
import { reportOutcomes } from '../process/handler/hooks.ts';
import { wasQueuedAsOneEvent } from '../upgrade/envelope.ts';

export interface SplitBatchDeps {
  readonly events: Pick<EventsQueue, 'sendAll'>;
  readonly clock: Clock;
  readonly telemetry: Telemetry;
  readonly recordOutcomes?: RecordOutcomes | undefined;
  readonly window: DedupWindow;
  readonly readWindows: ReadWindows;
  readonly loadRuleKeys?: LoadRuleKeys | undefined;
  /** Absent when history is off. @throws OncehookError if history is unreadable. */
  readonly omitDiscarded?: ((entries: readonly InboundEvent[]) => Promise<readonly InboundEvent[]>) | undefined;
}

export const EXPIRED_BATCH = {
  reason: 'expired',
  lastError: {
    name: 'ExpiredBatch',
    message:
      'its batch was redriven after the dedup window, and this entry may have been applied when the batch arrived. If your data has it, discard it. Otherwise run dlq redrive --id ID --process-expired',
  },
} as const;

/** Whether the entry comes from a batch redriven so late that its applied entries may have no inbox rows left. */
export const isFromExpiredBatch = ({ parked }: WaitState): boolean =>
  parked?.reason === EXPIRED_BATCH.reason && parked.lastError?.name === EXPIRED_BATCH.lastError.name;

/** Whether the entry only came with its late batch, and no operator has decided about it yet. */
export const isUndecided = (wait: WaitState): boolean => isFromExpiredBatch(wait) && !isAccepted('age', wait.accepted);

export const isRedriven = (wait: WaitState): boolean => wait.parked !== undefined && !isUndecided(wait);

/** The error for the dead letter. An entry keeps its batch's, so that no redrive of all expired events applies it. */
export const errorOfEntry = (
  wait: WaitState,
  reason: ParkReason,
  error: FailureSummary | undefined,
): FailureSummary | undefined =>
  reason === 'expired' && isFromExpiredBatch(wait) && error?.name !== BEFORE_CUTOVER.name
    ? EXPIRED_BATCH.lastError
    : error;

/**
 * Splits a batch that was queued as one message, and queues each event separately. A batch is queued that way if it was
 * too large to split while its sender waited, or if it has unusable entries. Redriving those entries also sends the
 * whole batch. Events that were already queued or applied become duplicates.
 *
 * A redrive omits discarded entries. Entries inherit nothing that was accepted: an operator decides about each one separately.
 *
 * @returns Whether all events were queued. If not, or after a crash, SQS redelivers the batch's message.
 */
export async function splitBatch(
  { events, clock, telemetry, recordOutcomes, window, readWindows, loadRuleKeys, omitDiscarded }: SplitBatchDeps,
  source: Source,
  envelope: QueuedEnvelope,
  { items, whole }: IdentifiedDelivery,
): Promise<boolean> {
  const { body, wait, receivedAt } = envelope;
  const entries = items.flatMap((item) => (item.kind === 'event' ? [item.event] : []));
  const isRedrive = wait.parked !== undefined;
  const usable = isRedrive && omitDiscarded !== undefined ? await omitDiscarded(entries) : entries;
  const isLate = isRedrive && (await mayBeForgotten({ receivedAt }, clock.now(), window, readWindows));
  const mark = isLate ? EXPIRED_BATCH : undefined;
  // Such a batch had a handler, so its entries that have none are parked instead of ignored.
  const wasOneEvent = wasQueuedAsOneEvent(envelope, whole);
  const routed = withRemovedKeys(source, await loadRuleKeys?.());
  const isQueued = (event: (typeof usable)[number]): boolean => wasOneEvent || isWanted(routed, event);
  const [wanted, ignored] = [usable.filter(isQueued), usable.filter((event) => !isQueued(event))];
  const ignoredOutcomes = ignored.map((event) => ({ event, outcome: { kind: 'ignored' } as const }));
  await recordOutcomes?.(source, [
    ...wanted.map((event) => ({ event, outcome: { kind: 'queued', because: 'by-choice', attempt: 0 } as const })),
    ...ignoredOutcomes,
  ]);
  const accepted = await events.sendAll(
    wanted.map((event) => {
      const first = toFirstEnvelope(source, event);
      return { ...first, body, wait: withParked(first.wait, mark) };
    }),
  );
  if (accepted.includes(false)) return false;
  for (const { eventId, types } of ignored) {
    const named = { source: source.name, eventId, type: types[0], secretIndex: undefined };
    telemetry.eventEnded(named, { kind: 'ignored' }, milliseconds(0));
  }
  await reportOutcomes({ clock, telemetry }, source.onOutcome, ignoredOutcomes, { endsAt: epochMs(Infinity) });
  return true;
}
