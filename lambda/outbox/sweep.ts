/**
 * Sends overdue outbox messages, whether or not the stream reported them. The stream alone is not enough: it keeps
 * records for 24 hours, and retrying a bad one would block its shard.
 *
 * The outbox table is the only source of truth for unsent messages. It is normally almost empty, so the sweep scans all
 * of it. A row that cannot be sent gets a later due time or is marked as stuck, so it does not block the next run. A
 * run that runs out of time has settled every row that it reached, and the next one starts a minute later.
 * An index of due messages would avoid the scan, but cost a write for each message.
 */

import type { OutboxRow, PendingMessage } from '../core/outbox/outbox-row.ts';
import type { Invocation } from '../core/ports.ts';
import { between, type DurationMs, type EpochMs, milliseconds, plus } from '../core/time.ts';
import { type SendDeps, sendPending } from './send-pending.ts';

export interface SweepDeps extends SendDeps {
  /** How long a message is left to the stream before the sweep sends it. */
  readonly after: DurationMs;
}

/** With less time left, the run ends and leaves the remaining rows to the next one. */
const TIME_TO_END_MS = 5000;

/**
 * The number of 1 MB scan pages that a run holds at once. They contain more messages than a run has time to send, and
 * use a small part of its memory.
 */
const PAGES_PER_GROUP = 16;

export interface SweepResult {
  /** The number of due messages that were sent, postponed or marked as stuck. */
  readonly due: number;
  /** `false` when time ran out before the last row. */
  readonly complete: boolean;
}

export async function sweep(deps: SweepDeps, invocation: Pick<Invocation, 'endsAt'>): Promise<SweepResult> {
  const now = deps.clock.now();
  let oldest = 0;
  let stuck = 0;
  let due = 0;
  let complete = true;
  const until = plus(invocation.endsAt, -TIME_TO_END_MS);
  for await (const rows of groupPages(deps.store.pages())) {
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

/** Groups pages, because a scan is unordered and messages can be sorted only among those that were read together. */
async function* groupPages(
  pages: AsyncIterable<readonly OutboxRow[]>,
): AsyncGenerator<readonly OutboxRow[], void, undefined> {
  let buffered: (readonly OutboxRow[])[] = [];
  for await (const page of pages) {
    buffered.push(page);
    if (buffered.length < PAGES_PER_GROUP) continue;
    yield buffered.flat();
    buffered = [];
  }
  yield buffered.flat();
}

const isDue = (message: PendingMessage, now: EpochMs, after: DurationMs): boolean => message.dueAt + after <= now;

async function setAside(deps: SweepDeps, { id, reason }: Extract<OutboxRow, { kind: 'unreadable' }>): Promise<void> {
  deps.telemetry.warn('an outbox row cannot be read, and is marked as stuck', { id, reason });
  await deps.store.setAside(id);
}
