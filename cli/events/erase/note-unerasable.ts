/** Tells an operator where data can remain after an erasure without `--complete`. */
import { hasCapability } from '../../../lambda/core/inbox/store-capabilities.ts';
import { unavailable } from '../../base/expected-error.ts';
import type { Terminal } from '../../base/ports.ts';
import { type SourceFilter, sourceFlags } from '../../base/source-filter.ts';
import { suggest } from '../../base/suggest.ts';
import type { HistoryServices } from '../../records/event-services.ts';
import { detailOf, type KnownEvent, statusOf } from '../../records/event-summary.ts';
import { messageIdsOf, readConsumerRows } from '../../records/messages.ts';
import { isBatchEntry } from './find-resent.ts';

interface Erasure {
  /** The selected events, including those that are already erased. */
  readonly events: readonly KnownEvent[];
  /** What selected the events, if the erasure removes it. */
  readonly selector: 'tag' | 'value' | undefined;
  readonly whole: SourceFilter | undefined;
}

export async function noteUnerasable(
  services: HistoryServices,
  { events, selector, whole }: Erasure,
  terminal: Terminal,
): Promise<void> {
  const unselected = [
    whole !== undefined &&
      'events that arrive later. Remove the tenant from `findTenant` at least a minute before you erase',
    whole !== undefined &&
      `inbox rows of finished events that are not in history. Find them with: ${suggest(`inbox list --all${sourceFlags(whole)}`)}`,
    selector === 'value' && 'events that lack this value, or have it only inside a longer text',
    selector === 'tag' &&
      "events without this tag. Tags are set at receipt, so also erase by the customer's order and payment IDs",
    selector === 'tag' && 'parked work whose event is not in history. With --complete, the command names it',
    'history writes that are still queued. If the command warns of any, repeat it later',
  ];
  const ofSelected = [
    (await mayBeInPostgres(services, events)) &&
      "results, messages and keys in PostgreSQL's oncehook_events and oncehook_sequences tables",
    laterBatches(events),
    'outbox messages, queue messages and their large bodies',
    '`alsoOnce` names, `serialize` and `order` keys, logs, backups, exported files and whatever your handlers stored',
  ];
  terminal.note('Erasure cannot reach:');
  for (const place of [...unselected, ...(events.length > 0 ? ofSelected : [])])
    if (place !== false) terminal.note(`- ${place}`);
}

/** A later batch is stored for its other entries, which may be other customers' payments. */
export const laterBatches = (events: readonly KnownEvent[]): string | false =>
  events.some(isBatchEntry) &&
  'batches in which the provider resends these events later. When its retries have ended, erase them again by their IDs';

/** Only an inbox row says where an event or message was applied, so one that is gone or unreadable counts as yes. */
async function mayBeInPostgres(services: HistoryServices, events: readonly KnownEvent[]): Promise<boolean> {
  if (events.some((event) => detailOf(event).isForwarded)) return true;
  if (events.some((event) => statusOf(event) === 'archived')) return true;
  const messages = await readConsumerRows(services, events.flatMap(messageIdsOf)).catch(unavailable);
  if (messages === undefined) return true;
  const rows = [...events.flatMap(({ inbox }) => inbox ?? []), ...messages.values()];
  return rows.some(({ row }) => hasCapability(row.store, 'usesSql'));
}
