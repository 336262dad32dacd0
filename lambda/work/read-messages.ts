import type { QueueMessage } from '../core/queue/queue-message.ts';
import { type EpochMs, epochMs } from '../core/time.ts';

/**
 * Parses the messages of an SQS event.
 *
 * @throws TypeError if the event is not from SQS. The invocation then fails, so no message is deleted.
 * @see https://docs.aws.amazon.com/lambda/latest/dg/with-sqs.html
 */
export function readMessages(event: unknown): readonly QueueMessage[] {
  const records = at(event, 'Records');
  if (!Array.isArray(records)) throw new TypeError('expected an SQS event');
  return records.map((record: unknown) => {
    const system = at(record, 'attributes');
    // Messages in a standard queue can have a group ID too, but there it identifies a tenant and does not imply
    // ordering.
    const groupId = text(at(record, 'eventSourceARN')).endsWith('.fifo') ? at(system, 'MessageGroupId') : undefined;
    const sequenceNumber = at(system, 'SequenceNumber');
    return {
      messageId: text(at(record, 'messageId')),
      receipt: text(at(record, 'receiptHandle')),
      body: text(at(record, 'body')),
      receives: Number(text(at(system, 'ApproximateReceiveCount'))) || 1,
      sentAt: instant(at(system, 'SentTimestamp')),
      firstReceivedAt: instant(at(system, 'ApproximateFirstReceiveTimestamp')),
      groupId: typeof groupId === 'string' ? groupId : undefined,
      ...(typeof sequenceNumber === 'string' && { sequenceNumber }),
      attributes: attributesOf(at(record, 'messageAttributes')),
    };
  });
}

function attributesOf(given: unknown): Readonly<Record<string, string>> {
  if (typeof given !== 'object' || given === null) return {};
  return Object.fromEntries(
    Object.entries(given).flatMap(([name, attribute]) => {
      const value = at(attribute, 'stringValue');
      return typeof value === 'string' ? [[name, value]] : [];
    }),
  );
}

/** The name of the queue that an SQS event comes from, or the empty string for any other event. */
export const queueNameOf = (event: unknown): string =>
  text(at(at(at(event, 'Records'), '0'), 'eventSourceARN')).replace(/.*[:/]/, '');

const at = (value: unknown, name: string): unknown =>
  typeof value === 'object' && value !== null && Object.hasOwn(value, name) ? Reflect.get(value, name) : undefined;

const text = (value: unknown): string => (typeof value === 'string' ? value : '');

/** SQS sends timestamps as strings of epoch milliseconds. */
const instant = (value: unknown): EpochMs | undefined => {
  const digits = text(value);
  return /^\d{1,15}$/.test(digits) ? epochMs(Number(digits)) : undefined;
};
