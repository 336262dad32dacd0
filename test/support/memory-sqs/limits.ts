/**
 * The limits that the in-memory SQS enforces. They are not imported from the product, so that a wrong constant there
 * fails a test.
 *
 * @see https://docs.aws.amazon.com/AWSSimpleQueueService/latest/SQSDeveloperGuide/quotas-messages.html
 */
import type { SendMessageCommandInput } from '@aws-sdk/client-sqs';
import { isFifo } from './queues.ts';

export type SentMessage = Omit<SendMessageCommandInput, 'QueueUrl'>;

export const MAX_BATCH_ENTRIES = 10;
export const MAX_HIDDEN_SECONDS = 12 * 3600;
/** The limit for one message, and for the sum of a batch. */
export const MAX_BYTES = 1024 * 1024;
const MAX_DELAY_SECONDS = 900;
const MAX_ATTRIBUTES = 10;
const FORBIDDEN_CHARACTER = /[^\t\n\r\u0020-\ud7ff\ue000-\ufffd\u{10000}-\u{10ffff}]/u;
/** A message group ID or a deduplication ID: up to 128 ASCII letters, digits and punctuation marks. */
const ID = /^[!-~]{1,128}$/;

/** An error response. As in the SDK, `name` is the error code. */
export class SqsError extends Error {
  constructor(name: string, message: string) {
    super(message);
    this.name = name;
  }
}

export const invalid = (message: string): SqsError => new SqsError('InvalidParameterValue', message);

export function requireRange(name: string, value: number | undefined, least: number, most: number): number {
  if (value === undefined) throw new SqsError('MissingParameter', `${name} is required`);
  if (Number.isInteger(value) && value >= least && value <= most) return value;
  throw invalid(`${name} must be an integer from ${least} to ${most}, but is ${value}`);
}

/** A message's size: its body, plus each attribute's name, type and value. */
export const bytesOf = ({ MessageBody: body = '', MessageAttributes: attributes = {} }: SentMessage): number =>
  Object.entries(attributes).reduce(
    (sum, [name, { DataType: type, StringValue: value }]) => sum + Buffer.byteLength(`${name}${type}${value}`),
    Buffer.byteLength(body),
  );

export function requireValidMessage(url: string, message: SentMessage): void {
  const { MessageBody: body = '', MessageGroupId: groupId, MessageDeduplicationId: deduplicationId } = message;
  const attributes = Object.values(message.MessageAttributes ?? {});
  if (body === '') throw new SqsError('MissingParameter', 'MessageBody is required');
  if (FORBIDDEN_CHARACTER.test(body)) throw new SqsError('InvalidMessageContents', 'the body has an invalid character');
  if (bytesOf(message) > MAX_BYTES) throw invalid(`a message must not exceed ${MAX_BYTES} bytes`);
  requireRange('the number of attributes', attributes.length, 0, MAX_ATTRIBUTES);
  if (attributes.some(({ DataType: type, StringValue: value = '' }) => type === undefined || value === '')) {
    throw invalid('an attribute must have a type and a value');
  }
  requireRange('DelaySeconds', message.DelaySeconds ?? 0, 0, isFifo(url) ? 0 : MAX_DELAY_SECONDS);
  if ([groupId, deduplicationId].some((id) => id !== undefined && !ID.test(id))) {
    throw invalid('MessageGroupId or MessageDeduplicationId is malformed');
  }
  if (isFifo(url) && groupId === undefined) throw new SqsError('MissingParameter', 'MessageGroupId is required');
  if (isFifo(url) !== (deduplicationId !== undefined)) {
    throw invalid('MessageDeduplicationId is required for a FIFO queue, and invalid for a standard queue');
  }
}

export function requireValidBatch(entries: readonly { readonly Id: string | undefined }[]): void {
  if (entries.length === 0) throw new SqsError('EmptyBatchRequest', 'the batch has no entries');
  if (entries.length > MAX_BATCH_ENTRIES) {
    throw new SqsError('TooManyEntriesInBatchRequest', `the batch has ${entries.length} entries`);
  }
  if (new Set(entries.map(({ Id }) => Id)).size < entries.length) {
    throw new SqsError('BatchEntryIdsNotDistinct', 'two entries have the same ID');
  }
}
