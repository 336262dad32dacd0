import type { OutboxMessage } from '../core/outbox/outbox-row.ts';
import type { MessageOutcome } from '../core/queue/queue-message.ts';
import type { DeliverDeps } from './deps.ts';

/**
 * Queues one copy of the message for each target that subscribes to its topic. It is done once SQS has accepted all of
 * them.
 */
export async function splitMessage(
  { targets, deliveries, telemetry }: DeliverDeps,
  message: OutboxMessage,
): Promise<MessageOutcome> {
  const wanting = targets.filter(({ topics }) => topics === undefined || topics.includes(message.topic));
  if (wanting.length === 0) {
    telemetry.unwanted(message);
    return 'done';
  }

  const results = await deliveries.send(wanting.map(({ name }) => ({ ...message, target: name })));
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
