import { expect, it } from 'vitest';
import { createOutboxQueue } from '../../../lambda/adapters/sqs/outbox-queue.ts';
import { plus } from '../../../lambda/core/time.ts';
import { CONFIG } from '../../support/config.ts';
import { T0 } from '../../support/manual-clock.ts';

it("a FIFO outbox deduplicates a message that is sent again, but not a replay's copy", async () => {
  const ids: string[] = [];
  const send = async ({ input }: { input: { Entries: { Id: string; MessageDeduplicationId: string }[] } }) => {
    ids.push(...input.Entries.map((entry) => entry.MessageDeduplicationId));
    return { Successful: input.Entries };
  };
  const queue = createOutboxQueue({ send: send as never }, { url: `${CONFIG.outboxQueueUrl}.fifo`, isFifo: true });
  const message = { id: 'shop#e1#1', topic: 'receipt', payload: '{}', group: 'g', state: 'new', attempts: 0 } as const;

  for (const createdAt of [T0, T0, plus(T0, 1)]) await queue.send([{ ...message, createdAt, dueAt: createdAt }]);

  expect(ids.map((id) => ids.indexOf(id))).toEqual([0, 0, 2]);
});
