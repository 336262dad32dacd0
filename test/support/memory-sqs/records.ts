/** The forms in which a receiver sees a message of the in-memory SQS. */
import type { Message as SdkMessage } from '@aws-sdk/client-sqs';
import type { QueueMessage } from '../../../lambda/core/queue/queue-message.ts';
import { epochMs } from '../../../lambda/core/time.ts';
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

/** Converts an entry of the `ReceiveMessage` response to the form in which a function reads it. */
export const fromSdkMessage = ({ Attributes: system = {}, ...message }: SdkMessage, url: string): QueueMessage => ({
  messageId: message.MessageId ?? '',
  receipt: message.ReceiptHandle ?? '',
  body: message.Body ?? '',
  receives: Number(system.ApproximateReceiveCount),
  sentAt: epochMs(Number(system.SentTimestamp)),
  firstReceivedAt: undefined,
  groupId: url.endsWith('.fifo') ? system.MessageGroupId : undefined,
  attributes: Object.fromEntries(
    Object.entries(message.MessageAttributes ?? {}).map(([name, { StringValue = '' }]) => [name, StringValue]),
  ),
});
