/**
 * An *open call* is a step's call that may have acted, has no record, and is protected only by its idempotency key. The
 * row lists each with the time of its first request, which no wait, redrive or resend moves. Once an API may have
 * forgotten the key, another request could act again.
 */
import { type DurationMs, type EpochMs, epochMs, hours, milliseconds } from '../time.ts';
import type { InboxRow } from './inbox-row.ts';

/** Stands for whichever step an attempt was running when it crashed. No step can have this name. */
export const ANY_STEP = '*';

/** Many APIs forget an idempotency key after this time. */
const KEY_LIFETIME = hours(24);
const LATEST_RETRY = hours(23.5);

/** How long the last retry of a longer `retryFor` may be delayed, as it may be under the default of 20 hours. */
const GRACE = hours(3.5);

/** Whether a request at `at` could outlast the key. A `retryFor` of more than a day says that the API keeps it that long. */
export function outlastsKey(retryFor: DurationMs | undefined, calledAt: EpochMs, at: EpochMs): boolean {
  const limit = retryFor !== undefined && retryFor > KEY_LIFETIME ? milliseconds(retryFor + GRACE) : LATEST_RETRY;
  return at > calledAt + limit;
}

/** The name and time of the oldest open call whose step is known. */
export const firstOpenCall = (
  openCalls: InboxRow['openCalls'] = new Map(),
): readonly [step: string, calledAt: EpochMs] | undefined =>
  [...openCalls].filter(([step]) => step !== ANY_STEP).toSorted(([, a], [, b]) => a - b)[0];

/** Whether the claim has removed the note `unconfirmed`. Only `--process-unconfirmed` does, after an operator's check. */
export const isConfirmed = (row: InboxRow, before: InboxRow | undefined): boolean =>
  before?.unconfirmed !== undefined && row.unconfirmed === undefined;

/**
 * The open calls that a claim inherits.
 *
 * @param row The claimed row, with only the steps that this attempt may use.
 * @param before The row as the claim found it, unless it was new.
 */
export function openCallsOf(row: InboxRow, before: InboxRow | undefined): Map<string, EpochMs> {
  if (isConfirmed(row, before)) return new Map();
  const calls = new Map([...(row.openCalls ?? [])].filter(([step]) => !Object.hasOwn(row.steps, step)));
  // The note of a timeout lists the attempt's calls. A crash lists nothing.
  const hasCrashed =
    before?.status === 'claimed' && before.claimToken !== row.claimToken && before.timedOutBy !== before.claimToken;
  return hasCrashed && !calls.has(ANY_STEP) ? calls.set(ANY_STEP, crashTimeOf(before)) : calls;
}

/** The row has only the last attempt's lease. After several crashes, the first may have followed the last known event. */
function crashTimeOf(row: InboxRow): EpochMs {
  const { attempts, failures, leaseUntil, receivedAt, failedAt, redrivenAt, clears } = row;
  if (attempts - failures <= 1 && leaseUntil !== undefined) return leaseUntil;
  return epochMs(Math.max(receivedAt, failedAt ?? 0, redrivenAt ?? 0, clears?.at(-1)?.at ?? 0));
}
