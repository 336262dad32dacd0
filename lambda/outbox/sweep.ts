/**
 * Sweep: what no queue has after a while is sent, whether or not the stream rang.
 *
 * The outbox table is the only authority on what has to be sent, and it is almost empty, so it is read as a
 * whole. A row that cannot be sent gets a later due time or is set aside, so the next run comes past it. A run that is
 * cut short by its time has settled every row it came to; the next begins anew a minute later.
 */

import type { OutboxRow, PendingMessage } from '../core/outbox/outbox-row.ts';
import type { Invocation } from '../core/ports.ts';
import { between, type DurationMs, type EpochMs, milliseconds, plus } from '../core/time.ts';
import { type SendDeps, sendPending } from './send-pending.ts';

export interface SweepDeps extends SendDeps {
  /** For so long a message is left to the stream. */
  readonly after: DurationMs;
}

/** Below this a run ends: what is left waits for the next. */
const TIME_TO_END_MS = 5000;

/** Pages of 1 MB that a run holds at once: more messages than it has the time to send, and little of its memory. */
const PAGES_IN_HAND = 16;

export interface Swept {
  /** Messages that were due and are settled, one way or the other. */
  readonly due: number;
  /** `false` when time ran out before the last row. */
  readonly complete: boolean;
}

export async function sweep(deps: SweepDeps, invocation: Pick<Invocation, 'endsAt'>): Promise<Swept> {
  const now = deps.clock.now();
  let oldest = 0;
  let stuck = 0;
  let due = 0;
  let complete = true;
  const until = plus(invocation.endsAt, -TIME_TO_END_MS);
  for await (const rows of handfuls(deps.store.pages())) {
    const messages: PendingMessage[] = [];
    for (const row of rows) {
      if (row.kind === 'unreadable' && !row.isStuck) await setAside(deps, row);
      if (row.kind === 'unreadable' || row.message.state === 'stuck') stuck += 1;
      else {
        oldest = Math.max(oldest, between(row.message.createdAt, now));
        if (isDue(row.message, now, deps.after)) messages.push(row.message);
      }
    }
    for await (const settled of sendPending(deps, messages, until)) due += settled.length;
    if (deps.clock.now() > until) {
      complete = false;
      break;
    }
  }
  deps.telemetry.swept(milliseconds(oldest), stuck);
  return { due, complete };
}

/** The table has its rows in no order, so those that should have one are read before the first is sent. */
async function* handfuls(
  pages: AsyncIterable<readonly OutboxRow[]>,
): AsyncGenerator<readonly OutboxRow[], void, undefined> {
  let inHand: (readonly OutboxRow[])[] = [];
  for await (const page of pages) {
    inHand.push(page);
    if (inHand.length < PAGES_IN_HAND) continue;
    yield inHand.flat();
    inHand = [];
  }
  yield inHand.flat();
}

const isDue = (message: PendingMessage, now: EpochMs, after: DurationMs): boolean => message.dueAt + after <= now;

async function setAside(deps: SweepDeps, { id, reason }: Extract<OutboxRow, { kind: 'unreadable' }>): Promise<void> {
  deps.telemetry.warn('an outbox row cannot be read and is set aside', { id, reason });
  await deps.store.setAside(id);
}
