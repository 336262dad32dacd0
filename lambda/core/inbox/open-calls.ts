/**
 * An *open call* is a step's call that may have acted, has no record, and is protected only by its idempotency key. The
 * row lists each with the time of its first request, which no wait, redrive or resend moves. Once an API may have
 * forgotten the key, another request could act again.
 */
import { type EpochMs, epochMs, hours, plus } from '../time.ts';
import type { InboxRow } from './inbox-row.ts';

/** Stands for whichever step an attempt was running when it crashed. No step can have this name. */
export const ANY_STEP = '*';

/** Whether the event itself made a call, or its twin. */
type Caller = 'own' | 'twin';

/** Many APIs forget an idempotency key after 24 hours. */
const LATEST_RETRY = hours(23.5);

/** The last time at which a call may be repeated without an operator's check. */
export const deadlineOf = (calledAt: EpochMs): EpochMs => plus(calledAt, LATEST_RETRY);

/** Whether a request at `at` could outlast the key. */
export const outlastsKey = (calledAt: EpochMs, at: EpochMs): boolean => at > deadlineOf(calledAt);

/** The name and time of the oldest open call whose step is known. */
export const firstOpenCall = (
  openCalls: InboxRow['openCalls'] = new Map(),
): readonly [step: string, calledAt: EpochMs] | undefined =>
  [...openCalls].filter(([step]) => step !== ANY_STEP).toSorted(([, a], [, b]) => a - b)[0];

/** Starts the message of a park. */
export const mayHaveActed = (steps: readonly string[], whose: Caller): string =>
  `step${steps.length > 1 ? 's' : ''} ${steps.join(', ')} may have acted ${whose === 'own' ? 'since' : 'for a twin at'}`;

/**
 * The steps whose calls an operator has checked for this claim: those in the note `unconfirmed`, if the claim has removed
 * it. Only a redrive that accepts those calls does. A wait for a slot passes them on to the next claim, but a crash does not.
 */
export function confirmedSteps(row: InboxRow, before: InboxRow | undefined, whose: Caller): readonly string[] {
  const waiting = before?.status === 'failed' ? before.confirmed : undefined;
  const lifted = row.unconfirmed === undefined ? (before?.unconfirmed ?? waiting) : undefined;
  return lifted !== undefined && (lifted.ofTwin === true) === (whose === 'twin') ? lifted.steps : [];
}

/**
 * The open calls that a claim inherits.
 *
 * @param row The claimed row, with only the steps that this attempt may use.
 * @param before The row as the claim found it, unless it was new.
 */
export function openCallsOf(row: InboxRow, before: InboxRow | undefined): Map<string, EpochMs> {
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
