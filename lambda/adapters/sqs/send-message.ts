import { SendMessageCommand, type SQSClient } from '@aws-sdk/client-sqs';
import { queueUnavailable } from '../queue-unavailable.ts';
import type { BatchMessage } from './send-batch.ts';

/** Resolves once SQS has stored the message. @throws OncehookError `QUEUE_UNAVAILABLE` */
export async function sendMessage(client: Pick<SQSClient, 'send'>, url: string, message: BatchMessage): Promise<void> {
  try {
    await client.send(new SendMessageCommand({ ...message, QueueUrl: url }));
  } catch (error) {
    throw queueUnavailable('send', error);
  }
}
