/** The forms in which a receiver sees a message of the in-memory SQS. */
import type { Message } from './queues.ts';

/** The receipt handle of a message's latest receive. */
export const receiptOf = ({ id, receives }: Message): string => `${id}/${receives}`;

/** Converts texts to the message attributes of the SQS API. */
export const toAttributes = (texts: Message['attributes']) =>
  Object.fromEntries(Object.entries(texts).map(([name, StringValue]) => [name, { DataType: 'String', StringValue }]));

const systemAttributesOf = (message: Message): Readonly<Record<string, string>> => ({
  ApproximateReceiveCount: String(message.receives),
  SentTimestamp: String(message.sentAt),
  ApproximateFirstReceiveTimestamp: String(message.firstReceivedAt),
  ...(message.groupId === undefined ? {} : { MessageGroupId: message.groupId }),
});

/** Converts a message to an entry of the `ReceiveMessage` response. */
export const toSdkMessage = (message: Message) => ({
  MessageId: message.id,
  ReceiptHandle: receiptOf(message),
  Body: message.body,
  Attributes: systemAttributesOf(message),
  MessageAttributes: toAttributes(message.attributes),
});

/** Converts a message to a record of Lambda's SQS event. */
export const toRecord = (url: string) => (message: Message) => ({
  messageId: message.id,
  receiptHandle: receiptOf(message),
  eventSourceARN: url,
  body: message.body,
  attributes: systemAttributesOf(message),
  messageAttributes: Object.fromEntries(
    Object.entries(message.attributes).map(([name, stringValue]) => [name, { dataType: 'String', stringValue }]),
  ),
});
