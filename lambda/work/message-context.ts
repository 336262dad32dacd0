import type { Source } from '../authoring/define-sources.ts';
import { type DedupWindow, mayBeForgotten } from '../core/inbox/dedup-window.ts';
import type { Clock } from '../core/ports.ts';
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
  { clock, window }: { readonly clock: Pick<Clock, 'now'>; readonly window: DedupWindow },
  source: Source,
  { message, envelope }: Received,
  park: EventContext['park'],
): EventContext {
  const now = clock.now();
  const { sentAt, receives } = withoutHops(envelope, message);
  const lineage = lineageOf(envelope, message, now);
  // An operator's decision lasts one dedup window. After that, another message may have applied the event, and the row
  // of that commit may have expired.
  const ignoresAge = envelope.force === true && !mayBeForgotten({ receivedAt: lineage.since }, now, window);
  return {
    rule: ruleFor(source, envelope),
    deadline: undefined,
    olderThanWindow: ignoresAge ? 'process' : olderThanWindow(source, envelope),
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
