/**
 * `db.route` stores a record of each applied event in the application's database. It cannot ask the inbox whether an
 * event is finished, so it deletes those records by age. For an event that the inbox still shows as unfinished, that
 * record is the only evidence that the route committed. Once the record may have been deleted, the event is therefore
 * sent again only if an operator asks for it.
 *
 * That age does not follow the dedup window, or raising the window would make Oncehook trust deleted records.
 */

import type { Claim } from '../../../core/inbox/claim.ts';
import { AGE_MARGIN } from '../../../core/inbox/dedup-window.ts';
import type { RecordDeps } from '../../../core/inbox/generation.ts';
import { days, type EpochMs, milliseconds } from '../../../core/time.ts';
import type { ForwardedAttempt } from './forward-header.ts';

/**
 * How long `db.route` keeps a record: longer than the longest `retryFor`. A parked event can outlast it. It is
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

/** What decides whether an attempt replaces an existing SQL record, in a route or a SQL handler. */
type RecordTerms = Pick<ForwardedAttempt, 'generation' | 'replay' | 'dedupWindow'>;

/** The terms of a claim's record. */
export function recordTermsOf({ window, inboxCreatedAt, testGeneration }: RecordDeps, claim: Claim): RecordTerms {
  const { generation, event, notes } = claim;
  if (testGeneration !== undefined) return { generation: testGeneration(event.key, generation) };
  // Clearing an unfinished event only retries it.
  const replay = (notes.clears ?? []).some(({ wasFinished }) => wasFinished);
  if (inboxCreatedAt === undefined) return { generation, replay, dedupWindow: window };
  const sinceStart = Math.max(0, generation - inboxCreatedAt) + 1;
  return {
    generation,
    replay,
    dedupWindow: milliseconds(Math.min(sinceStart, window === 'forever' ? Infinity : window)),
  };
}

/**
 * The amount by which an attempt's generation must exceed that of an existing record for the event to be applied again,
 * or `undefined` if any higher generation is enough.
 *
 * A generation is the creation time of the inbox row, so a second receiver or a recreated inbox gives the same event a
 * different one. That difference must not cause the event to be applied again. Only a replay may do so, or an inbox row
 * that was created after the original row had expired.
 */
export function minGapToReplace({ replay, dedupWindow }: RecordTerms): number | undefined {
  if (replay === true || dedupWindow === undefined) return undefined;
  return dedupWindow === 'forever' ? Number.MAX_SAFE_INTEGER : dedupWindow;
}
