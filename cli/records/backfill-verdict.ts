import type { Sources } from '../../lambda/authoring/source.ts';
import { withTenants } from '../../lambda/authoring/tenant-sources.ts';
import { type DedupWindow, mayBeForgotten } from '../../lambda/core/inbox/dedup-window.ts';
import type { HistoryRecord } from '../../lambda/extensions/history/records/history-record.ts';
import { ruleFor } from '../../lambda/identity/rule-for.ts';
import type { HistoryServices } from './event-services.ts';
import { splitKey } from './event-summary.ts';

export type BackfillVerdict = 'eligible' | 'no-handler' | 'too-old' | 'no-payload';

/** Decides whether a backfill can queue an ignored event. */
export async function backfillVerdictOf(
  record: HistoryRecord,
  sources: Sources | undefined,
  window: DedupWindow,
  { inbox, clock }: HistoryServices,
): Promise<BackfillVerdict> {
  if (!mayHaveHandler(record, sources)) return 'no-handler';
  if (record.bodyHash === undefined) return 'no-payload';
  const now = clock.now();
  if (now >= (record.backfillUntil ?? Number.POSITIVE_INFINITY)) return 'too-old';
  return (await mayBeForgotten(record, now, window, inbox.readWindows)) ? 'too-old' : 'eligible';
}

/** Without the source definitions, any event may have a handler. */
export function mayHaveHandler(record: HistoryRecord, sources: Sources | undefined): boolean {
  if (sources === undefined) return true;
  const source = withTenants(sources).get(splitKey(record.key).source);
  return source !== undefined && ruleFor(source, record) !== undefined;
}
