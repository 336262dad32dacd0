/** A tick's ID assumes that a rule's `time` is never before its minute. AWS does not document that. */
import type { SQS } from '@aws-sdk/client-sqs';
import { ensure } from '../checklist.ts';
import type { Receiver } from '../receiver.ts';

const MINUTE_MS = 60_000;

/**
 * The rule also sends each of its events, unchanged, to the queue `Fired`.
 *
 * @param deployedAt A tick from around this time is not expected, because the queue's policy takes effect after the rule.
 */
export function checkSchedule(
  sqs: SQS,
  { waits, output, read }: Pick<Receiver, 'waits' | 'output' | 'read'>,
  deployedAt: number,
): Promise<string> {
  const QueueUrl = output('FiredQueueUrl');
  const fired = new Set<string>();

  async function takeAll(): Promise<void> {
    const { Messages: messages = [] } = await sqs.receiveMessage({
      QueueUrl,
      MaxNumberOfMessages: 10,
      WaitTimeSeconds: 2,
    });
    for (const { Body = '', ReceiptHandle } of messages) {
      fired.add(JSON.parse(Body).time);
      await sqs.deleteMessage({ QueueUrl, ReceiptHandle });
    }
    if (messages.length > 0) await takeAll();
  }

  // A receive can miss a message, and the newest tick may still be queued, so a gap is final only after the wait.
  return waits.forEffect(async () => {
    await takeAll();
    const times = [...fired].toSorted();
    const raw = `The rule's times were ${times.join(', ') || 'none'}.`;
    const settled = times.map((time) => Date.parse(time)).filter((at) => at > deployedAt + waits.holdMs);
    const minutes = settled.map((at) => Math.floor(at / MINUTE_MS));
    const [first = 0, last = 0] = [minutes[0], minutes.at(-1)];
    ensure(last > first, `The rule has not fired in two different minutes. ${raw}`);
    for (let minute = first; minute <= last; minute += 1) {
      const tick = new Date(minute * MINUTE_MS).toISOString();
      const count = (await read(`tick:${tick}`))?.['balance'] ?? 0;
      ensure(count === 1, `The tick ${tick} was applied ${count} times. ${raw}`);
    }
    return `${last - first + 1} consecutive ticks were each applied once. ${raw}`;
  });
}
