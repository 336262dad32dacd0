/**
 * Injects one schedule's fault, and lists the faults that the schedule allows.
 *
 * While an attempt is held, the next event runs to its end. If that event needs a lock of the held SQL transaction, both
 * continue at once, as they would in production. The held attempt then waits for the other before it settles, so that
 * the rest of the schedule is sequential again.
 */
import { AsyncLocalStorage } from 'node:async_hooks';
import type { HeldTransaction, Interleave } from '../../../lambda/core/interleave.ts';
import type { Interference } from './control.ts';
import { describeFault, type Fault, nameOf } from './fault.ts';
import { findObstacle, holdDuring, UNCHECKED } from './held-transaction.ts';

/** What the interference needs from the schedule that is being played. */
export interface Stage {
  /** Whether another event or message could run now. */
  hasNext(): boolean;
  runNext(): Promise<unknown>;
  /** Adds a sentence to the description of the schedule. */
  report(sentence: string): void;
  readonly warn: Interference['warn'];
}

export interface ScheduleInterference extends Interference {
  readonly faults: ReadonlyMap<string, Fault>;
  readonly unchecked: ReadonlySet<string>;
  /**
   * Waits for the event that ran during a hold. Its error is thrown here, so that it is not mistaken for a handler's
   * error.
   */
  finish(): Promise<unknown>;
}

/** Creates the interference of one schedule. Without `due`, it only observes. */
export function createInterference(due: Fault | undefined, stage: Stage): ScheduleInterference {
  const faults = new Map<string, Fault>();
  const unchecked = new Set<string>();
  const withTransaction = new Set<string>();
  // The next event must not inherit the held handler's context, or its ambient queries would join that transaction.
  const inTestContext = AsyncLocalStorage.snapshot();
  let pending = JSON.stringify(due);
  let next: Promise<unknown> | undefined;
  let progress = 0;

  /** Notes that the fault is possible here, and returns whether it happens. */
  function reach(fault: Fault, sql?: string): boolean {
    progress += 1;
    const id = JSON.stringify(fault);
    // Holding the last event would repeat the schedule without a fault.
    if (fault.action === 'crash' || stage.hasNext()) faults.set(id, fault);
    if (id !== pending) return false;
    pending = '';
    stage.report(describeFault(fault, sql));
    return true;
  }

  function startNext(): Promise<unknown> {
    next = inTestContext(stage.runNext);
    return next.catch(() => {});
  }

  async function hold(key: string, transaction?: HeldTransaction): Promise<void> {
    const result = await holdDuring(transaction, startNext(), () => progress);
    if (result === 'stalled') unchecked.add(transaction === undefined ? UNCHECKED.stalledAfterStep : UNCHECKED.stalled);
    if (result !== 'finished') stage.report(`${nameOf(key)} continues, because the next event is waiting for it`);
  }

  const interleave: Interleave = async (key, transaction) => {
    withTransaction.add(key);
    if (!stage.hasNext()) return undefined;
    const obstacle = await findObstacle(transaction);
    if (obstacle !== undefined) return void unchecked.add(obstacle);
    if (!transaction.isTracked) unchecked.add(UNCHECKED.untracked);
    let statements = 0;
    let held: Promise<void> | undefined;
    return (sql) => {
      const place =
        sql === undefined ? { point: 'before-commit' as const } : { point: 'statement' as const, which: ++statements };
      if (reach({ action: 'hold', key, ...place }, sql)) {
        held = hold(key, transaction).finally(() => {
          held = undefined;
        });
      }
      // Statements that the handler has not awaited stay behind the held one.
      return held;
    };
  };

  return {
    faults,
    unchecked,
    interleave,
    warn: stage.warn,
    finish: async () => next,
    async at(point, { key }, which) {
      if ((point === 'settle' || point === 'after-commit') && key === due?.key) await next?.catch(() => {});
      if (point === 'settle') return 'continue';
      if (point === 'before-mark' && !withTransaction.has(key) && stage.hasNext()) unchecked.add(UNCHECKED.route);
      if (point === 'before-transaction' && reach({ action: 'hold', key, point, which })) await startNext();
      // The handler is still running, so it may hold something that the next event needs.
      if (point === 'after-step' && reach({ action: 'hold', key, point, which })) await hold(key);
      return point !== 'before-transaction' && reach({ action: 'crash', key, point, which }) ? 'crash' : 'continue';
    },
  };
}
