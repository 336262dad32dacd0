/**
 * `db.route` stores a record of each applied event in the application's database. It cannot ask the inbox whether an
 * event is finished, so it deletes those records by age. For an event that the inbox still shows as unfinished, that
 * record is the only evidence that the route committed. Once the record may have been deleted, the event is therefore
 * sent again only if an operator asks for it.
 */

import type { Claim } from '../inbox/claim.ts';
import { AGE_MARGIN } from '../inbox/dedup-window.ts';
import { days, type EpochMs } from '../time.ts';
import type { ForwardedAttempt } from './forward-header.ts';

/**
 * How long `db.route` keeps a record: longer than the longest `retryFor` plus 14 days in the dead-letter queue. It is
 * not configurable and must never be increased, because existing records would then expire earlier than `mayBePruned`
 * assumes.
 */
export const RECORD_LIFE = /* @__PURE__ */ days(30);

/**
 * Whether `db.route` may have deleted its record of an earlier attempt. The record's lifetime is counted from the first
 * claim, whose time is stored as `generation`. A replay restarts the count, and so does running `inbox clear` after the
 * lifetime has ended. Clearing an unfinished event before then does not, because the operator was still relying on the
 * record to prevent a duplicate.
 */
export function mayBePruned(
  { generation, notes: { clears = [] } }: Pick<Claim, 'generation' | 'notes'>,
  now: EpochMs,
): boolean {
  const hasEnded = (start: number, at: number): boolean => at - start >= RECORD_LIFE - AGE_MARGIN;
  const start = clears.reduce(
    (from, { at, wasFinished }) => (wasFinished || hasEnded(from, at) ? at : from),
    generation,
  );
  return hasEnded(start, now);
}

/**
 * The amount by which an attempt's generation must exceed that of an existing record for the event to be applied again,
 * or `undefined` if any higher generation is enough.
 *
 * A generation is the creation time of the inbox row, so a second receiver or a recreated inbox gives the same event a
 * different one. That difference must not cause the event to be applied again. Only a replay may do so, or an inbox row
 * that was created after the original row had expired.
 */
export function minGapToReplace({ replay, dedupWindow }: ForwardedAttempt): number | undefined {
  if (replay === true || dedupWindow === undefined) return undefined;
  return dedupWindow === 'forever' ? Number.MAX_SAFE_INTEGER : dedupWindow;
}

/** Whether an operator has cleared the event after it was finished. Clearing an unfinished one only retries it. */
export const isReplay = ({ notes: { clears = [] } }: Pick<Claim, 'notes'>): boolean =>
  clears.some(({ wasFinished }) => wasFinished);
