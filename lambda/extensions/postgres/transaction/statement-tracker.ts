/**
 * Keeps a transaction atomic when its handler does not await every query.
 *
 * Statements that are running when the handler returns are awaited and committed. One that starts later belongs to work
 * of unknown length, such as `forEach(async …)`, so the attempt fails. That statement still runs and is rolled back:
 * nobody awaits it, so a rejection would end the process before the mistake was recorded.
 */
import timers from 'node:timers/promises';
import { isAborted, namedError, sqlStateOf } from './errors.ts';

// Captured at import, before a user's test can install fake timers.
const { setImmediate: nextTurn } = timers;

/** Sends one statement of the handler. `sql` is its text, or only its verb if the library generates the text later. */
export type Track = <T>(send: () => Promise<T>, sql?: string) => Promise<T>;

/** The handler's statements in one transaction. */
export interface Statements {
  /**
   * Sends a statement.
   *
   * @throws once the transaction is closed, because the statement would otherwise commit on its own.
   */
  readonly track: Track;
  /** How many statements are running, and how many have ended. */
  progress(): { readonly running: number; readonly settled: number };
  /** The last error from the server, which may have aborted the transaction. */
  lastError(): unknown;
  /** Call when the handler has returned. Waits for its statements. @throws `UnawaitedQuery` if another one started. */
  drain(): Promise<void>;
  /** Call before `COMMIT`. Like `drain`, and then rejects further statements. */
  seal(): Promise<void>;
  /** Rejects further statements, and waits for the running ones. */
  close(): Promise<void>;
}

/** Creates the tracker for one transaction. It sends each statement through `watch`. */
export function createStatements(watch: Track = (send) => send()): Statements {
  const running = new Set<Promise<void>>();
  // `returning` lasts until the next turn of the event loop, because a library may start a statement asynchronously.
  let state: 'open' | 'returning' | 'returned' | 'closed' = 'open';
  let unawaited: Error | undefined;
  let lastError: unknown;
  let settledCount = 0;

  const endReturning = (): void => {
    if (state === 'returning') state = 'returned';
  };
  const drain = async (): Promise<void> => {
    if (state === 'open') state = 'returning';
    await nextTurn();
    endReturning();
    while (running.size > 0) {
      await Promise.all(running);
      await nextTurn();
    }
    if (unawaited !== undefined) throw unawaited;
  };
  return {
    lastError: () => lastError,
    track(send, sql) {
      if (state === 'closed') throw new Error(`work.tx was used after its transaction ended. ${AWAIT_ADVICE}`);
      // The error is created here instead of where it is thrown, so that its stack points to the unawaited query.
      if (state === 'returned') unawaited ??= namedError('UnawaitedQuery', UNAWAITED);
      const sent = watch(send, sql);
      const onSettled = (): void => {
        running.delete(settled);
        settledCount += 1;
        endReturning();
      };
      const settled: Promise<void> = sent.then(onSettled, (error) => {
        onSettled();
        if (sqlStateOf(error) === '') return;
        if (!isAborted(error)) lastError = error;
        // This server error aborts the transaction and fails the attempt, so mark the rejection as handled. An error
        // that leaves the transaction intact must remain an unhandled rejection.
        if (state !== 'open') result.catch(() => {});
      });
      running.add(settled);
      const result = sent.then();
      return result;
    },
    progress: () => ({ running: running.size, settled: settledCount }),
    drain,
    async seal() {
      if (unawaited !== undefined) await drain();
      state = 'closed';
    },
    async close() {
      state = 'closed';
      await Promise.all(running);
    },
  };
}

const AWAIT_ADVICE = 'Await every query before the handler returns.';
const UNAWAITED = `A query started after the handler returned, so the transaction was rolled back. ${AWAIT_ADVICE} Use for…of instead of forEach(async …).`;
