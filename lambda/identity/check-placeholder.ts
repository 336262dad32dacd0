/**
 * A placeholder and its content share an event ID, and the content makes the placeholder needless. So the placeholder waits in
 * the queue, without an inbox row or a history record, and is then dropped if the content has claimed the row. The worker
 * starts the wait, so that the content also comes first after a pause or a backlog. Content that comes later gets a second ID,
 * and `process/check-before-run.ts` then supersedes a placeholder that has not finished.
 */

import type { InboxStore } from '../adapters/dynamodb/inbox-store.ts';
import { isPlaceholder, mayBePlaceholder, PLACEHOLDER_WAIT } from '../authoring/placeholder.ts';
import type { Source } from '../authoring/source.ts';
import type { InboundEvent } from '../core/event.ts';
import { type InboxRow, isFinished } from '../core/inbox/inbox-row.ts';
import { stateOf } from '../core/inbox/row-state.ts';
import type { Clock } from '../core/ports.ts';
import type { QueuedEnvelope } from '../core/queue/envelope.ts';
import { type EpochMs, plus } from '../core/time.ts';
import { wasTakenByPlaceholder } from '../upgrade/placeholder.ts';
import type { OpenEnvelope } from './open-envelope.ts';

export interface PlaceholderDeps {
  readonly open: OpenEnvelope;
  readonly readRow: InboxStore['read'];
  readonly clock: Clock;
}

export type PlaceholderVerdict =
  | { readonly kind: 'proceed' }
  | { readonly kind: 'wait'; readonly until: EpochMs }
  /** The row belongs to the content. If it is not finished, the content's own retry or dead letter will finish it. */
  | { readonly kind: 'drop'; readonly isFinished: boolean };

const PROCEED: PlaceholderVerdict = { kind: 'proceed' };

/** Any other event proceeds. @throws OncehookError if the body or the row cannot be read. */
export async function checkPlaceholder(
  deps: PlaceholderDeps,
  source: Source,
  envelope: QueuedEnvelope,
): Promise<PlaceholderVerdict> {
  const { parked, accepted, notBefore, lineage } = envelope.wait;
  if (!mayBePlaceholder(source, envelope)) return PROCEED;
  const opened = await deps.open(source, envelope);
  if (opened.kind !== 'event' || !isPlaceholder(source, opened.event)) return PROCEED;
  const isResent = (parked ?? accepted) !== undefined;
  if (notBefore === undefined && !isResent) return { kind: 'wait', until: plus(deps.clock.now(), PLACEHOLDER_WAIT) };

  // A row keeps the type of its first claim.
  const row = await deps.readRow(opened.event.key);
  if (row === undefined || envelope.types.includes(row.type)) return PROCEED;
  // A redrive or a replay may be all that is left to finish the row, unless the content is still at work on it.
  if (isResent) return isContentPending(row, opened.event) ? { kind: 'drop', isFinished: false } : PROCEED;
  // The message that replaces a failed redrive has no `parked`, but its lineage began when that redrive was sent.
  if (row.redrivenAt !== undefined && row.redrivenAt === lineage?.since) return PROCEED;
  const openAll = () => deps.open(source, { ...envelope, itemIndex: 'all' });
  if (await wasTakenByPlaceholder(source, row, opened.event, openAll)) return PROCEED;
  return { kind: 'drop', isFinished: isFinished(row) };
}

const isContentPending = (row: InboxRow, placeholder: InboundEvent): boolean =>
  row.fingerprint !== undefined &&
  row.fingerprint.digest !== placeholder.fingerprint?.digest &&
  !isFinished(row) &&
  !['discarded', 'cleared'].includes(stateOf(row));
