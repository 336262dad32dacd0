/**
 * The store of SQL handlers. DynamoDB owns the claim, the retries and the outbox. The PostgreSQL commit applies the
 * event: it holds the handler's writes and a record of the event with its messages and result.
 *
 * 1. Unless the inbox row is new, look for the record. If it exists, go to 6.
 * 2. Run `prepare`.
 * 3. BEGIN, with timeouts from the remaining lease, and insert the record. If it exists, go to 6.
 * 4. Advance the sequences, run `apply` and take the `alsoOnce` name. Roll back a stale event or a twin.
 * 5. Store the messages and the result in the record, and COMMIT.
 * 6. The driver commits the processed mark and the stored messages to DynamoDB.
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
 * - Another inbox has applied the event. Its record counts within the dedup window, whatever its generation.
 *   The event gets the warning `applied-elsewhere`, because that inbox may have a different handler.
 */
import { isOncehookError } from '../../../core/errors.ts';
import { DATABASE_UNAVAILABLE } from '../../../core/handler/sql-handler.ts';
import type { RowNotes } from '../../../core/inbox/row-notes.ts';
import { plus, seconds } from '../../../core/time.ts';
import { wouldPark } from '../../../process/plan-retry.ts';
import { possiblyApplied } from '../../../process/settle.ts';
import type { Attempt, Store } from '../../../process/store.ts';
import type { Verdict } from '../../../process/verdict.ts';
import { minGapToReplace, recordTermsOf } from '../../forward/protocol/record-life.ts';
import type { Connection } from '../transaction/connection.ts';
import { isNamed } from '../transaction/errors.ts';
import { DATABASE_BUSY } from '../transaction/retry.ts';
import type { RecordId } from '../transaction/tables.ts';
import { inspect, type SqlAttempt } from './guards.ts';
import type { Prune } from './prune.ts';
import { type FailedRun, type Phases, runHandler } from './run-handler.ts';

/** Reserved at the end of the invocation for the DynamoDB commit or the release. */
const TIME_TO_FINISH = seconds(1);

/** Creates the store of one SQL handler or consumer. */
export function createPostgresStore(connection: Connection, prune: Prune, phases: Phases): Store {
  const toSql = <Given extends Attempt>(attempt: Given): Given & SqlAttempt => ({
    ...attempt,
    deps: { ...attempt.deps, connection },
    record: recordIdOf(attempt),
    deadline: plus(attempt.invocation.endsAt, -TIME_TO_FINISH),
  });
  return {
    name: 'postgres',
    findEarlierCommit: (attempt) => inspect(toSql(attempt)).catch(unavailable),
    // Without `prepare`, no early check is needed: the transaction checks the order before any handler code runs.
    checkOrder: async (run) =>
      phases.prepare === undefined
        ? undefined
        : inspect(toSql(run), { order: run.input.order, isEarly: true }).catch(unavailable),
    async runOnce(given) {
      const run = toSql(given);
      let notes: RowNotes = {};
      const onRollback = (): void => {
        notes = { followsRollback: true };
      };
      const ended = await runHandler({ ...run, onRollback }, phases);
      if (ended.kind === 'failure') return { verdict: await confirmFailure(run, ended), notes };
      return { verdict: ended, conflicts: ended.kind === 'rerun' ? 1 : 0, notes };
    },
    afterCommit: ({ deps, invocation }) => prune({ ...deps, connection }, invocation),
  };
}

function recordIdOf({ deps, claim }: Attempt): RecordId {
  const terms = recordTermsOf(deps, claim);
  return { key: claim.event.key, generation: terms.generation, minGap: minGapToReplace(terms) };
}

const unavailable = (error: unknown): Verdict => ({ kind: 'unavailable', error });

const isInfrastructureError = (error: unknown): boolean =>
  isNamed(error, DATABASE_UNAVAILABLE) || isNamed(error, DATABASE_BUSY) || (isOncehookError(error) && error.retryable);

/**
 * Confirms that a failed run is the handler's failure. Returns another verdict if the database caused the failure, or
 * if the event or its twin turns out to have been applied.
 */
async function confirmFailure(attempt: SqlAttempt, { failure, change }: FailedRun): Promise<Verdict> {
  const { deps, claim, context } = attempt;
  if (isInfrastructureError(failure.error))
    return { kind: 'unavailable', error: failure.error, ...('mayStillAct' in failure && { mayStillAct: true }) };
  const isLast = wouldPark(deps, claim, context, failure);
  try {
    return (isLast || change.alsoOnce !== undefined ? await inspect(attempt, change) : undefined) ?? failure;
  } catch {
    if (isLast && failure.kind !== 'failed') return possiblyApplied(attempt, failure.error);
    // Count the attempt, but let the next claim park the event, because that claim first looks for the record.
    if (isLast) return { kind: 'unanswered', error: failure.error };
    return failure;
  }
}
