/** Scans the inbox for the messages that no row lists, because their own rows have outlasted their events'. */

import { mayBeForgotten } from '../../lambda/core/inbox/dedup-window.ts';
import { consumerKey, eventOfMessage, OUTBOX_SOURCE, outboxId } from '../../lambda/core/inbox/inbox-key.ts';
import type { InboxRecord } from '../../lambda/core/inbox/inbox-record.ts';
import { days, type EpochMs, epochMs } from '../../lambda/core/time.ts';
import { describeScan } from '../aws/scan-cost.ts';
import type { Terminal } from '../base/ports.ts';
import { matchesSource, type SourceFilter } from '../base/source-filter.ts';
import type { EventMessage } from '../base/views.ts';
import { deployedWindow } from '../toolkit/deployed-window.ts';
import type { EventServices } from './event-services.ts';
import { type KnownEvent, summaryOf } from './event-summary.ts';
import { keysOf } from './find-repairs.ts';

/** Long enough that the progress of a scan does not bury its matches. */
const PROGRESS_MS = 5000;

/** A transaction has at most 100 items. */
const MESSAGE_NUMBERS = Array.from({ length: 100 }, (_, n) => n + 1);

export function createScanProgress(
  clock: Pick<EventServices['clock'], 'now'>,
  terminal: Pick<Terminal, 'note'>,
): (rows: number) => void {
  let scanned = 0;
  let reportedAt: EpochMs | undefined;
  return (rows) => {
    scanned += rows;
    reportedAt ??= clock.now();
    if (clock.now() - reportedAt < PROGRESS_MS) return;
    terminal.note(`Still scanning the inbox. Rows read so far: ${scanned}.`);
    reportedAt = clock.now();
  };
}

interface ScanOptions {
  /** A filter that covers the events. All of its messages are returned. */
  readonly whole?: SourceFilter | undefined;
  /** Called for every page of the inbox. */
  readonly onPage?: ((records: readonly InboxRecord[]) => Promise<void>) | undefined;
}

/** The events' messages that have a row. Without an option, it scans only if the row of one of the events can have expired. */
export async function scanMessagesOf(
  { inbox, deployment, clock }: EventServices,
  events: readonly KnownEvent[],
  terminal: Pick<Terminal, 'note'>,
  { whole, onPage }: ScanOptions = {},
): Promise<readonly EventMessage[]> {
  const now = clock.now();
  const oldest = events.reduce<number>((at, event) => Math.min(at, Date.parse(summaryOf(event).receivedAt)), now);
  const window = (await deployedWindow(await deployment.inspection())) ?? days(1);
  const isOld = () => mayBeForgotten({ receivedAt: epochMs(oldest) }, now, window, inbox.readWindows);
  if ((whole ?? onPage) === undefined && !(await isOld())) return [];

  const keys = new Set(events.flatMap(keysOf));
  const hashed = hashedIdsOf(keys);
  const found: EventMessage[] = [];
  const progress = createScanProgress(clock, terminal);
  terminal.note(`Scanning for the rows of old messages. ${describeScan('inbox', await inbox.size())}`);
  for await (const page of inbox.scan()) {
    const records = page.flatMap((each) => (each.kind === 'row' ? each.record : []));
    await onPage?.(records);
    for (const record of records) {
      const { key, source, eventId, type: topic, messageId: id = hashed.get(key) ?? eventId } = record.row;
      const isWanted = whole ? matchesSource(id, { ...whole, withRepairs: true }) : keys.has(eventOfMessage(id));
      if (source === OUTBOX_SOURCE && isWanted) found.push({ id, topic, status: 'emitted' });
    }
    progress(page.length);
  }
  return found;
}

/** The IDs that these events' messages can have, by their hashed row keys. A row may lack its `messageId`. */
function hashedIdsOf(eventKeys: ReadonlySet<string>): ReadonlyMap<string, string> {
  const long = [...eventKeys].filter((key) => !consumerKey(outboxId(key, MESSAGE_NUMBERS.length)).includes(key));
  const ids = long.flatMap((key) => MESSAGE_NUMBERS.map((n) => outboxId(key, n)));
  return new Map(ids.map((id) => [consumerKey(id), id]));
}
