/** Runs a SQL transaction within a deadline, and decides which failures are worth an immediate rerun. */
import { fullJitter } from '../../../core/backoff.ts';
import type { Chance } from '../../../core/ports.ts';
import { secretCache } from '../../../core/secret-cache.ts';
import { type EpochMs, milliseconds } from '../../../core/time.ts';
import { type Body, ROLE_CHANGED } from './body.ts';
import { isConflict, isConnectTimeout, isLockTimeout, isLoginRejected, namedError, toUnavailable } from './errors.ts';
import { type RunDeps, runTransaction } from './lifecycle.ts';

export type { OpenTransaction } from './body.ts';

/** The error name for contention: the event is retried shortly, without using an attempt. */
export const DATABASE_BUSY = 'DatabaseBusy';

export interface TransactionDeps extends RunDeps {
  readonly chance: Chance;
}

/**
 * The most runs of one transaction. After this many conflicts in a row, waiting in the queue is cheaper than waiting in
 * the function.
 */
const MAX_RUNS = 8;
const RERUN_BASE = milliseconds(10);
const RERUN_CAP = milliseconds(200);

/** With less time left, reconnecting would only replace the real error with a timeout. */
const MIN_RECONNECT_MS = 100;

/**
 * Runs `body` in a transaction, and again after a deadlock or serialization failure.
 *
 * @throws The handler's error, `DatabaseBusy` or `DatabaseUnavailable`. After `DatabaseUnavailable`, the commit may
 * have happened.
 */
export async function transact<T>(deps: TransactionDeps, deadline: EpochMs, body: Body<T>): Promise<T> {
  for (let runs = 1; ; runs += 1) {
    const ended = await transactOnce(deps, deadline, body);
    if (ended !== undefined) return ended.value;
    if (runs >= MAX_RUNS) throw namedError(DATABASE_BUSY, `The transaction conflicted with others ${runs} times.`);
    await deps.clock.sleep(fullJitter(runs, RERUN_BASE, RERUN_CAP, deps.chance.random()));
  }
}

/**
 * Like {@link transact}, for a caller that reruns the body itself.
 *
 * @returns `undefined` if the transaction was rolled back and should run again.
 */
export async function transactOnce<T>(
  deps: TransactionDeps,
  deadline: EpochMs,
  body: Body<T>,
): Promise<{ readonly value: T } | undefined> {
  try {
    return { value: await connectAndRun(deps, deadline, body) };
  } catch (error) {
    if (error === ROLE_CHANGED || isConflict(error)) return undefined;
    if (!isLockTimeout(error)) throw error;
    throw namedError(DATABASE_BUSY, 'Timed out waiting for a lock that another transaction holds.');
  }
}

/**
 * Reconnects once for a pooled connection that died while Lambda froze the instance, and once for a rotated password.
 * One event can need both.
 */
async function connectAndRun<T>(deps: TransactionDeps, deadline: EpochMs, body: Body<T>): Promise<T> {
  const availability = deps.connection.availability();
  const bypassed = availability?.bypassed(deps.clock.now());
  if (bypassed !== undefined) throw namedError(bypassed.name, bypassed.message);
  const retries = new Set(['connection', 'login']);
  for (;;) {
    const run = await runTransaction(deps, deadline, body);
    if (run.kind === 'done') return run.value;
    const reason = isLoginRejected(run.error) ? 'login' : 'connection';
    if (reason === 'login') secretCache().clear();
    const isTimeout = isConnectTimeout(run.error);
    const mayHelp = !isTimeout || availability?.wasReachable();
    if (mayHelp && retries.delete(reason) && deadline - deps.clock.now() >= MIN_RECONNECT_MS) continue;
    const error = toUnavailable(run.error);
    availability?.failed(deps.clock.now(), error, isTimeout);
    throw error;
  }
}
