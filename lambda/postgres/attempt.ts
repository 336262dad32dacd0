/**
 * One attempt of a SQL handler. DynamoDB owns the claim, the retries and the outbox. The PostgreSQL commit applies the
 * event: it holds the handler's writes and a record of the event with its messages and result.
 *
 * 1. Unless the inbox row is new, look for the record. If it exists, go to 6.
 * 2. Run `prepare`.
 * 3. BEGIN, with timeouts from the remaining lease, and insert the record. If it exists, go to 6.
 * 4. Advance the sequences, run `apply` and take the `alsoOnce` name. Roll back a stale event or a twin.
 * 5. Store the messages and the result in the record, and COMMIT.
 * 6. Commit the processed mark and the stored messages to DynamoDB.
 *
 * A crash before the COMMIT leaves nothing in PostgreSQL. A crash after it, or a lost COMMIT response, leaves an
 * unfinished inbox row and a record, which step 1 of the next attempt finds. No handler code runs again.
 *
 * Races, and what stops them:
 * - A frozen attempt and its successor both run. The claim token cannot fence SQL; the record's primary key does.
 * - A frozen attempt holds locks. The server's idle timeout ends its session.
 * - An attempt wakes after its event was parked or its record pruned. It checks its lease before COMMIT.
 * - An event is parked although it was applied. The record is checked first; if it cannot be, the reason says so.
 * - An operator replays an applied event. Its generation is higher, so the old record counts as absent.
 */
import { withOriginal } from '../core/failure.ts';
import { DATABASE_UNAVAILABLE } from '../core/handler/sql-handler.ts';
import type { EventOutcome } from '../core/outcome.ts';
import { between, plus, seconds } from '../core/time.ts';
import type { Attempt } from '../process/attempt.ts';
import { MIN_TIME_TO_CLAIM } from '../process/claim.ts';
import { park, usedUp, withdraw } from '../process/release.ts';
import type { Connection } from './connection.ts';
import { namedError } from './errors.ts';
import { fail, finish, postpone } from './finish.ts';
import { inspect, type SqlAttempt, type Verdict } from './guards.ts';
import { createPrune } from './prune.ts';
import { runHandler } from './run-handler.ts';

/** Reserved at the end of the invocation for the DynamoDB commit or the release. */
const TIME_TO_FINISH = seconds(1);

/** Creates the attempt that the handlers of one database run in place of the DynamoDB attempt. */
export function createSqlAttempt(connection: Connection): Attempt {
  const prune = createPrune();
  return async (deps, rule, { claim, fromLapsed, recorded, ambiguity }, context, invocation) => {
    const begunAt = deps.clock.now();
    // This error would replace the one that marks an event as ambiguous.
    if (ambiguity === undefined && between(begunAt, invocation.endsAt) < MIN_TIME_TO_CLAIM) {
      await withdraw(deps, claim, invocation, new Error('too little time was left after the claim'));
      return { kind: 'too-little-time' };
    }
    const attempt: SqlAttempt = {
      deps: { ...deps, connection },
      claim,
      context,
      invocation,
      record: { key: claim.event.key, generation: claim.generation },
      deadline: plus(invocation.endsAt, -TIME_TO_FINISH),
    };

    // The next branches can park the event, which must be in the history by then.
    if (!claim.isNew) await recorded;
    let earlier: Verdict | undefined;
    try {
      earlier = claim.isNew ? undefined : await inspect(attempt);
    } catch (error) {
      if (ambiguity === undefined) return postpone(attempt, error);
      // The row's last error records the ambiguity, so the database error must not replace it.
      await withdraw(deps, claim, invocation, namedError(ambiguity.name, ambiguity.message));
      return withOriginal<EventOutcome>({ kind: 'store-down', reason: DATABASE_UNAVAILABLE }, error);
    }
    if (ambiguity !== undefined && earlier === undefined) {
      return park(deps, claim, context, invocation, 'ambiguous-id', ambiguity);
    }
    if (earlier === undefined && claim.attempts > deps.maxAttempts) {
      return park(deps, claim, context, invocation, ...usedUp(claim));
    }

    const ending = earlier ?? (await runHandler(attempt, rule, recorded));
    const handledAt = deps.clock.now();
    await recorded;
    if (ending.kind === 'claim-lost') return ending;
    const outcome = await (ending.kind === 'failure'
      ? fail(attempt, ending.failure, ending.change)
      : finish(attempt, ending));
    const commit = ending.kind === 'applied' ? between(handledAt, deps.clock.now()) : undefined;
    deps.telemetry.attemptMeasured({ fromLapsed, handler: between(begunAt, handledAt), commit, conflicts: 0 });
    if (outcome.kind === 'processed') await prune(attempt.deps, invocation);
    return outcome;
  };
}
