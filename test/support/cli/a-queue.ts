import { createOperatorQueue, type OutgoingMessage } from '../../../cli/aws/operator-queue.ts';
import type { ManualClock } from '../manual-clock.ts';
import { createMemoryQueues, type MemoryQueues } from '../memory-queues.ts';

export type AQueue = ReturnType<typeof queueIn>;

/** A queue in an in-memory SQS of its own. */
export const aQueue = (clock: ManualClock, isFifo = false): AQueue =>
  queueIn(createMemoryQueues(clock), `https://sqs.example/queue${isFifo ? '.fifo' : ''}`);

/** The CLI's queue adapter on the in-memory SQS. `sent` records every message sent through it. */
export function queueIn(queues: MemoryQueues, url: string) {
  const adapter = createOperatorQueue({ client: queues.client, url, isLocal: false });
  const sent: OutgoingMessage[] = [];
  const queue = {
    url,
    depth: async () => queues.messages(url).length,
    get stored() {
      return queues.messages(url).map(({ id, ...message }) => ({ messageId: id, ...message }));
    },
    sent,
    /** Called before each send, and before a dead letter is deleted. If it throws, the request fails with that error. */
    before: (_action: 'send' | 'remove'): void => {},
    put: (body: string, attributes: Readonly<Record<string, string>> = {}, groupId?: string): string =>
      queues.put(url, body, attributes, groupId),
    /** The IDs of the messages that are currently visible. */
    visible: (): readonly string[] => queues.visible(url).map(({ id }) => id),
    /** Hides the next message, as a keeper does that has yet to store it. */
    hideNext: (hideMs = 300_000): void => void queues.receive(url, hideMs),
    async send(message: OutgoingMessage): Promise<void> {
      queue.before('send');
      await adapter.send(message);
      sent.push(message);
    },
    remove(messageId: string): void {
      queue.before('remove');
      queues.delete(url, messageId);
    },
  };
  return queue;
}
