import { SendMessageCommand, type SQSClient } from '@aws-sdk/client-sqs';
import { toMessageBody } from '../../lambda/adapters/sqs/message-body.ts';
import { readDepth } from '../../lambda/adapters/sqs/queue-depth.ts';
import { textAttributes } from '../../lambda/adapters/sqs/send-batch.ts';
import type { SourceName } from '../../lambda/core/inbox/tenant-keys.ts';
import type { FairGroup } from '../../lambda/core/queue/fair-group.ts';
import { withExplainedErrors } from './explain-error.ts';

/** A message to send to a queue. */
export interface OutgoingMessage {
  readonly body: string;
  readonly attributes: Readonly<Record<string, string>>;
  /** Set only for a FIFO queue. */
  readonly fifo: { readonly groupId: string; readonly deduplicationId: string } | undefined;
  /** The message group in a standard queue. With fair queues, one group's backlog does not delay the others. */
  readonly group?: SourceName | FairGroup;
}

export type OperatorQueue = ReturnType<typeof createOperatorQueue>;

export interface SqsQueue {
  readonly client: Pick<SQSClient, 'send'>;
  readonly url: string;
  readonly isLocal: boolean;
}

/** Queue operations for operator commands. Every method throws a UserError if SQS fails. */
export function createOperatorQueue({ client, url, isLocal }: SqsQueue) {
  const ask = <T>(action: string, call: () => Promise<T>): Promise<T> =>
    withExplainedErrors({ service: 'sqs', action, resource: `queue ${nameOfQueue(url)}`, isLocal }, call);

  return {
    /** The approximate number of messages, including delayed ones and those in flight. */
    depth: () => ask('GetQueueAttributes', () => readDepth(client, url)),
    /** Resolves once SQS has stored the message. */
    send: ({ body, attributes, fifo, group }: OutgoingMessage): Promise<void> =>
      ask('SendMessage', async () => {
        await client.send(
          new SendMessageCommand({
            QueueUrl: url,
            MessageBody: toMessageBody(body),
            MessageAttributes: textAttributes(attributes),
            ...(fifo === undefined
              ? { MessageGroupId: group }
              : { MessageGroupId: fifo.groupId, MessageDeduplicationId: fifo.deduplicationId }),
          }),
        );
      }),
  };
}

export const nameOfQueue = (url: string): string => url.slice(url.lastIndexOf('/') + 1);
