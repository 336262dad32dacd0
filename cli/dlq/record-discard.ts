/**
 * Makes the discard of a dead letter final, before its message is deleted.
 *
 * Other copies of the event may wait in the queue for hours, so the inbox row must stop them. The row is written first,
 * because a running attempt refuses the discard, and history must then stay as it is. After a crash between the steps,
 * the event is stopped but still listed. A redrive skips it, and a second discard removes it.
 */
import { isOncehookError } from '../../lambda/core/errors.ts';
import { newRecord, TOMBSTONE_DAYS, withExpiry } from '../../lambda/core/history/history-record.ts';
import { isFinished } from '../../lambda/core/inbox/inbox-row.ts';
import { type EpochMs, epochMs } from '../../lambda/core/time.ts';
import { isAccessDenied } from '../aws/explain-error.ts';
import type { EventServices } from '../records/event-services.ts';
import { updateRecord } from '../records/update-record.ts';
import type { AuditInfo } from '../toolkit/confirm.ts';
import type { DeadLetter } from './read-dead-letter.ts';

export type DiscardResult =
  /** No waiting copy will be applied. */
  | { readonly kind: 'stopped' }
  /** It had already been applied or superseded, so the dead letter was only a leftover. */
  | { readonly kind: 'finished' }
  /** Only the dead letter is deleted. `why` completes a sentence whose subject is the dead letter. */
  | { readonly kind: 'not-stopped'; readonly why: string; readonly error?: string }
  /** Nothing was changed, and the dead letter must stay. */
  | { readonly kind: 'running' };

type Services = Pick<EventServices, 'history' | 'inbox' | 'clock'>;

/** How many times to write a row that attempts keep changing. */
const MAX_ROUNDS = 3;

/** @throws UserError if AWS fails. The dead letter must then stay. */
export async function recordDiscard(
  services: Services,
  deadLetter: DeadLetter,
  decision: AuditInfo,
): Promise<DiscardResult | undefined> {
  if (deadLetter.kind !== 'event') return undefined;
  const { history, inbox, clock } = services;
  const { identity, envelope } = deadLetter;
  // A discard applies to the deliveries received up to its timestamp. The timestamp must therefore not precede this
  // delivery, even if this machine's clock is slow.
  const at = epochMs(Math.max(envelope.receivedAt, clock.now()));
  // A batch's row says nothing about its entries, which a later copy of the batch must still queue.
  const result =
    envelope.itemIndex === 'all'
      ? ({ kind: 'not-stopped', why: 'is a whole batch' } as const)
      : await discardRow(services, (await history?.read(identity))?.rowKey ?? identity, at, decision).catch(
          asNotStopped,
        );
  if (history === undefined || result.kind === 'running') return result;

  await updateRecord(history, newRecord(identity, envelope, TOMBSTONE_DAYS), async (record) => {
    const row = (await inbox.read(record.rowKey ?? record.key))?.row;
    if (row !== undefined && isFinished(row)) return withExpiry({ ...record, state: 'finished' }, clock.now());
    const discarded = { at: epochMs(Math.max(at, row?.discard?.at ?? 0)), ...decision };
    return withExpiry({ ...record, state: 'discarded', discarded }, clock.now());
  });
  return result;
}

async function discardRow(
  { inbox, clock }: Services,
  key: string,
  at: EpochMs,
  decision: AuditInfo,
): Promise<DiscardResult> {
  for (let round = 0; round < MAX_ROUNDS; round += 1) {
    const row = (await inbox.read(key))?.row;
    if (row === undefined || row.markerOf !== undefined) return { kind: 'not-stopped', why: 'has no inbox row' };
    if (isFinished(row)) return { kind: 'finished' };
    if (row.status === 'claimed' && (row.leaseUntil ?? 0) > clock.now()) break;
    const latest = epochMs(Math.max(at, row.failedAt ?? 0, row.discard?.at ?? 0));
    if (await inbox.discard(row, { at: latest, ...decision })) return { kind: 'stopped' };
  }
  return { kind: 'running' };
}

/** Deleting a dead letter must stay possible with a policy that does not cover the inbox, or a row of a later release. */
function asNotStopped(error: unknown): DiscardResult {
  if (isAccessDenied(error) || (isOncehookError(error) && error.code === 'ROW_UNREADABLE'))
    return { kind: 'not-stopped', why: 'could not be marked in the inbox', error: error.message };
  throw error;
}
