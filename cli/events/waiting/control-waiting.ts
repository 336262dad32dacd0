/**
 * Retries or parks one waiting event.
 *
 * Retrying changes no stored data: it sends a message, and the worker makes an extra attempt if the inbox row is still
 * failed or crashed. See `lambda/work/extra-attempt.ts`.
 *
 * Parking sends the dead letter first and updates the inbox row second, as a worker does, so a parked row always has a
 * dead letter. Parking can stop halfway in two ways:
 * - If the command is interrupted between those two steps, or an attempt claims the row first, the DLQ has a spare
 *   dead letter for an event that is still being retried. Redriving it is safe, because the inbox deduplicates it.
 * - If the command is interrupted before it updates history, the event is parked. The worker updates history when it
 *   next receives the event's original queue message.
 *
 * Parking does not claim the row, because a crash of the CLI would then count as a crashed attempt.
 */

import { hasUniqueIds } from '../../../lambda/authoring/unique-ids.ts';
import type { InboxRow } from '../../../lambda/core/inbox/inbox-row.ts';
import { withoutTenant } from '../../../lambda/core/inbox/tenant-keys.ts';
import { encodeRetryMessage } from '../../../lambda/core/queue/retry-message.ts';
import { forDeadLetter } from '../../../lambda/core/queue/wait-state.ts';
import { epochMs } from '../../../lambda/core/time.ts';
import { UserError } from '../../../lambda/core/user-error.ts';
import { type HistoryRecord, withExpiry } from '../../../lambda/extensions/history/records/history-record.ts';
import { ANY_PAYLOAD } from '../../../lambda/identity/same-payload.ts';
import type { Deployment } from '../../aws/deployment.ts';
import { unavailable } from '../../base/expected-error.ts';
import type { ActionResult } from '../../base/views.ts';
import { type EventServices, type HistoryServices, requireHistory } from '../../records/event-services.ts';
import { type KnownEvent, splitKey, summaryOf } from '../../records/event-summary.ts';
import type { AuditInfo } from '../../toolkit/confirm.ts';
import { obstacleOf, obstacleOfRetry } from './select-waiting.ts';

/** Retries or parks one event. The result has the reason if the event was skipped. */
export type WaitingAction = (event: KnownEvent) => Promise<ActionResult>;

/** @throws UserError without history. */
export async function openControl(services: EventServices, command: 'retry' | 'park'): Promise<HistoryServices> {
  if (services.history === undefined) {
    throw new UserError(
      `events ${command} needs event history. Remove \`history: false\` from the construct and deploy; it then works for events that fail afterwards. Nothing was changed.`,
    );
  }
  return requireHistory(services);
}

/** @param pace Waits before each message, for a caller whose loop does not limit the rate. */
export function createRetry({ deployment, clock }: HistoryServices, pace?: () => Promise<void>): WaitingAction {
  return async (event) => {
    const { key } = summaryOf(event);
    const obstacle = obstacleOfRetry(event, clock.now());
    if (obstacle !== undefined) return skipped(key, obstacle);
    await pace?.();
    const queue = await deployment.queue('events');
    await queue.send({
      body: encodeRetryMessage(key),
      attributes: {},
      fifo: undefined,
      group: withoutTenant(splitKey(key).source),
    });
    return { key, ok: true, message: 'queued for an extra attempt' };
  };
}

export const createPark =
  ({ deployment, history, inbox, clock }: HistoryServices, decision: AuditInfo): WaitingAction =>
  async (event) => {
    const { key } = summaryOf(event);
    const obstacle = obstacleOf(event);
    const stored = obstacle === undefined && event.record !== undefined ? await history.load(event.record) : undefined;
    // Reread the record just before parking, to get its current revision and to make it less likely that a spare
    // dead letter is sent.
    const record = stored === undefined ? undefined : await history.read(key);
    if (stored === undefined || record === undefined) return skipped(key, obstacle ?? 'history has no payload');
    const seen = await inbox.read(record.rowKey ?? key);
    if (seen?.row.status !== 'failed') return skipped(key, obstacleOf({ record, inbox: seen }) ?? 'it has changed');

    const { lastError, failedAt = 0 } = seen.row;
    const parked = {
      reason: 'operator',
      lastError: lastError && { name: lastError.name, message: lastError.message },
      payloadName: await nameOfPayload(deployment, record, seen.row),
    } as const;
    const body = await history.toMessage({ ...stored, wait: forDeadLetter(parked) });
    await (await deployment.queue('eventsDlq')).send({ body, attributes: {}, fifo: undefined });
    // Parking applies to the deliveries received up to its timestamp. The timestamp must therefore not precede the last
    // failure, even if this machine's clock is slow.
    const at = epochMs(Math.max(clock.now(), failedAt));
    if (!(await inbox.park(seen, { at, ...decision })))
      return skipped(
        key,
        'an attempt or a replay came first. A spare message is left in the DLQ, and is safe to redrive',
      );

    // If the record has changed since it was read, the save does nothing and the newer version is kept. `changedAt`
    // uses only times from the Lambda functions' clock, not this machine's.
    const changedAt = epochMs(Math.max(record.changedAt ?? 0, failedAt));
    await history.save(withExpiry({ ...record, state: 'parked', parkReason: 'operator', changedAt }, at));
    return { key, ok: true, message: 'parked' };
  };

/** Names history's payload as the worker would. History keeps the first delivery, which need not be the row's. */
async function nameOfPayload(
  deployment: Deployment,
  record: HistoryRecord,
  row: InboxRow,
): Promise<string | undefined> {
  const source = (await deployment.sources().catch(unavailable))?.get(withoutTenant(row.source));
  if (source !== undefined && hasUniqueIds(source)) return ANY_PAYLOAD;
  return record.bodyHash !== undefined && row.bodyHash.startsWith(record.bodyHash) ? row.entryHash : undefined;
}

const skipped = (key: string, why: string): ActionResult => ({ key, ok: false, message: `skipped: ${why}` });
