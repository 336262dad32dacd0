/**
 * The state that one transaction shares with the built-in adapters. It travels in the asynchronous context, so it passes
 * through a user's wrapper around an adapter, and a shared client can tell who is calling it.
 *
 * A transaction passes through these phases. Only `enter` and `end` change the phase.
 *
 *            BEGIN succeeds            the handler starts
 *     begin ----------------> store -----------------------> handler
 *       |                      | ^                             |  |
 *       |                      | +-----------------------------+  |
 *       |                      |   it returns, and its last       |
 *       | connecting or        |   statement ends                 | it throws, or the
 *       | BEGIN fails          | COMMIT, ROLLBACK                 | deadline passes
 *       |                      v or the deadline                  |
 *       +------------------> ended <------------------------------+
 *
 * | Phase     | Who sends statements  | A timeout is          | A query through the pool   |
 * | --------- | --------------------- | --------------------- | -------------------------- |
 * | `begin`   | The adapter           | The database's fault  | Takes this connection      |
 * | `store`   | Oncehook              | The database's fault  | Runs                       |
 * | `handler` | The handler           | The handler's fault   | Runs, with a warning       |
 * | `ended`   | Nobody                | -                     | Runs                       |
 *
 * JavaScript cannot stop a handler, so it may still be running in `ended`. The statement tracker rejects its queries.
 *
 * `retry.ts` reruns a transaction, `lifecycle.ts` begins and ends one run, and `body.ts` is what happens in between.
 */

import { AsyncLocalStorage } from 'node:async_hooks';
import { fieldsOf } from '../../../core/unknown-value.ts';
import { unwrap } from './ambient-registry.ts';
import type { Effects } from './effects.ts';
import { isWrite, statementsOf } from './sql-text.ts';
import { createStatements, type Statements, type Track } from './statement-tracker.ts';
import { UNPROTECTED_WRITE_WARNING } from './warnings.ts';

/** One run of a transaction. */
export interface Scope {
  readonly phase: 'begin' | 'store' | 'handler' | 'ended';
  /** Moves to another phase, unless the transaction has ended. */
  enter(phase: 'store' | 'handler'): void;
  /** Moves to `ended`, settles the promises below and rejects further statements. */
  end(isCommitted: boolean): void;
  /** Whether the adapter sees every statement of the handler. If not, the commit is verified with a query. */
  isTracked: boolean;
  statements: Statements;
  /** The pools and clients that the transaction was opened on. */
  readonly clients: Set<object>;
  /** Resolves with true when the handler returns or throws, and with false if the transaction times out first. */
  readonly handlerEnded: PromiseWithResolvers<boolean>;
  /** Resolves when the transaction has ended: with true only if it is known to have committed. */
  readonly committed: PromiseWithResolvers<boolean>;
  /** The client that was passed to the adapter, unwrapped if it is ambient. */
  adapted: object | undefined;
  /** Set once the transaction has begun. */
  effects: Effects | undefined;
  /** Reports a query of the handler that is not part of the transaction. */
  warn(message: string): void;
  /** Closes the transaction's connection, unless it is back in its pool. */
  disconnect: (() => void) | undefined;
  /** Returns the settings to send with `BEGIN`, which the adapter then leaves out. */
  takeSettings?: () => readonly string[];
}

/** Creates the scope of a transaction that has not begun. */
export function createScope(): Scope {
  let phase: Scope['phase'] = 'begin';
  return {
    get phase() {
      return phase;
    },
    enter(next) {
      if (phase !== 'ended') phase = next;
    },
    end(isCommitted) {
      phase = 'ended';
      this.handlerEnded.resolve(false);
      this.committed.resolve(isCommitted);
      void this.statements.close();
    },
    isTracked: false,
    statements: createStatements(),
    clients: new Set(),
    handlerEnded: Promise.withResolvers(),
    committed: Promise.withResolvers(),
    adapted: undefined,
    effects: undefined,
    warn(message) {
      this.effects?.warn('outside-query', message);
    },
    disconnect: undefined,
  };
}

/** One call of `outsideTransaction`. */
export interface Outside {
  /** The call's connections and queries. One that keeps running may be blocked by a lock that the event holds. */
  readonly waits: Set<{ isRunning(): boolean }>;
  /** Rejects the call, without waiting for its function. */
  fail(error: Error): void;
}

type Caller = { readonly own?: Scope; readonly handler?: Scope; readonly outside?: Outside };

/** Global, because Next.js can load this module twice for one cached client. */
const KEY: unique symbol = Symbol.for('oncehook.sqlScope');
const holder: typeof globalThis & { [KEY]?: AsyncLocalStorage<Caller> } = globalThis;
holder[KEY] ??= new AsyncLocalStorage();
const storage = holder[KEY];

/** Runs Oncehook's own code or the handler of a transaction. */
export const runAs = <T>(caller: Caller, run: () => T): T => storage.run(caller, run);

/** The transaction for which Oncehook is making the current call. */
export const ownScope = (): Scope | undefined => storage.getStore()?.own;

/** The transaction whose handler started the current call. It may have ended. */
export const handlerScope = (): Scope | undefined => storage.getStore()?.handler;

/** The `outsideTransaction` call inside which the current code is running, if any. */
export const currentOutside = (): Outside | undefined => storage.getStore()?.outside;

/**
 * Registers an adapter's client with the transaction that is about to begin.
 *
 * @returns `trackUnlessOwn`, which the adapter wraps around each statement. It tracks only the handler's statements. It
 * skips Oncehook's own, and those of a user's wrapper around the adapter, which may run after the handler has returned.
 */
export function joinScope(
  client: unknown,
  isTracked = true,
  adapted: object = fieldsOf(client),
): { readonly trackUnlessOwn: Track } {
  const scope = ownScope() ?? createScope();
  scope.clients.add(unwrap(fieldsOf(client)));
  scope.adapted = adapted;
  scope.isTracked = isTracked;
  // A user's wrapper may call the adapter again after a failed COMMIT.
  scope.statements = createStatements((send, sql = '') => {
    // Refusing this write would lose a rotated token every time, and not only after a rollback.
    if (currentOutside() !== undefined && statementsOf(sql).some(isWrite))
      scope.effects?.warn('changed-semantics', UNPROTECTED_WRITE_WARNING);
    return scope.effects?.watch(send, sql) ?? send();
  });
  const { track } = scope.statements;
  return { trackUnlessOwn: (send, sql) => (ownScope() === scope ? send() : track(send, sql)) };
}
