/**
 * Separates `missing` events, which are safe to resend, from `unconfirmed` ones, which may have been applied already.
 *
 * An absent inbox record proves nothing by itself. A previous receiver may have applied the event, or the record may have expired
 * under a dedup window that was shorter at the time. An unexpired record that was applied before the event was sent rules out both:
 * the endpoint already delivered here, and records of that age still exist.
 */
import type { Source } from '../../authoring/define-sources.ts';
import type { DedupWindow } from '../../core/inbox/dedup-window.ts';
import type { ListedRow } from '../../core/inbox/inbox-record.ts';
import type { EpochMs } from '../../core/time.ts';
import type { ListedEvent } from './list-events.ts';

export interface Evidence {
  readonly source: Source;
  readonly now: EpochMs;
  readonly window: DedupWindow | undefined;
  /** When the receiver was first deployed, if known. */
  readonly createdAt: EpochMs | undefined;
  /** The earliest {@link recordedSinceMs} among the listed events. */
  readonly recordedSinceMs: number;
}

/**
 * Returns the time at which this record's event was processed, or infinity unless the record is processed and
 * unexpired. Such a record proves that the inbox has a record of every event that was applied after that time.
 */
export function recordedSinceMs(listed: ListedRow | undefined, now: EpochMs): number {
  if (listed?.kind !== 'row') return Number.POSITIVE_INFINITY;
  const { row, processedAt } = listed.record;
  // An expired record proves nothing about newer ones, because TTL deletes in no particular order.
  const isExpired = row.expiresAt !== undefined && row.expiresAt * 1000 <= now;
  return row.status !== 'processed' || processedAt === undefined || isExpired
    ? Number.POSITIVE_INFINITY
    : Date.parse(processedAt);
}

/** Why an event without an inbox record may have been applied, or `undefined` if it cannot have been. */
export function reasonForDoubt(
  { sentAt, delivery }: Pick<ListedEvent, 'sentAt' | 'delivery'>,
  evidence: Evidence,
): string | undefined {
  const { source, now, window, createdAt } = evidence;
  // No record can expire within the retry horizon, because the construct rejects a shorter dedup window.
  const mayHaveExpired = (at: number): boolean => now - at > source.provider.retryHorizon;
  if (createdAt !== undefined && sentAt < createdAt) return 'sent before this stack was created';
  if (delivery === 'before-endpoint') return 'occurred before the endpoint was created';
  if (delivery === 'acknowledged')
    return 'the provider reports no failed delivery; a previous receiver may have applied it';
  if (source.id !== undefined && window !== 'forever' && mayHaveExpired(createdAt ?? 0)) {
    return 'an earlier event with the same custom ID may have been applied';
  }
  if (sentAt >= evidence.recordedSinceMs) return undefined;
  if (delivery === 'unknown') return 'no earlier event was applied here; a previous receiver may have applied it';
  return mayHaveExpired(sentAt) ? 'its record may have expired under an earlier dedup window' : undefined;
}
