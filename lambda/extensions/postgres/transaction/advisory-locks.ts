/**
 * Makes a handler's session advisory locks last exactly as long as its transaction.
 *
 * On a pool, a write commits before the unlock that follows it. Here it commits later, so the lock's next holder would
 * read the old row. Before an unlock, each lock is therefore taken again at transaction level, which never waits because
 * the session holds it. The handler's own statements run unchanged, and return what they would on a pool.
 *
 * A session lock survives a rollback, and after a failure the handler's unlock cannot run. So Oncehook releases the
 * handler's locks itself. It does that inside a transaction, because afterwards a pooler may switch the connection.
 * Locks that the connection held before the handler's first one belong to the application, and are left alone.
 */
import type { SqlQuery } from './database.ts';
import type { Warn } from './warnings.ts';

const LOCK = /\bpg_(try_)?advisory_lock(_shared)?\s*\(/;
const UNLOCK = /\bpg_advisory_unlock(_shared|_all)?\s*\(/;
const ANY_LOCK = /\bpg_(try_)?advisory_(xact_)?lock(_shared)?\s*\(/;

const HELD = "pg_locks where locktype = 'advisory' and granted and pid = pg_backend_pid()";
const LOCK_ID = "concat_ws(':', classid, objid, objsubid, mode)";

/**
 * Calls an advisory lock function, or its shared variant, with the key of a row of `pg_locks`.
 * @see https://www.postgresql.org/docs/current/view-pg-locks.html for how keys are stored.
 */
const callWithKey = (name: string): string => `(case
    when objsubid = 1 and mode = 'ShareLock' then ${name}_shared(classid::bigint << 32 | objid::bigint)
    when objsubid = 1 then ${name}(classid::bigint << 32 | objid::bigint)
    when mode = 'ShareLock' then ${name}_shared(classid::int, objid::int)
    else ${name}(classid::int, objid::int)
  end)`;

const HOLD_UNTIL_END = `select ${callWithKey('pg_advisory_xact_lock')}::text as held from ${HELD}`;

const LIST_HELD = `select string_agg(${LOCK_ID}, ' ') as ids from ${HELD}`;

/** Unlocks each lock that `$1` does not list until that fails, because a session can hold a lock several times. */
const UNLOCK_OTHERS = `with recursive taken as (
    select classid, objid, objsubid, mode, true as was_held from ${HELD} and ${LOCK_ID} <> all(string_to_array($1, ' '))
    union all
    select classid, objid, objsubid, mode, ${callWithKey('pg_advisory_unlock')} from taken where was_held
  ) select count(*)::text as unlocked from taken`;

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
  // The locks that the connection held before the handler took any, or `null` if it held none.
  let earlier: string | null | undefined;
  // Every statement waits for a running `LIST_HELD`, so that none overtakes the lock that it was sent after.
  let listing: Promise<void> | undefined;

  async function listEarlier(): Promise<void> {
    // Ignore a failure here: it aborts the transaction, so the handler's own statement then fails and reports that.
    const [row] = await query(LIST_HELD).catch(() => []);
    earlier = row?.['ids'];
    listing = undefined;
  }
  const unlock = (): Promise<unknown> =>
    typeof earlier === 'string' ? query(UNLOCK_OTHERS, [earlier]) : query(UNLOCK_ALL);

  return {
    beforeSend(statements) {
      const sql = statements.join(';');
      const lockAt = sql.search(LOCK);
      mayHoldLocks ||= lockAt >= 0;
      if (lockAt >= 0 && UNLOCK.test(sql.slice(lockAt))) warn('changed-semantics', SHORT_LOCK_WARNING);
      // Transaction-level locks count too, because `pg_locks` would show them as if the session had held them earlier.
      if (earlier === undefined && ANY_LOCK.test(sql)) listing ??= listEarlier();
      if (!UNLOCK.test(sql)) return listing;
      const hold = () => query(HOLD_UNTIL_END).catch(() => {});
      return listing?.then(hold) ?? hold();
    },
    async beforeCommit() {
      if (!mayHoldLocks || earlier === undefined) return;
      await query(HOLD_UNTIL_END);
      await unlock();
      mayHoldLocks = false;
    },
    async beforeRollback() {
      if (!mayHoldLocks || earlier === undefined) return;
      // Roll back first, because an aborted transaction accepts no other statement. `and chain` starts a new
      // transaction at once, which keeps a pooler on this connection.
      await query('rollback and chain');
      await unlock();
    },
  };
}
