/** A search of history misses the events that arrived while it was off, and those can stay parked indefinitely. */
import { MAX_KEYS_AT_ONCE } from '../../../lambda/core/inbox/inbox-record.ts';
import { oneLine } from '../../../lambda/core/user-error.ts';
import { isExpectedError } from '../../base/expected-error.ts';
import type { Terminal } from '../../base/ports.ts';
import { plural } from '../../base/printable.ts';
import { suggest } from '../../base/suggest.ts';
import type { HistoryServices } from '../../records/event-services.ts';
import { splitKey } from '../../records/event-summary.ts';
import { isOwnSource } from '../../records/find-event.ts';
import { readRows } from '../../records/read-rows.ts';
import { type EventFilter, matches } from '../../records/search-history.ts';

const UNFINISHED = ['failed', 'parked'] as const;

/**
 * Reports the failed and parked events that have no record, and that the filter may select.
 *
 * @param earlierKeys The inbox keys of events that history has under another ID.
 */
export async function noteUnrecorded(
  services: HistoryServices,
  filter: EventFilter,
  earlierKeys: ReadonlySet<string>,
  terminal: Pick<Terminal, 'note'>,
): Promise<void> {
  const { inbox, history } = services;
  let count = 0;
  try {
    for (const status of UNFINISHED.filter((each) => each === (filter.status ?? each))) {
      const indexed = await inbox.firstAttentionKeys(status, MAX_KEYS_AT_ONCE);
      const keys = indexed.keys
        .filter((key) => !isOwnSource(splitKey(key).source) && !earlierKeys.has(key))
        .slice(0, MAX_KEYS_AT_ONCE);
      const records = await history.readMany(keys);
      const unrecorded = keys.filter((key) => !records.has(key));
      // Only history has tags, so a tag cannot exclude these events.
      for (const row of (await readRows(inbox, unrecorded)).values())
        if (matches({ record: undefined, inbox: row }, { ...filter, status, tag: undefined })) count += 1;
    }
  } catch (error) {
    if (!isExpectedError(error)) throw error;
    terminal.note(`note: The events that history did not record were not checked: ${oneLine(error)}`);
  }
  if (count === 0) return;
  const command = suggest(`inbox list${filter.status === undefined ? '' : ` --status ${filter.status}`}`);
  terminal.note(
    `Not searched: at least ${plural(count, 'unfinished event')} that history did not record. See: ${command}`,
  );
}
