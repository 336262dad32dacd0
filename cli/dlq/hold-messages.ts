/**
 * Iterates over the messages of a queue. SQS cannot list messages, so each one is received, which hides it from other
 * consumers. That also ensures that each message is seen once. Messages that were not removed are made visible again at
 * the end, even after an error. If the process crashes, they reappear when their visibility timeout ends.
 */

import type { QueueMessage } from '../../lambda/core/queue/queue-message.ts';
import { type DurationMs, seconds } from '../../lambda/core/time.ts';
import type { OperatorQueue } from '../aws/operator-queue.ts';
import type { Context } from '../context.ts';

/** The visibility timeout: long enough to read thousands of messages, and short enough to wait out after a crash. */
export const READ_VISIBILITY_TIMEOUT: DurationMs = seconds(300);

export interface HeldMessages {
  /** Returns up to ten more messages, or none at the end of the queue or after an interruption. */
  next(): Promise<readonly QueueMessage[]>;
  /** Deletes a message that `next` returned. @throws UserError if it may still be in the queue. */
  remove(message: QueueMessage): Promise<void>;
}

export interface HoldOptions {
  readonly hide: DurationMs;
  readonly interruption: AbortSignal;
  /** Called if messages could not be made visible again at the end. */
  readonly onHidden: (count: number, reason: string) => void;
}

/** @throws any error of `work`, and UserError if SQS fails. */
export async function holdMessages<T>(
  queue: OperatorQueue,
  { hide, interruption, onHidden }: HoldOptions,
  work: (held: HeldMessages) => Promise<T>,
): Promise<T> {
  const seen = new Set<string>();
  const held = new Map<string, QueueMessage>();
  try {
    return await work({
      async next() {
        if (interruption.aborted) return [];
        const received = await queue.receive(hide);
        // Keep the latest receipt handle, because an earlier one for the same message may no longer be valid. Drop the
        // body, because the bodies of a long queue would exhaust memory.
        for (const message of received) held.set(message.messageId, { ...message, body: '' });
        // Messages reappear if the command outlasts their visibility timeout, so skip those already seen. A batch
        // without a new message ends the iteration.
        const fresh = received.filter(({ messageId }) => !seen.has(messageId));
        for (const { messageId } of fresh) seen.add(messageId);
        return fresh;
      },
      async remove(message) {
        await queue.remove(held.get(message.messageId) ?? message);
        held.delete(message.messageId);
      },
    });
  } finally {
    const left = [...held.values()];
    const reason = left.length === 0 ? undefined : await queue.release(left);
    if (reason !== undefined) onHidden(left.length, reason);
  }
}

/** Holds the messages of a DLQ while `work` reads them. Ctrl-C stops it between messages. */
export const holdDeadLetters = <T>(
  dlq: OperatorQueue,
  hide: DurationMs,
  { terminal, untilInterrupted }: Pick<Context, 'terminal' | 'untilInterrupted'>,
  work: (held: HeldMessages, interruption: AbortSignal) => Promise<T>,
): Promise<T> =>
  untilInterrupted((interruption) =>
    holdMessages(
      dlq,
      {
        hide,
        interruption,
        onHidden: (count, reason) =>
          terminal.note(`note: ${count} messages stay hidden for up to ${hide / 60_000} min: ${reason}`),
      },
      (held) => work(held, interruption),
    ),
  );
