import { isProbeType } from '../../../../cli/base/probe-type.ts';
import type { Delivery } from '../../../../cli/base/views.ts';
import { LOG_FIELDS, METRICS, OUTCOME_MESSAGE } from '../../../../lambda/contract.ts';
import type { LogEntry, LogFeed } from '../../functions/log-feed.ts';
import { readOutcomeLine } from '../../functions/outcome-line.ts';

/** The number of outcomes that are listed. The Events view shows older events. */
const KEPT_DELIVERIES = 100;

/** Outcomes logged since the emulator started, except those of `doctor`'s probes. */
export interface DeliveryLog {
  /** Newest first. */
  latest(): readonly Delivery[];
  /** The count of each outcome, in order of first appearance. */
  counts(): Readonly<Record<string, number>>;
}

export function createDeliveryLog(logs: LogFeed): DeliveryLog {
  const seen: Delivery[] = [];
  const counts = new Map<string, number>();
  let total = 0;

  const note = (entry: LogEntry): void => {
    const line = readOutcomeLine(entry);
    if (line === undefined) return;
    if (line.outcome === 'ignored' ? isProbeType(line.type) : entry.fields?.[METRICS.rejectedProbes] !== undefined)
      return;
    total += 1;
    const timestamp = entry.fields?.['timestamp'];
    seen.unshift({
      ...line,
      number: total,
      isEvent: entry.fields?.[LOG_FIELDS.message] === OUTCOME_MESSAGE,
      at: typeof timestamp === 'string' ? timestamp : new Date().toISOString(),
    });
    seen.length = Math.min(seen.length, KEPT_DELIVERIES);
    counts.set(line.outcome, (counts.get(line.outcome) ?? 0) + 1);
  };
  for (const entry of logs.entries) note(entry);
  logs.subscribe(note);

  return { latest: () => seen, counts: () => Object.fromEntries(counts) };
}
