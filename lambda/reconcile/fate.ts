/**
 * What became of an event that its provider sent. A row of the inbox says it. An event without one may have no handler, may
 * wait in the events queue or in its DLQ, or may be so old that its row is gone; only when it is in none of these places is it
 * missing. One that came before its type had a handler is so too: nothing remembers since when there is one.
 */
import type { Source } from '../authoring/define-sources.ts';
import { assertNever } from '../core/assert-never.ts';
import type { InboundEvent } from '../core/event.ts';
import { type DedupWindow, mayBeForgotten } from '../core/inbox/dedup-window.ts';
import type { ListedRow } from '../core/inbox/inbox-record.ts';
import { type EpochMs, toIso } from '../core/time.ts';
import { isKeptWithoutRule, isWanted } from '../process/rule-for.ts';

/** In the order in which they are counted up. */
export const FATES = [
  'applied',
  'superseded',
  'running',
  'queued',
  'failed',
  'parked',
  'expired',
  'cleared',
  'ignored',
  'refused',
  'forgotten',
  'missing',
] as const;

export type FateName = (typeof FATES)[number];

export interface Fate {
  readonly is: FateName;
  /** For a person. */
  readonly why: string;
}

export function fateOfRow(listed: ListedRow, now: EpochMs): Fate {
  if (listed.kind === 'unreadable') return { is: 'failed', why: `its row cannot be read: ${listed.reason}` };
  const { row, lastError, history } = listed.record;
  const error = lastError === undefined ? '' : `${lastError.name}: ${lastError.message}`;
  switch (row.status) {
    case 'processed':
      return { is: 'applied', why: '' };
    case 'superseded': {
      const by = row.appliedAs === undefined ? 'a newer event was applied' : `applied as ${row.appliedAs}`;
      return { is: 'superseded', why: by };
    }
    case 'claimed':
      return row.leaseUntil !== undefined && row.leaseUntil > now
        ? { is: 'running', why: `until ${toIso(row.leaseUntil)} at the latest` }
        : { is: 'failed', why: 'its last attempt ended without a word; the next copy is applied' };
    case 'failed':
      return { is: 'failed', why: `${error}; it is tried again` };
    case 'parked':
      return { is: 'parked', why: error };
    case 'cleared':
      return { is: 'cleared', why: `by ${history.at(-1)?.by}; its next delivery is applied` };
    default:
      return assertNever(row.status);
  }
}

/** Where an event without a row may be. */
export interface OtherPlaces {
  readonly window: DedupWindow | undefined;
  /**
   * How many messages were in the events queue before any row was read: an event that was among them, and has no row, still
   * is.
   */
  readonly queued: number;
  /** Why an event is in the DLQ; `undefined` when it is not there. */
  reasonInDlq(event: InboundEvent): Promise<string | undefined>;
}

/** @param isAcknowledged What the provider knows of it. */
export async function fateWithoutRow(
  source: Source,
  event: InboundEvent,
  isAcknowledged: boolean | undefined,
  now: EpochMs,
  { window, queued, reasonInDlq }: OtherPlaces,
): Promise<Fate> {
  if (!isWanted(source, event)) return { is: 'ignored', why: 'no handler for its type' };
  const reason = await reasonInDlq(event);
  if (reason === 'expired') return { is: 'expired', why: 'it may have been older than the dedup window; in the DLQ' };
  if (reason !== undefined) return { is: 'parked', why: reason };
  if (window !== undefined && mayBeForgotten(event, now, window)) {
    return { is: 'forgotten', why: 'older than the dedup window: nobody can tell any more' };
  }
  // What is worked on in the request has a row before it is queued, but where time was short; then one that is sent again is
  // a duplicate.
  const isQueuedFirst = source.process === 'queued' || isKeptWithoutRule(source, event);
  return isQueuedFirst && queued > 0 && isAcknowledged !== false
    ? { is: 'queued', why: `it may be among the ${queued} in the events queue` }
    : { is: 'missing', why: 'it never arrived, or before its type had a handler' };
}
