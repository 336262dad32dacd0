/** Records the result of a SQL attempt in DynamoDB. */
import { assertNever } from '../core/assert-never.ts';
import { isOncehookError } from '../core/errors.ts';
import { describeFailure } from '../core/failure.ts';
import { DATABASE_UNAVAILABLE, POSSIBLY_APPLIED } from '../core/handler/sql-handler.ts';
import { expiryOf } from '../core/inbox/dedup-window.ts';
import type { EventOutcome } from '../core/outcome.ts';
import { between } from '../core/time.ts';
import { TWIN_FORGOTTEN } from '../process/attempt.ts';
import { sendUntilAnswered, supersede } from '../process/commit.ts';
import type { AttemptFailure } from '../process/handle.ts';
import { park, releaseClaim, wouldPark } from '../process/release.ts';
import { isNamed, namedError } from './errors.ts';
import { type Change, inspect, type SqlAttempt, type Verdict } from './guards.ts';
import type { Output } from './output.ts';
import { DATABASE_BUSY } from './transaction.ts';

/** Ends the attempt as the database decided. */
export function finish(attempt: SqlAttempt, verdict: Verdict): Promise<EventOutcome> {
  const { deps, claim, context, invocation } = attempt;
  switch (verdict.kind) {
    case 'applied':
      return commitOutput(attempt, verdict.output);
    case 'stale':
      return supersede(deps, claim, invocation);
    case 'applied-as':
      return supersede(deps, claim, invocation, verdict.key);
    case 'forgotten':
      return park(deps, claim, context, invocation, 'expired', TWIN_FORGOTTEN);
    case 'outdated':
      // Normally the claim is gone, and the fenced release changes nothing.
      return postpone(
        attempt,
        namedError('NewerRecord', 'PostgreSQL has a newer record of this event. Give each receiver its own schema.'),
      );
    case 'incomplete':
      return parkUnchecked(
        attempt,
        new Error(
          "The handler ran COMMIT on work.tx and did not finish. Undo its writes, delete the event's row from oncehook_events, then redrive.",
        ),
      );
    default:
      return assertNever(verdict);
  }
}

/** The event is already applied, so no failure here counts as an attempt. */
async function commitOutput(attempt: SqlAttempt, output: Output): Promise<EventOutcome> {
  const { deps, claim, invocation } = attempt;
  const committedAt = deps.clock.now();
  const expiresAt = expiryOf(committedAt, deps.window);
  const request = { ...output, claim, committedAt, expiresAt, order: undefined, writes: [], isApplied: true };
  try {
    const { answer } = await sendUntilAnswered(deps, deps.inbox.prepareCommit(request), invocation);
    if (answer.kind === 'committed') return { kind: 'processed', attempt: claim.attempts };
    if (answer.kind === 'duplicate') return { kind: 'duplicate', bodyMismatch: false };
    if (answer.kind === 'claim-lost') return answer;
    throw namedError('CommitFailed', `Applied in PostgreSQL, but not yet recorded in DynamoDB (${answer.kind}).`);
  } catch (error) {
    return postpone(attempt, error);
  }
}

const isInfrastructureError = (error: unknown): boolean =>
  isNamed(error, DATABASE_UNAVAILABLE) || isNamed(error, DATABASE_BUSY) || (isOncehookError(error) && error.retryable);

/** Ends a failed attempt, unless the event or its twin turns out to have been applied. */
export async function fail(attempt: SqlAttempt, failure: AttemptFailure, change: Change): Promise<EventOutcome> {
  const { deps, claim, context, invocation } = attempt;
  if (isInfrastructureError(failure.error)) return postpone(attempt, failure.error);
  const isLast = wouldPark(deps, claim, context, failure);
  let verdict: Verdict | undefined;
  try {
    verdict = isLast || change.alsoOnce !== undefined ? await inspect(attempt, change) : undefined;
  } catch {
    if (isLast && failure.kind !== 'failed') return parkUnchecked(attempt, failure.error);
    // Counts the attempt and leaves the parking to the next claim, which starts by looking for the record.
    if (isLast) return releaseClaim(deps, claim, context, invocation, { kind: 'unanswered', error: failure.error });
  }
  return verdict === undefined ? releaseClaim(deps, claim, context, invocation, failure) : finish(attempt, verdict);
}

/** Waits grow with the outage. The cap keeps the alarm firing, and a day within a SQL consumer's 500 receives. */
const MIN_WAIT_SECONDS = 5;
const MAX_WAIT_SECONDS = 300;

/** Retries later without counting an attempt, for up to a day. */
export function postpone(attempt: SqlAttempt, error: unknown): Promise<EventOutcome> {
  const { deps, claim, context, invocation } = attempt;
  const now = deps.clock.now();
  const waitedSeconds = between(context.postponedSince ?? now, now) / 1000;
  const limit = Math.min(MAX_WAIT_SECONDS, Math.max(MIN_WAIT_SECONDS, waitedSeconds / 2));
  const failure = { kind: 'retry-later', error, seconds: Math.ceil(limit * (1 - deps.chance.random() / 4)) } as const;
  return wouldPark(deps, claim, context, failure)
    ? parkUnchecked(attempt, error)
    : releaseClaim(deps, claim, context, invocation, failure);
}

const parkUnchecked = ({ deps, claim, context, invocation }: SqlAttempt, error: unknown): Promise<EventOutcome> =>
  park(
    deps,
    claim,
    context,
    invocation,
    'possibly-applied',
    Object.assign(describeFailure(error, deps.mapStack), { name: POSSIBLY_APPLIED }),
  );
