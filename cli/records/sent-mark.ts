/**
 * Tells a repair or replay that is waiting in the queue from one whose command died before sending it. Neither has an
 * attempt on its inbox row, so the command marks the history record after the send. A crash in between repeats one message.
 */

import { days, type EpochMs } from '../../lambda/core/time.ts';
import type { HistoryRecord } from '../../lambda/extensions/history/records/history-record.ts';
import { type KnownEvent, statusOf } from './event-summary.ts';

/** SQS deletes a message after this time. */
const QUEUE_RETENTION = days(14);

export const lastClearOf = ({ inbox }: KnownEvent): EpochMs | undefined => inbox?.row.clears?.at(-1)?.at;

/** A mark names the clear that its message followed, so a later clear voids it whatever the operators' clocks say. */
function currentMarkOf(event: KnownEvent): HistoryRecord['sent'] {
  const sent = event.record?.sent;
  return sent?.clearedAt === lastClearOf(event) ? sent : undefined;
}

/** Whether the message of a repair or replay was sent, and has had no attempt yet. */
export function isWaitingInQueue(event: KnownEvent, now: EpochMs): boolean {
  const { record, inbox } = event;
  const sent = currentMarkOf(event);
  if (sent === undefined || record?.state !== 'queued' || (inbox?.row.status ?? 'cleared') !== 'cleared') return false;
  return now - Math.max(sent.at, record.redrivenAt ?? 0) < QUEUE_RETENTION;
}

/** Whether a repair's row was cleared after its last message was sent and after any discard, so that it needs a new one. */
export function isClearedForRerun(repair: KnownEvent): boolean {
  if (repair.inbox?.row.status !== 'cleared' || currentMarkOf(repair) !== undefined) return false;
  return statusOf(repair) !== 'discarded' || (lastClearOf(repair) ?? 0) >= (repair.record?.discarded?.at ?? 0);
}
