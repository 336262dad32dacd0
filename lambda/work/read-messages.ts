import type { QueueMessage } from '../core/queue/queue-message.ts';
import { type EpochMs, epochMs } from '../core/time.ts';
import { valueAt } from '../core/unknown-value.ts';

/**
 * Parses the messages of an SQS event.
 *
 * @throws TypeError if the event is not from SQS. The invocation then fails, so no message is deleted.
 * @see https://docs.aws.amazon.com/lambda/latest/dg/with-sqs.html
 */
export function readMessages(event: unknown): readonly QueueMessage[] {
  const records = valueAt(event, ['Records']);
  if (!Array.isArray(records)) throw new TypeError('expected an SQS event');
  return records.map((record: unknown) => {
    const system = valueAt(record, ['attributes']);
    // Messages in a standard queue can have a group ID too, but there it identifies a tenant and does not imply
    // ordering.
    const groupId = text(valueAt(record, ['eventSourceARN'])).endsWith('.fifo')
      ? valueAt(system, ['MessageGroupId'])
      : undefined;
    const sequenceNumber = valueAt(system, ['SequenceNumber']);
    return {
      messageId: text(valueAt(record, ['messageId'])),
      receipt: text(valueAt(record, ['receiptHandle'])),
      body: text(valueAt(record, ['body'])),
      receives: Number(text(valueAt(system, ['ApproximateReceiveCount']))) || 1,
      sentAt: instant(valueAt(system, ['SentTimestamp'])),
      firstReceivedAt: instant(valueAt(system, ['ApproximateFirstReceiveTimestamp'])),
      groupId: typeof groupId === 'string' ? groupId : undefined,
      ...(typeof sequenceNumber === 'string' && { sequenceNumber }),
      attributes: attributesOf(valueAt(record, ['messageAttributes'])),
    };
  });
}

function attributesOf(given: unknown): Readonly<Record<string, string>> {
  if (typeof given !== 'object' || given === null) return {};
  return Object.fromEntries(
    Object.entries(given).flatMap(([name, attribute]) => {
      const value = valueAt(attribute, ['stringValue']);
      return typeof value === 'string' ? [[name, value]] : [];
    }),
  );
}

/** The name of the queue that an SQS event comes from, or the empty string for any other event. */
export const queueNameOf = (event: unknown): string =>
  text(valueAt(event, ['Records', '0', 'eventSourceARN'])).replace(/.*[:/]/, '');

const text = (value: unknown): string => (typeof value === 'string' ? value : '');

/** SQS sends timestamps as strings of epoch milliseconds. */
const instant = (value: unknown): EpochMs | undefined => {
  const digits = text(value);
  return /^\d{1,15}$/.test(digits) ? epochMs(Number(digits)) : undefined;
};
