import type { InboxStore } from '../../../adapters/dynamodb/inbox-store.ts';
import { isFinished } from '../../../core/inbox/inbox-row.ts';
import { summarise } from '../../../core/outcome.ts';
import type { Invocation, Telemetry } from '../../../core/ports.ts';
import { between, days, plus, seconds, toEpochSeconds } from '../../../core/time.ts';
import { type TransactionDeps, transact } from '../transaction/retry.ts';
import { PRUNE_BATCH } from '../transaction/tables.ts';

/** Prune after this many events. It is half a batch, so that pruning outpaces inserts. */
const EVENTS_PER_BATCH = PRUNE_BATCH / 2;

/** Also prune after this interval, so that a quiet receiver clears the records of a busier period. */
const PRUNE_INTERVAL = seconds(60);

/** The longest that pruning may delay a response. */
const PRUNE_TIMEOUT = seconds(1);

interface PruneDeps extends TransactionDeps {
  readonly inbox: Pick<InboxStore, 'read'>;
  readonly telemetry: Pick<Telemetry, 'warn'>;
}

/** Deletes a batch of expired records, and empties one of permanent records, if that is due. Call it after each applied event. Never throws. */
export type Prune = (deps: PruneDeps, invocation: Invocation) => Promise<void>;

/**
 * Creates the pruning function. It runs in the functions that apply events, because only they can open the user's
 * database.
 */
export function createPrune(): Prune {
  let events = 0;
  let prunedAt = 0;
  return async (deps, invocation) => {
    const now = deps.clock.now();
    events += 1;
    if (events < EVENTS_PER_BATCH && now - prunedAt < PRUNE_INTERVAL) return;
    if (between(now, invocation.endsAt) < 3 * PRUNE_TIMEOUT) return;
    events = 0;
    prunedAt = now;
    try {
      await transact(deps, plus(now, PRUNE_TIMEOUT), async ({ store }) => {
        // The row locks stop a replay from committing between the inbox read and the delete. Records that must be kept
        // get a later expiry, so that they do not fill every batch.
        const due = await store.deferExpired(toEpochSeconds(now), toEpochSeconds(plus(now, days(1))), PRUNE_BATCH);
        const reads = await Promise.allSettled(due.map(({ key }) => deps.inbox.read(key)));
        // Keep the SQL record of an event whose inbox row is unfinished, because the record is then the only proof that
        // the event was applied.
        const keysWhere = (isPermanent: boolean): string[] =>
          due.flatMap((record, n) => {
            const read = reads[n];
            // A permanent record's row does not expire, so a missing one proves nothing.
            const isOver =
              read?.status === 'fulfilled' && (read.value === undefined ? !isPermanent : isFinished(read.value));
            return isOver && record.isPermanent === isPermanent ? record.key : [];
          });
        await store.deleteRecords(keysWhere(false));
        await store.emptyRecords(keysWhere(true));
        return { end: 'commit', value: undefined };
      });
    } catch (error) {
      deps.telemetry.warn('could not prune expired PostgreSQL records', { error: summarise(error).message });
    }
  };
}
