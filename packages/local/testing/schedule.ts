/** One schedule of `testSchedules`: how to run it, and how to describe it. */
import { OUTBOX_SOURCE } from '../../../lambda/core/inbox/inbox-key.ts';
import type { Checkpoint } from '../../../lambda/core/ports.ts';
import { UserError } from '../../../lambda/core/user-error.ts';
import type { ScheduledEvent, TestReceiver } from './api.ts';
import { controlOf } from './control.ts';

/** A point in the first attempt of an event or message that reaches it. */
export interface Fault {
  readonly point: Checkpoint;
  readonly source: string;
  readonly eventId: string;
}

export interface Schedule {
  /** Indexes into the list of events. */
  readonly order: readonly number[];
  readonly withDuplicates?: boolean;
  /** The attempt is held at `before-transaction`, and crashes at any other point. */
  readonly fault?: Fault;
}

export interface Played {
  /** What happened, one sentence each. */
  readonly steps: readonly string[];
  /** The faults that this order allows. */
  readonly faults: readonly Fault[];
}

const FAULT_TEXT: Readonly<Record<Checkpoint, string>> = {
  'before-transaction': 'is held before its transaction opens',
  'before-commit': 'crashes just before its commit',
  'before-mark': 'crashes after it was applied, before it is marked as processed',
  'after-commit': 'crashes just after its commit',
};

/** A provider's retry comes after the lease of a crashed attempt has ended. */
const RETRY_MS = 60_000;
const MAX_RETRIES = 100;

/** Runs a schedule until every delivery is acknowledged and the queues are empty. */
export async function play(
  receiver: TestReceiver,
  events: readonly ScheduledEvent[],
  { order, withDuplicates, fault }: Schedule,
  warn: (message: string, fields: object) => void,
): Promise<Played> {
  const control = controlOf(receiver);
  const waiting = withDuplicates === true ? [...order.flatMap((n) => [n, n]), ...order] : [...order];
  const unacknowledged: number[] = [];
  const faults = new Map<string, Fault>();
  const steps: string[] = [];
  const notYetOccurred = events.map(({ occur }) => occur);
  let reported = receiver.outcomes.length;
  let nested: Promise<unknown> | undefined;

  function report(...more: readonly string[]): void {
    for (const { source, id, type, outcome, error } of receiver.outcomes.slice(reported)) {
      const step = `${nameOf(source, id)} (${type}): ${outcome}${error === undefined ? '' : ` (${error.message})`}`;
      if (!steps.includes(step) || error === undefined) steps.push(step);
    }
    reported = receiver.outcomes.length;
    steps.push(...more);
  }

  async function deliver(index: number | undefined): Promise<void> {
    const event = events[index ?? -1];
    if (index !== undefined && event !== undefined) {
      // An event cannot be delivered before it and all earlier ones have happened.
      while (events.length - notYetOccurred.length <= index) await notYetOccurred.shift()?.();
      const { source, body, occur: _, ...options } = event;
      const { status, outcome, reason } = await control.send(source, body, options, `event-${index + 1}`);
      if (outcome === 'rejected') throw new UserError(`testSchedules: events[${index}] was rejected: ${reason}`);
      if (status >= 300) unacknowledged.push(index);
    }
    await receiver.advance(0);
  }

  control.interference = {
    warn,
    async at(point, { source, eventId }) {
      const reached = { point, source, eventId };
      const key = JSON.stringify(reached);
      const isDue = !faults.has(key) && key === JSON.stringify(fault);
      // Holding the last event would repeat the schedule without a fault.
      if (point !== 'before-transaction' || waiting.length > 0 || control.hasDueMessage()) faults.set(key, reached);
      if (!isDue) return 'continue';
      report(`${nameOf(source, eventId)} ${FAULT_TEXT[point]}`);
      if (point !== 'before-transaction') return 'crash';
      // Its error is rethrown below, where it cannot pass for a failure of the held attempt.
      nested = deliver(waiting.shift());
      await nested.catch(() => {});
      return 'continue';
    },
  };
  while (waiting.length > 0) await deliver(waiting.shift());
  for (let retries = 0; unacknowledged.length > 0 && retries < MAX_RETRIES; retries += 1) {
    await receiver.advance(RETRY_MS);
    for (const index of unacknowledged.splice(0)) await deliver(index);
  }
  await receiver.drain();
  await nested;
  control.interference = undefined;
  report();
  return { steps, faults: [...faults.values()] };
}

const nameOf = (source: string, id: string): string => (source === OUTBOX_SOURCE ? `The consumer of ${id}` : id);
