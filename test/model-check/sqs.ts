import type {
  ChangeMessageVisibilityBatchCommandInput,
  ChangeMessageVisibilityCommandInput,
  DeleteMessageCommandInput,
  MessageAttributeValue,
  ReceiveMessageCommandInput,
  SendMessageBatchCommandInput,
  SendMessageCommandInput,
} from '@aws-sdk/client-sqs';
import { change, type Message, type World } from './state.ts';

/** How long a FIFO queue remembers a deduplication ID. */
const DEDUPLICATION_MS = 300_000;

const isFifo = (url: string): boolean => url.endsWith('.fifo');

export const messagesIn = (world: World, url: string): readonly Message[] => world.state.queues[url] ?? [];

function replace(world: World, url: string, messages: readonly Message[]): void {
  change(world, { queues: { ...world.state.queues, [url]: messages } });
}

const textsOf = (attributes: Readonly<Record<string, MessageAttributeValue>> = {}): Record<string, string> =>
  Object.fromEntries(Object.entries(attributes).map(([name, { StringValue: value = '' }]) => [name, value]));

function put(world: World, url: string, input: Omit<SendMessageCommandInput, 'QueueUrl'>): void {
  const { now, named, sentIds } = world.state;
  const { MessageDeduplicationId: deduplicationId, MessageGroupId: groupId, DelaySeconds: delay = 0 } = input;
  const attributes = textsOf(input.MessageAttributes);
  const { id, createdAt = '' } = attributes;
  const sent = id === undefined ? sentIds : new Map([...sentIds, [`${id} ${Date.parse(createdAt)}`, now]]);
  change(world, { sentIds: sent });
  if (isFifo(url)) {
    if (deduplicationId === undefined || groupId === undefined) throw new Error('MissingParameter');
    const name = `${url} ${deduplicationId}`;
    const isKnown = (sentIds.get(name) ?? Number.NEGATIVE_INFINITY) > now - DEDUPLICATION_MS;
    if (isKnown) return;
    change(world, { sentIds: new Map([...sent, [name, now]]) });
  }
  const { MessageBody: body = '' } = input;
  const times = { sentAt: now, firstReceivedAt: undefined, visibleAt: now + delay * 1000, receives: 0 };
  change(world, { named: named + 1 });
  replace(world, url, [...messagesIn(world, url), { id: `message-${named + 1}`, body, attributes, groupId, ...times }]);
}

/** Returns when the queue's next message becomes visible, or `undefined` if the queue is empty. */
export function nextVisibleAt(world: World, url: string): number | undefined {
  const free = receivable(messagesIn(world, url), isFifo(url), Number.POSITIVE_INFINITY);
  return free.length === 0 ? undefined : Math.min(...free.map(({ visibleAt }) => visibleAt));
}

/**
 * Returns the visible messages. A FIFO queue offers only the first message of each group, and none while it is in
 * flight.
 */
function receivable(messages: readonly Message[], fifo: boolean, now: number): readonly Message[] {
  const groups = new Set<string | undefined>();
  return messages.filter((message) => {
    if (fifo && groups.has(message.groupId)) return false;
    groups.add(message.groupId);
    return message.visibleAt <= now;
  });
}

/** Where SQS moves a message that was received too often. */
interface RedrivePolicy {
  readonly maxReceives: number;
  readonly dlq: string;
}

/** Receives up to `most` visible messages and hides them for `hideMs`. */
export function receive(
  world: World,
  url: string,
  most: number,
  hideMs: number,
  { maxReceives, dlq }: RedrivePolicy = { maxReceives: Number.POSITIVE_INFINITY, dlq: '' },
): readonly Message[] {
  const { now } = world.state;
  const worn = receivable(messagesIn(world, url), isFifo(url), now).filter(({ receives }) => receives >= maxReceives);
  if (worn.length > 0) {
    replace(world, dlq, [...messagesIn(world, dlq), ...worn.map((message) => ({ ...message, receives: 0 }))]);
    remove(
      world,
      url,
      worn.map(({ id }) => id),
    );
  }
  const received = receivable(messagesIn(world, url), isFifo(url), now)
    .slice(0, most)
    .map((message) => ({
      ...message,
      receives: message.receives + 1,
      firstReceivedAt: message.firstReceivedAt ?? now,
      visibleAt: now + hideMs,
    }));
  const byId = new Map(received.map((message) => [message.id, message]));
  replace(
    world,
    url,
    messagesIn(world, url).map((message) => byId.get(message.id) ?? message),
  );
  return received;
}

export function remove(world: World, url: string, ids: readonly string[]): void {
  replace(
    world,
    url,
    messagesIn(world, url).filter(({ id }) => !ids.includes(id)),
  );
}

function hide(world: World, url: string, receipt: string | undefined, seconds = 0): void {
  const visibleAt = world.state.now + seconds * 1000;
  replace(
    world,
    url,
    messagesIn(world, url).map((message) => (message.id === receipt ? { ...message, visibleAt } : message)),
  );
}

const toSdkMessage = (message: Message) => ({
  MessageId: message.id,
  ReceiptHandle: message.id,
  Body: message.body,
  Attributes: systemAttributesOf(message),
  MessageAttributes: Object.fromEntries(
    Object.entries(message.attributes).map(([name, StringValue]) => [name, { DataType: 'String', StringValue }]),
  ),
});

const systemAttributesOf = (message: Message): Readonly<Record<string, string>> => ({
  ApproximateReceiveCount: String(message.receives),
  SentTimestamp: String(message.sentAt),
  ApproximateFirstReceiveTimestamp: String(message.firstReceivedAt),
  ...(message.groupId === undefined ? {} : { MessageGroupId: message.groupId }),
});

/** Converts a message to a record of Lambda's SQS event. */
export const toRecord = (url: string) => (message: Message) => ({
  messageId: message.id,
  receiptHandle: message.id,
  eventSourceARN: url,
  body: message.body,
  attributes: systemAttributesOf(message),
  messageAttributes: Object.fromEntries(
    Object.entries(message.attributes).map(([name, stringValue]) => [name, { stringValue }]),
  ),
});

/**
 * An in-memory SQS, with its messages stored in the world's state. Receipt handles never expire, which a standard queue
 * also permits.
 *
 * @returns A function that applies one request, given its API action name and input.
 */
export function createSqs(world: World): (action: string, input: object) => object {
  const actions: Readonly<Record<string, (url: string, input: never) => object | undefined>> = {
    SendMessage: (url, input: SendMessageCommandInput) => void put(world, url, input),
    SendMessageBatch(url, { Entries: entries = [] }: SendMessageBatchCommandInput) {
      if (entries.length > 10) throw new Error('TooManyEntriesInBatchRequest');
      for (const entry of entries) put(world, url, entry);
      return { Successful: entries.map(({ Id }) => ({ Id })) };
    },
    ChangeMessageVisibility: (url, input: ChangeMessageVisibilityCommandInput) =>
      void hide(world, url, input.ReceiptHandle, input.VisibilityTimeout),
    ChangeMessageVisibilityBatch(url, { Entries: entries = [] }: ChangeMessageVisibilityBatchCommandInput) {
      for (const entry of entries) hide(world, url, entry.ReceiptHandle, entry.VisibilityTimeout);
      return { Failed: [] };
    },
    ReceiveMessage: (url, { MaxNumberOfMessages: most = 1, VisibilityTimeout: s = 0 }: ReceiveMessageCommandInput) => ({
      Messages: receive(world, url, most, s * 1000).map(toSdkMessage),
    }),
    DeleteMessage: (url, { ReceiptHandle: id = '' }: DeleteMessageCommandInput) => void remove(world, url, [id]),
  };
  return (action, input) => {
    const run = actions[action];
    if (run === undefined) throw new Error(`the in-memory SQS does not support ${action}`);
    return run((input as { readonly QueueUrl?: string }).QueueUrl ?? '', input as never) ?? {};
  };
}
