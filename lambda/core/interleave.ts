import { processWide } from './process-wide.ts';

/**
 * Hooks that let `testSchedules` pause a SQL transaction between two statements. Handlers get the hook from their
 * invocation. Routes get it from a global, because the test reaches them over HTTP. Outside tests, neither is set.
 */

/** A transaction whose handler is about to start. */
export interface HeldTransaction {
  /** Runs a statement on the transaction's connection, unseen by the handler. */
  query(text: string): Promise<readonly Readonly<Record<string, string | null>>[]>;
  /** The pools or clients that it was opened on. */
  readonly clients: ReadonlySet<object>;
  /** Whether its adapter sees each statement of the handler. */
  readonly isTracked: boolean;
}

/**
 * Called before each statement of the handler, and without `sql` before the commit. If it returns a promise, the
 * transaction waits for it.
 */
export type Pause = (sql?: string) => Promise<void> | undefined;

/** Called with the inbox key of the event or message. Returns `undefined` if the transaction cannot be held. */
export type Interleave = (key: string, transaction: HeldTransaction) => Promise<Pause | undefined>;

/** The hooks of the schedules that are running in this process. A route uses the last one. */
export const routeInterleaves = (): Interleave[] => processWide('interleave', () => []);
