import type { SQSClient } from '@aws-sdk/client-sqs';
import { mapConcurrently } from '../../core/chunks.ts';
import { OncehookError } from '../../core/errors.ts';
import type { BodyStore } from '../../core/ports.ts';
import type { Envelope } from '../../core/queue/envelope.ts';
import { createFirstGroups, waitingGroupOf } from '../../core/queue/event-group.ts';
import type { DurationMs } from '../../core/time.ts';
import { createEventMessages } from './event-message.ts';
import { sendBatch, toBatches } from './send-batch.ts';
import { sendMessage } from './send-message.ts';

/**
 * The longest message delay that SQS allows.
 * @see https://docs.aws.amazon.com/AWSSimpleQueueService/latest/APIReference/API_SendMessage.html
 */
const MAX_DELAY_SECONDS = 900;

/** The number of concurrent batch requests. It is enough to send a thousand events within a second. */
const BATCHES_AT_ONCE = 5;

type Client = Pick<SQSClient, 'send'>;

export type EventsQueue = ReturnType<typeof createEventsQueue>;
export type DeadLetters = ReturnType<typeof createDeadLetters>;

/**
 * The events queue. Its message groups stop the backlog of one source or tenant from delaying the others; see
 * `core/queue/event-group.ts`.
 *
 * @param bodies See {@link createEventMessages}.
 * @see https://docs.aws.amazon.com/AWSSimpleQueueService/latest/SQSDeveloperGuide/sqs-fair-queues.html
 */
export function createEventsQueue(client: Client, url: string, bodies?: Pick<BodyStore, 'put'>) {
  const toMessage = createEventMessages(bodies);
  const firstGroupOf = createFirstGroups();
  return {
    /**
     * Resolves once SQS has stored the event.
     *
     * @param delay How long the message stays invisible. It is capped at 15 minutes.
     * @throws OncehookError `QUEUE_UNAVAILABLE`
     */
    async send(envelope: Envelope, delay: DurationMs): Promise<void> {
      const DelaySeconds = Math.min(MAX_DELAY_SECONDS, Math.ceil(delay / 1000));
      const message = {
        MessageBody: await toMessage(envelope),
        DelaySeconds,
        MessageGroupId: waitingGroupOf(envelope),
      };
      await sendMessage(client, url, message);
    },
    /** Sends the events of one delivery, and returns whether each one was accepted. An AWS failure does not throw. */
    async sendAll(envelopes: readonly Envelope[]): Promise<readonly boolean[]> {
      try {
        const messages = await Promise.all(envelopes.map(toMessage));
        return await sendInBatches(client, url, messages, envelopes.map(firstGroupOf));
      } catch (error) {
        if (!(error instanceof OncehookError)) throw error;
        return envelopes.map(() => false);
      }
    },
  };
}

/** Sends parked events to the dead-letter queue. @param bodies See {@link createEventMessages}. */
export function createDeadLetters(client: Client, url: string, bodies?: Pick<BodyStore, 'put'>) {
  const toMessage = createEventMessages(bodies);
  return {
    /** Resolves once SQS has stored the event. @throws OncehookError `QUEUE_UNAVAILABLE` */
    async send(envelope: Envelope): Promise<void> {
      await sendMessage(client, url, { MessageBody: await toMessage(envelope) });
    },
  };
}

/** @param groups The group ID of each message. */
async function sendInBatches(
  client: Client,
  url: string,
  messages: readonly string[],
  groups: readonly string[],
): Promise<readonly boolean[]> {
  const batches = toBatches(messages.entries(), ([_, message]) => Buffer.byteLength(message));
  const results = await mapConcurrently(batches, BATCHES_AT_ONCE, (batch) =>
    sendBatch(
      client,
      url,
      batch.map(([n, body]) => ({ MessageBody: body, MessageGroupId: groups[n] })),
    ),
  );
  return results.flat().map(({ kind }) => kind === 'sent');
}
