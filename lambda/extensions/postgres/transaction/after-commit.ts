import { AsyncResource } from 'node:async_hooks';
import { describeFailure } from '../../../core/failure.ts';
import { UserError } from '../../../core/user-error.ts';
import type { Effects } from './effects.ts';
import { currentOutside, handlerScope, runAs } from './scope.ts';

/**
 * Runs `run` after the event's transaction has committed, and before the response. Use it for markers and caches outside
 * PostgreSQL, which a rollback cannot undo. A rollback drops it, as does that of a nested transaction that registered it.
 * With `pg`, a nested rollback also drops the functions that concurrent code registered meanwhile. With Kysely's
 * `startTransaction()`, it drops none.
 * Outside `db.route` and a SQL handler's `apply`, and inside `outsideTransaction`, it runs `run` at once.
 *
 * It runs at most once: a crash or a lost `COMMIT` response skips it. Do not use it to release a lock, or for a job that
 * must not be lost. If it throws, the event is still processed, with the `after-commit-failed` warning.
 *
 * @returns a promise that, inside an event, resolves as soon as `run` is registered.
 * @example await afterCommit(() => redis.set(`seen:${event.id}`, '1'));
 */
export async function afterCommit(run: () => unknown): Promise<void> {
  if (typeof run !== 'function')
    throw new UserError('afterCommit() takes a function: afterCommit(() => cache.del(key))');
  const scope = handlerScope();
  if (scope?.effects === undefined || currentOutside() !== undefined) return void (await run());
  // The callback keeps the application's own async context, but runs outside the event's.
  const callback = { run: AsyncResource.bind(() => runAs({}, run)), isDropped: false };
  if (scope.phase !== 'ended') {
    scope.effects.callbacks.push(callback);
    scope.effects.onCallback?.(callback);
  } else if (await scope.committed.promise) await callback.run();
}

/** Runs the registered functions in order, and waits for them for at most `timeoutMs`. Never rejects. */
export async function runCallbacks({ callbacks, warn }: Effects, timeoutMs: number): Promise<void> {
  if (callbacks.length === 0) return;
  const runAll = async (): Promise<void> => {
    for (const { run, isDropped } of callbacks) {
      try {
        if (!isDropped) await run();
      } catch (error) {
        const { name, message } = describeFailure(error, undefined);
        warn('after-commit-failed', `An afterCommit function threw, and is not retried. ${name}: ${message}`);
      }
    }
  };
  const overdue = Promise.withResolvers<void>();
  const timer = setTimeout(() => {
    warn('after-commit-failed', 'An afterCommit function did not finish in time, and is not retried.');
    overdue.resolve();
  }, timeoutMs);
  await Promise.race([runAll(), overdue.promise]);
  clearTimeout(timer);
}
