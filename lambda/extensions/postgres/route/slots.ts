/**
 * Limits the transactions that the routes of a process run at once. Requests wait for a slot in arrival order, because
 * a rejected request is retried seconds later, after events that followed it.
 */
import { processWide } from '../../../core/process-wide.ts';
import type { DurationMs } from '../../../core/time.ts';

interface Waiter {
  readonly limit: number;
  admit(): void;
}

interface Slots {
  count: number;
  /** The waiting requests, in arrival order. */
  readonly waiters: Set<Waiter>;
}

/** Global, because Next.js loads this module once for each route. */
const processSlots = (): Slots => processWide('runningRoutes', () => ({ count: 0, waiters: new Set() }));

/** Takes a slot once fewer than `limit` are taken. Returns false if that does not happen within `wait`. */
export async function takeSlot(limit: number, wait: DurationMs): Promise<boolean> {
  const slots = processSlots();
  if (slots.count < limit) {
    slots.count += 1;
    return true;
  }
  return new Promise((resolve) => {
    const end = (isAdmitted: boolean): void => {
      clearTimeout(timer);
      slots.waiters.delete(waiter);
      resolve(isAdmitted);
    };
    const waiter = { limit, admit: () => end(true) };
    const timer = setTimeout(end, Math.max(0, wait), false);
    slots.waiters.add(waiter);
  });
}

/** Passes a slot to the first waiter whose limit allows it, so that a new request cannot take it first. */
export function releaseSlot(): void {
  const slots = processSlots();
  const next = [...slots.waiters].find(({ limit }) => slots.count <= limit);
  if (next === undefined) slots.count -= 1;
  else next.admit();
}
