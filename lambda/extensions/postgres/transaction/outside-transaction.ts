/**
 * Work outside the event's transaction can wait for something that the transaction holds, while the handler waits for
 * the work. PostgreSQL cannot see that deadlock, because half of it is in JavaScript.
 */
import { UserError } from '../../../core/user-error.ts';
import type { Effects } from './effects.ts';
import { namedError } from './errors.ts';
import { handlerScope, type Outside, runAs, type Scope } from './scope.ts';

/** How long outside work may wait for a connection or for the event's lock. */
export const OUTSIDE_WAIT_MS = 2000;

const TICK_MS = 250;

/**
 * Finds the sessions that this one blocks. It uses `pg_locks`, which is read afresh for each statement, unlike
 * `pg_stat_activity`.
 */
const BLOCKED_BY_THIS_SESSION =
  'select pid::text from pg_locks where not granted and pg_backend_pid() = any(pg_blocking_pids(pid))';

/** The error for outside work that cannot proceed until the event's transaction has ended. */
export const outsideBlocked = (message: string): Error => namedError('OutsideTransactionBlocked', message);

/**
 * Runs `run` with ambient clients on their own connections, so that its writes survive a rollback of the event. They can
 * also repeat, and cannot see the event's writes. Use it to save a rotated token, or another record of a remote effect.
 * Outside an event, it only runs `run`.
 *
 * @throws `OutsideTransactionBlocked` after waiting two seconds for a connection or for a lock that the event holds, and
 * at once on PGlite, which has one connection.
 * @example await outsideTransaction(() => prisma.session.update({ where: { shop }, data: { refreshToken } }));
 */
export async function outsideTransaction<T>(run: () => T | PromiseLike<T>): Promise<T> {
  if (typeof run !== 'function') {
    throw new UserError('outsideTransaction() takes a function: outsideTransaction(() => saveToken(token))');
  }
  const scope = handlerScope();
  if (scope?.effects === undefined) return await run();
  const { effects } = scope;
  if (scope.phase === 'handler' && (await isPglite(scope, effects))) {
    throw outsideBlocked('outsideTransaction() needs a second connection. Test on a PostgreSQL server, not PGlite.');
  }
  const failed = Promise.withResolvers<never>();
  const outside: Outside = { waits: new Set(), fail: failed.reject };
  const stopWatching = watchLocks(scope, effects, outside);
  // Awaited inside the context, because a library's query starts when it is awaited.
  const result = runAs({ handler: scope, outside }, async () => await run());
  return Promise.race([failed.promise, result]).finally(stopWatching);
}

/**
 * Whether the database is PGlite. A test database is queried for its version, because Kysely and Prisma do not expose
 * their driver.
 */
async function isPglite({ clients }: Scope, { query, isTest }: Effects): Promise<boolean> {
  if ([...clients].some((client) => 'waitReady' in client)) return true;
  const [row] = isTest ? await query('select version() as version').catch(() => []) : [];
  return /emscripten|wasm/i.test(row?.['version'] ?? '');
}

/** Fails the work once one of its queries has run for two seconds while the event's transaction blocks a session. */
function watchLocks(scope: Scope, { query }: Effects, { waits, fail }: Outside): () => void {
  const ticks = new WeakMap<object, number>();
  const check = async (): Promise<void> => {
    for (const wait of waits) ticks.set(wait, wait.isRunning() ? (ticks.get(wait) ?? 0) + 1 : 0);
    const slow = [...waits].filter((wait) => (ticks.get(wait) ?? 0) * TICK_MS >= OUTSIDE_WAIT_MS);
    if (slow.length === 0 || scope.phase !== 'handler' || scope.statements.progress().running > 0) return;
    for (const wait of slow) ticks.delete(wait);
    const blocked = await query(BLOCKED_BY_THIS_SESSION);
    if (blocked.length === 0) return;
    fail(
      outsideBlocked(
        "A query in outsideTransaction() is waiting for a lock that the event's own transaction holds, and will run when that ends. Do not write or lock the same row both inside and outside the transaction.",
      ),
    );
  };
  // Ignore a failed check: it means that the transaction has failed too, which releases its locks.
  const timer = setInterval(() => check().catch(() => {}), TICK_MS);
  return () => clearInterval(timer);
}
