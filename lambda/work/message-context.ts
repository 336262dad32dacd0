import type { Source } from '../authoring/define-sources.ts';
import { afterSlotWait, type Envelope } from '../core/queue/envelope.ts';
import { lineageOf, withoutHops } from '../core/queue/wait-state.ts';
import type { EpochMs } from '../core/time.ts';
import type { EventContext } from '../process/event-context.ts';
import { ruleFor } from '../receive/rule-for.ts';
import { redeliveryInfo } from '../receive/whole-delivery.ts';
import { isFromExpiredBatch } from './split-batch.ts';
import type { Received } from './wait.ts';

/** Describes a queued event and its message for the claim and the attempt. */
export function contextOf(
  source: Source,
  { message, envelope }: Received,
  now: EpochMs,
  park: EventContext['park'],
): EventContext {
  const { sentAt, receives } = withoutHops(envelope, message);
  const lineage = lineageOf(envelope, message, now);
  return {
    rule: ruleFor(source, envelope),
    deadline: undefined,
    olderThanWindow: envelope.force ? 'process' : olderThanWindow(source, envelope),
    force: envelope.force,
    message: messageInfoOf(envelope, sentAt, lineage.id),
    postponedSince: afterSlotWait(envelope, now).postponedSince,
    caller: { kind: 'worker', receives },
    park,
  };
}

function messageInfoOf(
  { parked, force, itemIndex, receivedAt, notBefore, slot }: Envelope,
  sentAt: EpochMs | undefined,
  lineage: string,
): EventContext['message'] {
  const isRedrive = parked !== undefined;
  if (itemIndex === 'all' && !isRedrive) return redeliveryInfo(receivedAt);
  const resendsUnconfirmed = force === true && parked?.reason === 'unconfirmed';
  return sentAt === undefined
    ? undefined
    : { sentAt, isRedrive, receivedAt, resendsUnconfirmed, lineage, notBefore, slotWaitSince: slot?.since };
}

/** A queued event has been acknowledged, so it is parked instead of dropped if it becomes too old while it waits. */
const olderThanWindow = (source: Source, envelope: Envelope): EventContext['olderThanWindow'] =>
  source.olderThanWindow === 'drop' || isFromExpiredBatch(envelope) ? 'park' : source.olderThanWindow;
