/**
 * Sends pending outbox messages to SQS, and then deletes or updates each one's row.
 *
 * A row is deleted only after SQS has accepted its message. A crash between the two sends the message again with the
 * same ID, by which consumers deduplicate it. A failure is recorded on the row and left to the sweep, so that one bad
 * message never blocks the others.
 *
 * With a FIFO queue, the later messages of a failed message's group in the same call are postponed until its retry.
 * Order is not guaranteed beyond that: the stream may report a later message first, and a message that arrives while
 * another waits is sent at once.
 *
 * Every write has the condition `createdAtMs = :seen`. An operator's replay of the event may have rewritten the row
 * meanwhile, and the new message must be sent too.
 */

import type { OutboxStore } from '../adapters/dynamodb/outbox-store.ts';
import type { OutboxQueue } from '../adapters/sqs/outbox-queue.ts';
import type { SendResult } from '../adapters/sqs/send-batch.ts';
import { assertNever } from '../core/assert-never.ts';
import { numberOfMessage } from '../core/inbox/inbox-key.ts';
import { fifoGroupOf, MAX_SEND_ATTEMPTS, type PendingMessage } from '../core/outbox/outbox-row.ts';
import type { Clock, OutboxTelemetry } from '../core/ports.ts';
import { CONSUMED_TOPIC, isSyntheticMessage } from '../core/self-test.ts';
import { between, type DurationMs, type EpochMs, hours, milliseconds, plus, seconds } from '../core/time.ts';

export interface SendDeps {
  readonly store: OutboxStore;
  readonly queue: OutboxQueue;
  readonly clock: Pick<Clock, 'now'>;
  readonly telemetry: OutboxTelemetry;
}

/**
 * Sends messages in commit order, and yields each settled batch. No batch starts after `until`.
 *
 * @throws The store's errors. Later messages are then left untouched.
 */
export async function* sendPending(
  deps: SendDeps,
  messages: readonly PendingMessage[],
  until: EpochMs,
): AsyncGenerator<readonly PendingMessage[], void, undefined> {
  /** The FIFO groups that have a failed message, with the time of its retry. */
  const held = new Map<string, EpochMs>();
  const heldUntil = (message: PendingMessage): EpochMs | undefined =>
    message.group === undefined ? undefined : held.get(fifoGroupOf(message));
  for (const batch of deps.queue.toBatches(messages.toSorted(byCommit))) {
    if (deps.clock.now() > until) return;
    const ready = batch.filter((message) => heldUntil(message) === undefined && !isWithheld(message));
    const results = ready.length === 0 ? [] : await deps.queue.send(ready);
    await Promise.all(
      batch.map(async (message) => {
        if (isWithheld(message)) return deps.store.remove(message);
        const { group, attempts } = message;
        const behind = heldUntil(message);
        if (behind !== undefined) return deps.store.postpone(message, { state: 'retry', attempts, dueAt: behind });
        const dueAgain = await settle(deps, message, results[ready.indexOf(message)] ?? UNMENTIONED);
        if (dueAgain !== undefined && group !== undefined && deps.queue.isFifo)
          held.set(fifoGroupOf(message), dueAgain);
      }),
    );
    yield batch;
  }
}

/**
 * Whether a message is a synthetic one from `doctor --deep` that must not be sent, because an external consumer or an
 * outbound target could receive it.
 */
const isWithheld = ({ id, topic }: PendingMessage): boolean => isSyntheticMessage(id) && topic !== CONSUMED_TOPIC;

const UNMENTIONED: SendResult = { kind: 'not-sent', reason: 'missing from the SQS response' };

/** Sorts by commit time, and within a commit by message number. */
const byCommit = (one: PendingMessage, other: PendingMessage): number =>
  one.createdAt - other.createdAt || numberOfMessage(one.id) - numberOfMessage(other.id);

const FIRST_WAIT = seconds(5);
const MAX_WAIT = hours(1);

/** The delay after this many failed sends. It doubles, up to an hour. */
const waitAfter = (attempts: number): DurationMs => milliseconds(Math.min(MAX_WAIT, FIRST_WAIT * 2 ** (attempts - 1)));

/** @returns The time of the message's retry, if it has one. */
async function settle(deps: SendDeps, message: PendingMessage, result: SendResult): Promise<EpochMs | undefined> {
  const now = deps.clock.now();
  switch (result.kind) {
    case 'sent':
      deps.telemetry.messageSent(message, between(message.createdAt, now));
      await deps.store.remove(message);
      return undefined;
    case 'not-sent':
    case 'refused': {
      const attempts = message.attempts + 1;
      const isStuck = result.kind === 'refused' || attempts >= MAX_SEND_ATTEMPTS;
      deps.telemetry.messageNotSent(message, result.reason, isStuck);
      const dueAt = plus(now, waitAfter(attempts));
      await deps.store.postpone(message, { state: isStuck ? 'stuck' : 'retry', attempts, dueAt });
      return isStuck ? undefined : dueAt;
    }
    default:
      return assertNever(result);
  }
}
