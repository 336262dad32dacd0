import type { SQSClient } from '@aws-sdk/client-sqs';
import { sha256Hex } from '../../core/inbox/inbox-key.ts';
import { tenantOfKey } from '../../core/inbox/tenant-keys.ts';
import { fifoGroupOf, type PendingMessage } from '../../core/outbox/outbox-row.ts';
import { fairGroupOf } from '../../core/queue/fair-group.ts';
import { toIso } from '../../core/time.ts';
import { toAttribute, toMessageBody } from './message-body.ts';
import { type BatchMessage, type SendResult, sendBatch, sizeOf, textAttributes, toBatches } from './send-batch.ts';

export type OutboxQueue = ReturnType<typeof createOutboxQueue>;

/** The outbox queue in SQS. */
export const createOutboxQueue = (
  client: Pick<SQSClient, 'send'>,
  { url, isFifo }: { readonly url: string; readonly isFifo: boolean },
) => ({
  /** Whether the queue preserves the order of messages within a group. */
  isFifo,
  /**
   * Splits messages into batches, like {@link toBatches}. For a FIFO queue, a batch has at most one message per group.
   * A batch can fail partially, which would let a later message overtake an earlier one.
   *
   * A message with an invalid attribute is treated like an oversized one, so that it cannot fail a request that has others.
   */
  toBatches: (messages: readonly PendingMessage[]): readonly (readonly PendingMessage[])[] =>
    toBatches(
      messages,
      (message) => (hasValidAttributes(message) ? sizeOf(toMessage(message, isFifo)) : Infinity),
      ({ group }, batch) => !isFifo || group === undefined || batch.every((earlier) => earlier.group !== group),
    ),
  /** Sends one batch. See {@link sendBatch}. */
  send: (messages: readonly PendingMessage[]): Promise<readonly SendResult[]> =>
    sendBatch(
      client,
      url,
      messages.map((message) => toMessage(message, isFifo)),
    ),
});

/** Any of these can come from a payload, whose sender may have put a control character in it. */
const hasValidAttributes = ({ id, topic, group = '' }: PendingMessage): boolean =>
  [id, topic, group].every((text) => toAttribute(text) === text);

const toMessage = ({ id, topic, payload, createdAt, group }: PendingMessage, isFifo: boolean): BatchMessage => ({
  MessageBody: toMessageBody(payload),
  // `createdAt` is the commit time, so it is the same every time the message is sent. Consumers use it to determine the
  // message's age.
  MessageAttributes: textAttributes({ id, topic, createdAt: toIso(createdAt), group, tenant: tenantOfKey(id) }),
  MessageGroupId: fairGroupOf(topic),
  // The values are hashed, because SQS limits these IDs to 128 characters from a restricted set.
  // A replay reuses `id`, so without `createdAt`, SQS would drop its copy for five minutes after the first.
  ...(isFifo && {
    MessageDeduplicationId: sha256Hex(`${createdAt}#${id}`),
    MessageGroupId: fifoGroupOf({ id, group }),
  }),
});
