import { expect, it } from 'vitest';
import { processBatch } from '../../../lambda/work/process-batch.ts';
import { readMessages } from '../../../lambda/work/read-messages.ts';

const recordsOf = (queueName: string) => ({
  Records: ['1', '2'].map((messageId) => ({
    messageId,
    eventSourceARN: `arn:aws:sqs:us-east-1:000000000000:${queueName}`,
    attributes: { MessageGroupId: 'shop' },
  })),
});

it.each([
  ['in a FIFO queue is skipped after a failed message of its group', 'outbox.fifo', ['1']],
  ['in a standard queue is processed after a failed message of its group', 'events', ['1', '2']],
])('in processBatch, a message %s', async (_what, queueName, settled) => {
  const seen: string[] = [];

  const { batchItemFailures } = await processBatch(readMessages(recordsOf(queueName)), async ({ messageId }) => {
    seen.push(messageId);
    return 'keep';
  });

  expect(seen).toEqual(settled);
  expect(batchItemFailures).toHaveLength(2);
});
