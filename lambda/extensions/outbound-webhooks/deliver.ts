/**
 * Delivers outbox messages to every target that subscribes to their topic.
 *
 * Delivery takes two hops, so that retries for a slow or unavailable target repeat nothing at the others. First, a
 * message from the outbox queue is split into one message per target on the deliveries queue, and is deleted once SQS
 * has accepted all of them. Each of those is then posted and retried independently.
 *
 * A crash before the first deletion repeats the split, and a crash between a target's response and the second deletion
 * repeats the request. Both keep the same `Idempotency-Key`, by which the target recognizes the duplicate.
 */

import { createCircuitBreaker } from '../../core/circuit-breaker.ts';
import type { OutboxMessage } from '../../core/outbox/outbox-row.ts';
import type { Invocation } from '../../core/ports.ts';
import type { MessageOutcome, QueueMessage } from '../../core/queue/queue-message.ts';
import { milliseconds } from '../../core/time.ts';
import type { DeliverDeps } from './deps.ts';
import { postMessage } from './post-message.ts';

export type Deliver = (message: QueueMessage, invocation: Invocation) => Promise<MessageOutcome>;

/**
 * After a timeout, a target is skipped for this multiple of its timeout, so that an unresponsive target takes at most a
 * quarter of an instance's time.
 */
const SKIPPED_TIMEOUTS = 3;

/**
 * Creates the message handler of the deliver function. If it returns `keep` without setting a delay, SQS redelivers the
 * message after the queue's visibility timeout, and eventually moves it to the DLQ.
 */
export function createDeliver(deps: DeliverDeps): Deliver {
  const breakers = new Map(
    deps.targets.map(({ name, timeout }) => [
      name,
      createCircuitBreaker<string>(milliseconds(SKIPPED_TIMEOUTS * timeout)),
    ]),
  );
  return async (message, invocation) => {
    // There is no time left to wait for a response.
    if (invocation.signal.aborted) return 'keep';

    const sent = readOutboxMessage(message);
    if (sent === undefined) {
      deps.telemetry.warn('a message lacks the attributes of an outbox message', { sqsMessageId: message.messageId });
      return 'keep';
    }
    const { target, createdAt } = message.attributes;
    return target === undefined
      ? splitMessage(deps, sent, createdAt)
      : postMessage(deps, { ...sent, target }, message, invocation.signal, breakers.get(target));
  };
}

function readOutboxMessage({ attributes, body }: QueueMessage): OutboxMessage | undefined {
  const { id, topic, group } = attributes;
  return id === undefined || topic === undefined ? undefined : { id, topic, group, payload: body };
}

/**
 * Queues one copy of the message for each target that subscribes to its topic. It is done once SQS has accepted all of
 * them.
 */
async function splitMessage(
  { targets, deliveries, telemetry }: DeliverDeps,
  message: OutboxMessage,
  committedAt: string | undefined,
): Promise<MessageOutcome> {
  const wanting = targets.filter(({ topics }) => topics === undefined || topics.includes(message.topic));
  if (wanting.length === 0) {
    telemetry.unwanted(message);
    return 'done';
  }

  const results = await deliveries.send(wanting.map(({ name }) => ({ ...message, target: name, committedAt })));
  const missed = wanting.flatMap(({ name }, n) => {
    const result = results[n];
    return result?.kind === 'sent' ? [] : [`${name}: ${result?.reason ?? 'no result'}`];
  });
  if (missed.length === 0) return 'done';

  telemetry.warn('a message could not be queued for every target', {
    messageId: message.id,
    topic: message.topic,
    reason: missed.join(', '),
  });
  return 'keep';
}
