/** Whether another attempt can run while a SQL transaction is held, and when the held one has to continue. */
import timers from 'node:timers/promises';
import type { HeldTransaction } from '../../../lambda/core/interleave.ts';

// Captured at import, before a test can install fake timers.
const { setTimeout: sleep } = timers;

/** The races that a run could not check, each as a sentence with its remedy. */
export const UNCHECKED = {
  pglite: 'Races between SQL statements were not checked, because PGlite has one connection. Use a PostgreSQL server.',
  oneConnection:
    'Races between SQL statements were not checked, because the pool has one connection. Give it at least two in tests.',
  untracked:
    'Races between SQL statements were not checked, because the adapter does not show them to Oncehook. Use pg, or Drizzle, Kysely or Prisma on it.',
  stalled:
    'A race between SQL statements was not checked, because the other event spent over a second waiting for something that is not a PostgreSQL lock, such as a connection or a mutex.',
  stalledAfterStep:
    'A race after a step was not checked, because the other event spent over a second waiting, perhaps for a mutex or a rate limiter.',
  route:
    "Races inside a forwarded route were not checked. They are checked only for a db.route or db.nodeRoute in the test's process.",
} as const;

const pgliteClients = new WeakMap<object, boolean>();

/** Returns why no second transaction can run beside this one, if that is known in advance. */
export async function findObstacle({ query, clients }: HeldTransaction): Promise<string | undefined> {
  const [client = {}] = clients;
  // Asks the database, because Kysely and Prisma do not expose their driver.
  if (!pgliteClients.has(client)) {
    const [row] = await query('select version() as version');
    pgliteClients.set(client, /emscripten|wasm/i.test(row?.['version'] ?? ''));
  }
  if (pgliteClients.get(client) === true) return UNCHECKED.pglite;
  return Object(client).options?.max === 1 ? UNCHECKED.oneConnection : undefined;
}

/** `pg_locks` is read afresh for each statement, unlike `pg_stat_activity`. */
const BLOCKED_BY_THIS_SESSION =
  'select pid::text from pg_locks where not granted and pg_backend_pid() = any(pg_blocking_pids(pid))';

/** Polls are counted instead of timed, so that a busy machine waits longer. They end before Oncehook's connect timeout. */
const POLL_MS = 10;
const MAX_IDLE_POLLS = 100;

/** How a hold ended. `blocked` means that the other attempt waits for a lock of the held transaction. */
export type HoldResult = 'finished' | 'blocked' | 'stalled';

/**
 * Waits until `other` has finished, or cannot go on without the held attempt.
 *
 * @param transaction Absent if the attempt is held outside a SQL transaction.
 * @param progress Changes whenever an attempt reaches a checkpoint or a statement.
 */
export async function holdDuring(
  transaction: HeldTransaction | undefined,
  other: Promise<unknown>,
  progress: () => number,
): Promise<HoldResult> {
  const finished = other.then(
    () => true,
    () => true,
  );
  for (let idlePolls = 0, seen = progress(); idlePolls < MAX_IDLE_POLLS; seen = progress()) {
    if (await Promise.race([finished, sleep(POLL_MS, false)])) return 'finished';
    // The poll fails in a transaction that the handler has aborted, and is about to roll back to a savepoint.
    const blocked =
      transaction === undefined ? [] : await transaction.query(BLOCKED_BY_THIS_SESSION).catch(() => undefined);
    if (blocked === undefined || blocked.length > 0) return 'blocked';
    idlePolls = progress() === seen ? idlePolls + 1 : 0;
  }
  return 'stalled';
}
