/** Clears a repair that no attempt has claimed. Its discard, or the mark of its message, is then only in history. */
import { inboxKey } from '../../lambda/core/inbox/inbox-key.ts';
import type { HistoryEntry } from '../../lambda/core/inbox/inbox-record.ts';
import { isRepairSource, originalSource } from '../../lambda/core/repair.ts';
import { toIso } from '../../lambda/core/time.ts';
import type { Deployment } from '../aws/deployment.ts';
import type { EventName } from '../records/event-arguments.ts';
import { type EventServices, openEventServices } from '../records/event-services.ts';
import { type RecordedEvent, splitKey } from '../records/event-summary.ts';
import { isClearedForRerun } from '../records/sent-mark.ts';
import { findEvent } from '../records/show-event.ts';
import type { AuditInfo } from '../toolkit/confirm.ts';
import { changedMeanwhile } from './clear.ts';

export interface UnclaimedRepair {
  readonly repair: RecordedEvent;
  /** @throws UserError if its row has changed since it was found. */
  clear(audit: AuditInfo): Promise<HistoryEntry>;
}

/** Finds the named repair if it has no inbox row, or has been sent or discarded since its row was cleared. */
export async function findUnclaimedRepair(
  deployment: Deployment,
  clock: EventServices['clock'],
  { source, id }: EventName,
): Promise<UnclaimedRepair | undefined> {
  if (source === undefined || !isRepairSource(source)) return undefined;
  const services = await openEventServices(deployment, clock);
  const repair = await findEvent(services, source, id);
  if (repair?.record === undefined || isClearedForRerun(repair)) return undefined;
  if (repair.inbox !== undefined && repair.inbox.row.status !== 'cleared') return undefined;
  return { repair, clear: (audit) => clearRepair(services, repair, audit) };
}

async function clearRepair(
  { inbox, clock }: EventServices,
  { record, inbox: seen }: RecordedEvent,
  audit: AuditInfo,
): Promise<HistoryEntry> {
  const entry = { at: toIso(clock.now()), ...audit, was: 'cleared', processedAt: undefined } as const;
  const { source, eventId } = splitKey(record.key);
  // A repair has the body of its event. With another hash, a second copy of its message would count as a mismatch.
  const bodyHash = (await inbox.read(inboxKey(originalSource(source), eventId)))?.row.bodyHash ?? '';
  const body = { headers: {}, body: undefined, rawBody: new Uint8Array(), bodyHash };
  const { key, types, receivedAt } = record;
  const result = await (seen === undefined
    ? inbox.createCleared({ key, source, eventId, types, receivedAt, ...body }, entry)
    : inbox.clear(seen, entry));
  if (result === 'changed') throw changedMeanwhile();
  return entry;
}
