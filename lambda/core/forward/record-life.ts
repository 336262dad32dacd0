/**
 * `db.route` cannot ask the inbox whether an event is finished, so it deletes its records by age. While the inbox row is
 * unfinished, the record is the only proof of a commit. Once it may be gone, only an operator can send the event again.
 */

import type { Claim } from '../inbox/claim.ts';
import { AGE_MARGIN } from '../inbox/dedup-window.ts';
import { days, type EpochMs } from '../time.ts';
import type { ForwardedAttempt } from './forward-header.ts';

/**
 * Outlasts the longest `retryFor` plus 14 days in the dead-letter queue. It is not a setting, and must never grow:
 * records that already exist would expire earlier than the check below assumes.
 */
export const RECORD_LIFE = /* @__PURE__ */ days(30);

/**
 * Whether an earlier attempt's record may have been deleted. The period starts at the first claim, whose time is the
 * generation. A replay restarts it, and so does a clear after it has ended. An earlier clear does not, because the
 * operator was still relying on the record.
 */
export function mayBePruned({ generation, clears = [] }: Pick<Claim, 'generation' | 'clears'>, now: EpochMs): boolean {
  const hasEnded = (start: number, at: number): boolean => at - start >= RECORD_LIFE - AGE_MARGIN;
  const start = clears.reduce(
    (from, { at, wasFinished }) => (wasFinished || hasEnded(from, at) ? at : from),
    generation,
  );
  return hasEnded(start, now);
}

/**
 * How far an attempt's generation must exceed a record's to replace it, or `undefined` if any higher one does.
 *
 * A generation is the time at which its inbox row was created, so a second receiver or a recreated inbox has a different
 * one for the same event. That must not apply the event again. Only a replay may, or a row that was created after the
 * first one had expired.
 */
export function minGapToReplace({ replay, dedupWindow }: ForwardedAttempt): number | undefined {
  if (replay === true || dedupWindow === undefined) return undefined;
  return dedupWindow === 'forever' ? Number.MAX_SAFE_INTEGER : dedupWindow;
}

/** Whether an operator has cleared the event after it was finished. Clearing an unfinished one only retries it. */
export const isReplay = ({ clears = [] }: Pick<Claim, 'clears'>): boolean =>
  clears.some(({ wasFinished }) => wasFinished);
