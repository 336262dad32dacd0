/**
 * Deliver: a message of the outbox queue, to every target that wants it.
 *
 * There are two hops, so that a target that is slow or down repeats nothing at the others. A message of the outbox
 * queue is split into one message a target, on the deliveries queue, and is done when SQS has them all. There each is
 * posted, and tried again, on its own.
 *
 * A crash between the two repeats a split, and one between a target's answer and the deletion repeats a request. Both
 * have the same Idempotency-Key as before, by which the target knows a copy.
 */

import { createCircuitBreaker } from '../core/circuit-breaker.ts';
import type { OutboxMessage } from '../core/outbox/outbox-row.ts';
import type { Invocation } from '../core/ports.ts';
import type { MessageFate, QueueMessage } from '../core/queue/queue-message.ts';
import { milliseconds } from '../core/time.ts';
import type { DeliverDeps } from './deps.ts';
import { postMessage } from './post-message.ts';
import { splitMessage } from './split-message.ts';

export type Deliver = (message: QueueMessage, invocation: Invocation) => Promise<MessageFate>;

/** An unresponsive target is skipped for this many timeouts, so it takes at most a quarter of an instance's time. */
const SKIPPED_TIMEOUTS = 3;

/** What is kept here without being hidden comes again when its queue's time-out ends, and SQS parks it at last. */
export function createDeliver(deps: DeliverDeps): Deliver {
  const breakers = new Map(
    deps.targets.map(({ name, timeout }) => [
      name,
      createCircuitBreaker<string>(milliseconds(SKIPPED_TIMEOUTS * timeout)),
    ]),
  );
  return async (message, invocation) => {
    // There would be no time to hear the answer.
    if (invocation.signal.aborted) return 'keep';

    const sent = readOutboxMessage(message);
    if (sent === undefined) {
      deps.telemetry.warn('a message lacks the attributes of an outbox message', { sqsMessageId: message.messageId });
      return 'keep';
    }
    const { target } = message.attributes;
    return target === undefined
      ? splitMessage(deps, sent)
      : postMessage(deps, { ...sent, target }, message, invocation.signal, breakers.get(target));
  };
}

function readOutboxMessage({ attributes, body }: QueueMessage): OutboxMessage | undefined {
  const { id, topic, group } = attributes;
  return id === undefined || topic === undefined ? undefined : { id, topic, group, payload: body };
}
