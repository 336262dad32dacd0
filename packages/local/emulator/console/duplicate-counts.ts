import { LOG_FIELDS, OUTCOME_MESSAGE } from '../../../../lambda/contract.ts';
import { inboxKey } from '../../../../lambda/core/inbox/inbox-key.ts';
import { openJournal } from '../../base/journal.ts';
import type { LogFeed } from '../../functions/log-feed.ts';
import { readOutcomeLine } from '../../functions/outcome-line.ts';

/** Returns how many duplicates an event has had. */
export type CountDuplicates = (source: string, eventId: string) => number;

/** Counts each event's duplicates in the log, because a duplicate of a finished event writes to no table. */
export function countDuplicates(logs: Pick<LogFeed, 'subscribe'>, dataDirectory: string | undefined): CountDuplicates {
  const counts = new Map<unknown, number>();
  const ignored = new Set<unknown>();
  const { add } = openJournal(dataDirectory, 'duplicates.jsonl', ({ key, isIgnored }) => {
    // Every delivery of an ignored event has the same outcome, and the first is no duplicate.
    if (isIgnored === true && !ignored.has(key)) ignored.add(key);
    else counts.set(key, (counts.get(key) ?? 0) + 1);
  });
  logs.subscribe((entry) => {
    const line = entry.fields?.[LOG_FIELDS.message] === OUTCOME_MESSAGE ? readOutcomeLine(entry) : undefined;
    // A `duplicate` with a reason is no second delivery, but a twin, or a retry that an operator made unnecessary.
    if (line?.outcome === 'duplicate' && line.reason === '') add({ key: inboxKey(line.source, line.eventId) });
    if (line?.outcome === 'ignored') add({ key: inboxKey(line.source, line.eventId), isIgnored: true });
  });
  return (source, eventId) => counts.get(inboxKey(source, eventId)) ?? 0;
}
