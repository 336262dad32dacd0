import { GetQueueAttributesCommand, type SQSClient } from '@aws-sdk/client-sqs';

const DEPTHS = [
  'ApproximateNumberOfMessages',
  'ApproximateNumberOfMessagesNotVisible',
  'ApproximateNumberOfMessagesDelayed',
] as const;

/** The approximate number of messages in a queue, including delayed ones and those in flight. */
export async function readDepth(client: Pick<SQSClient, 'send'>, url: string): Promise<number> {
  const { Attributes: attributes = {} } = await client.send(
    new GetQueueAttributesCommand({ QueueUrl: url, AttributeNames: [...DEPTHS] }),
  );
  return DEPTHS.reduce((sum, name) => sum + Number(attributes[name] ?? 0), 0);
}
