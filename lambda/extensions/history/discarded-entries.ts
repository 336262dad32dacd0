/** Finds the discards that a claim would not find, such as those of a batch's entries, which have their own records. */
import type { InboxStore } from '../../adapters/dynamodb/inbox-store.ts';
import { mapConcurrently } from '../../core/chunks.ts';
import { OncehookError, withDenial } from '../../core/errors.ts';
import type { InboundEvent } from '../../core/event.ts';
import { inboxKey } from '../../core/inbox/inbox-key.ts';
import { summarise } from '../../core/outcome.ts';
import type { Clock } from '../../core/ports.ts';
import type { Envelope } from '../../core/queue/envelope.ts';
import { days } from '../../core/time.ts';
import { recordsUnderEarlierIds } from '../../identity/earlier-rows.ts';
import type { HistoryTable } from './adapters/history-table.ts';
import { isDiscardedDelivery, TOMBSTONE_DAYS } from './records/history-record.ts';
import { readOwnRecord } from './records/shared-record.ts';

interface DiscardDeps {
  readonly table: Pick<HistoryTable, 'read'>;
  readonly inbox: Pick<InboxStore, 'read'>;
  readonly clock: Pick<Clock, 'now'>;
}

/** Half of the SDK's connection pool. */
const READS_AT_ONCE = 25;

/** The entries that no operator has discarded. @throws OncehookError `STORE_UNAVAILABLE` */
export async function omitDiscarded(
  deps: DiscardDeps,
  entries: readonly InboundEvent[],
): Promise<readonly InboundEvent[]> {
  try {
    const discarded = await mapConcurrently(entries, READS_AT_ONCE, (entry) => isDiscarded(deps, entry));
    return entries.filter((_, n) => discarded[n] === false);
  } catch (cause) {
    const message = `cannot check the batch for discarded entries: ${withDenial(summarise(cause).name, cause)}`;
    throw new OncehookError('STORE_UNAVAILABLE', message, { retryable: true, cause });
  }
}

/** Whether an operator has discarded this delivery and erased its event. It is `false` if history is unreadable. */
export async function isErased(
  table: DiscardDeps['table'],
  { source, eventId, receivedAt }: Envelope,
  fingerprint: string | undefined,
): Promise<boolean> {
  const record = await readOwnRecord(table.read, inboxKey(source, eventId), fingerprint).catch(() => undefined);
  return record?.erased !== undefined && isDiscardedDelivery(record, receivedAt);
}

async function isDiscarded({ table, inbox, clock }: DiscardDeps, entry: InboundEvent): Promise<boolean> {
  const { key, receivedAt } = entry;
  const first = await table.read(key);
  const read = async (each: string) => (each === key ? first : table.read(each));
  const record = await readOwnRecord(read, key, entry.fingerprint?.digest);
  if (record !== undefined) return isDiscardedDelivery(record, receivedAt);
  // The record and the row are those of another event with this ID.
  if (first !== undefined) return false;

  for await (const earlier of recordsUnderEarlierIds((earlierKey) => table.read(earlierKey), entry)) {
    if (isDiscardedDelivery(earlier, receivedAt)) return true;
  }

  // A parked batch can outlive the history record of a discarded entry. A parked entry loses its record only after a
  // discard or an erasure, so an old entry that is parked and has no record counts as discarded.
  if (clock.now() - receivedAt < days(TOMBSTONE_DAYS)) return false;
  const row = await inbox.read(key);
  return row?.status === 'parked' && (row.failedAt ?? 0) >= receivedAt;
}
