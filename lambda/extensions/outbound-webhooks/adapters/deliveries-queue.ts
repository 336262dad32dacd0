import type { SQSClient } from '@aws-sdk/client-sqs';
import { toMessageBody } from '../../../adapters/sqs/message-body.ts';
import {
  type BatchMessage,
  type SendResult,
  sendBatch,
  sizeOf,
  textAttributes,
  toBatches,
} from '../../../adapters/sqs/send-batch.ts';
import { sha256Hex } from '../../../core/inbox/inbox-key.ts';
import { tenantOfKey } from '../../../core/inbox/tenant-keys.ts';
import type { OutboxMessage } from '../../../core/outbox/outbox-row.ts';
import { fairGroupOf } from '../../../core/queue/fair-group.ts';
import { hashedGroupOf } from '../../../core/queue/fifo-group.ts';

/** A message for one target. */
export interface AddressedMessage extends OutboxMessage {
  readonly target: string;
  /** The outbox message's attribute `createdAt`, which tells a replay's copy from the first one. */
  readonly committedAt?: string | undefined;
}

export type DeliveriesQueue = ReturnType<typeof createDeliveriesQueue>;

/** The deliveries queue, which holds one message per target. It is a FIFO queue if the outbox queue is. */
export const createDeliveriesQueue = (
  client: Pick<SQSClient, 'send'>,
  { url, isFifo }: { readonly url: string; readonly isFifo: boolean },
) => ({
  /** Sends any number of messages in batches. See {@link sendBatch} for the results. */
  async send(messages: readonly AddressedMessage[]): Promise<readonly SendResult[]> {
    const results: SendResult[] = [];
    for (const batch of toBatches(
      messages.map((message) => toMessage(message, isFifo)),
      sizeOf,
    )) {
      results.push(...(await sendBatch(client, url, batch)));
    }
    return results;
  },
});

const toMessage = (
  { id, topic, payload, group, target, committedAt = '' }: AddressedMessage,
  isFifo: boolean,
): BatchMessage => ({
  MessageBody: toMessageBody(payload),
  MessageAttributes: textAttributes({ id, topic, group, target }),
  MessageGroupId: fairGroupOf(target),
  // The IDs are hashed, as in the outbox queue. Each target has its own groups, so that one cannot block another.
  // Target names contain no `#`.
  ...(isFifo && {
    MessageDeduplicationId: sha256Hex(`${target}#${committedAt}#${id}`),
    MessageGroupId: hashedGroupOf(
      group === undefined ? `${target}#id#${id}` : `${target}#group#${group}`,
      tenantOfKey(id),
    ),
  }),
});
