/**
 * Makes a handler's session advisory locks last exactly as long as its transaction.
 *
 * On a pool, a write commits before the unlock that follows it. Here it commits later, so the lock's next holder would
 * read the old row. Before an unlock, each lock is therefore taken again at transaction level, which never waits because
 * the session holds it. The handler's own statements run unchanged, and return what they would on a pool.
 *
 * A session lock survives a rollback, and after a failure the handler's unlock cannot run. So Oncehook releases the
 * session's locks itself. It does that inside a transaction, because afterwards a pooler may switch the connection.
 */
import type { SqlQuery } from './database.ts';
import type { Warn } from './warnings.ts';

const LOCK = /\bpg_(try_)?advisory_lock(_shared)?\s*\(/;
const UNLOCK = /\bpg_advisory_unlock(_shared|_all)?\s*\(/;

/** @see https://www.postgresql.org/docs/current/view-pg-locks.html for how keys are stored. */
const HOLD_UNTIL_END = `select (case
    when objsubid = 1 and mode = 'ShareLock' then pg_advisory_xact_lock_shared(classid::bigint << 32 | objid::bigint)
    when objsubid = 1 then pg_advisory_xact_lock(classid::bigint << 32 | objid::bigint)
    when mode = 'ShareLock' then pg_advisory_xact_lock_shared(classid::int, objid::int)
    else pg_advisory_xact_lock(classid::int, objid::int)
  end)::text as held
  from pg_locks where locktype = 'advisory' and granted and pid = pg_backend_pid()`;

const UNLOCK_ALL = 'select pg_advisory_unlock_all()::text as unlocked';

const SHORT_LOCK_WARNING =
  "One query took and released an advisory lock, so the lock ended before the event's writes committed. Use pg_advisory_xact_lock.";

/** The session advisory locks of one transaction. Without any, its methods send nothing. */
export interface AdvisoryLocks {
  /** Call before the handler's statements are sent. If it returns a promise, they must wait for it. */
  beforeSend(statements: readonly string[]): Promise<unknown> | undefined;
  /** Call before `COMMIT`, which then releases the locks. */
  beforeCommit(): Promise<void>;
  /** Call before `ROLLBACK`. If it rejects, close the connection. */
  beforeRollback(): Promise<void>;
}

/** Creates the lock state of one transaction. @param query Runs Oncehook's own statements in the transaction. */
export function createAdvisoryLocks(query: SqlQuery, warn: Warn): AdvisoryLocks {
  let mayHoldLocks = false;
  return {
    beforeSend(statements) {
      const sql = statements.join(';');
      const lockAt = sql.search(LOCK);
      mayHoldLocks ||= lockAt >= 0;
      if (lockAt >= 0 && UNLOCK.test(sql.slice(lockAt))) warn('changed-semantics', SHORT_LOCK_WARNING);
      // Ignore a failure here: it aborts the transaction, so the handler's own statement then fails and reports that.
      return UNLOCK.test(sql) ? query(HOLD_UNTIL_END).catch(() => {}) : undefined;
    },
    async beforeCommit() {
      if (!mayHoldLocks) return;
      await query(HOLD_UNTIL_END);
      await query(UNLOCK_ALL);
      mayHoldLocks = false;
    },
    async beforeRollback() {
      if (!mayHoldLocks) return;
      // Roll back first, because an aborted transaction accepts no other statement. `and chain` starts a new
      // transaction at once, which keeps a pooler on this connection.
      await query('rollback and chain');
      await query(UNLOCK_ALL);
    },
  };
}
