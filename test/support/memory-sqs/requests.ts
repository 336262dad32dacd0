/** The API of the in-memory SQS. Where SQS may either honor or ignore an old receipt handle, it does not honor it. */
import type {
  ChangeMessageVisibilityBatchCommandInput,
  ChangeMessageVisibilityCommandInput,
  DeleteMessageCommandInput,
  ReceiveMessageCommandInput,
  SendMessageBatchCommandInput,
} from '@aws-sdk/client-sqs';
import {
  bytesOf,
  invalid,
  MAX_BATCH_ENTRIES,
  MAX_BYTES,
  MAX_HIDDEN_SECONDS,
  requireRange,
  requireValidBatch,
  requireValidMessage,
  type SentMessage,
  SqsError,
} from './limits.ts';
import { isFifo, type MessageContent, messagesIn, put, receive, remove, type SqsWorld, update } from './queues.ts';
import { receiptOf, toSdkMessage } from './records.ts';

export interface SqsHooks {
  /** Called for each message that a queue accepts, including one that it drops as a duplicate. */
  readonly onSend?: (content: MessageContent) => void;
  /** Selects the entries of `SendMessageBatch` that fail with a server error. */
  readonly refuses?: (body: string) => boolean;
}

/** The default visibility timeout of a queue. */
const DEFAULT_HIDDEN_SECONDS = 30;

const contentOf = (message: SentMessage): MessageContent => ({
  body: message.MessageBody ?? '',
  attributes: Object.fromEntries(
    Object.entries(message.MessageAttributes ?? {}).map(([name, { StringValue: value = '' }]) => [name, value]),
  ),
  groupId: message.MessageGroupId,
  deduplicationId: message.MessageDeduplicationId,
});

const findByReceipt = (world: SqsWorld, url: string, receipt: string | undefined) =>
  messagesIn(world, url).find((message) => message.receives > 0 && receiptOf(message) === receipt);

/** @see https://docs.aws.amazon.com/AWSSimpleQueueService/latest/APIReference/API_ChangeMessageVisibility.html */
function hide(world: SqsWorld, url: string, receipt: string | undefined, seconds: number | undefined): void {
  const { now } = world.state;
  const visibleAt = now + requireRange('VisibilityTimeout', seconds, 0, MAX_HIDDEN_SECONDS) * 1000;
  const message = findByReceipt(world, url, receipt);
  if (message === undefined) throw new SqsError('ReceiptHandleIsInvalid', 'the receipt handle is not the latest');
  if (message.visibleAt <= now) throw new SqsError('MessageNotInflight', 'the visibility timeout has ended');
  if (visibleAt > (message.lastReceivedAt ?? now) + MAX_HIDDEN_SECONDS * 1000) {
    throw invalid('a message can be hidden for at most 12 hours after it was received');
  }
  update(world, url, [{ ...message, visibleAt }]);
}

/**
 * For an old receipt handle, a standard queue reports success and keeps the message. A FIFO queue rejects a handle as
 * soon as its visibility timeout ends.
 *
 * @see https://docs.aws.amazon.com/AWSSimpleQueueService/latest/APIReference/API_DeleteMessage.html
 * @see https://github.com/aws/aws-sdk-js/issues/1750
 */
function deleteMessage(world: SqsWorld, url: string, receipt = ''): void {
  const message = messagesIn(world, url).find(({ id }) => receipt.startsWith(`${id}/`));
  if (message === undefined) return;
  const isLatest = message === findByReceipt(world, url, receipt);
  if (isFifo(url) && (!isLatest || message.visibleAt <= world.state.now))
    throw invalid('the receipt handle has expired');
  if (isLatest) remove(world, url, [message.id]);
}

/** Applies each entry of a batch. An entry's error is part of the response, and does not fail the request. */
function applyEach<Entry extends { readonly Id: string | undefined }>(
  entries: readonly Entry[],
  apply: (entry: Entry) => void,
): object {
  requireValidBatch(entries);
  const response = { Successful: [] as object[], Failed: [] as object[] };
  for (const entry of entries) {
    try {
      apply(entry);
      response.Successful.push({ Id: entry.Id });
    } catch (error) {
      if (!(error instanceof SqsError)) throw error;
      response.Failed.push({ Id: entry.Id, Code: error.name, SenderFault: error.name !== 'InternalError' });
    }
  }
  return response;
}

function depthsOf(world: SqsWorld, url: string): Readonly<Record<string, string>> {
  const all = messagesIn(world, url);
  const hidden = all.filter(({ visibleAt }) => visibleAt > world.state.now);
  const delayed = hidden.filter(({ receives }) => receives === 0);
  return {
    ApproximateNumberOfMessages: String(all.length - hidden.length),
    ApproximateNumberOfMessagesNotVisible: String(hidden.length - delayed.length),
    ApproximateNumberOfMessagesDelayed: String(delayed.length),
  };
}

/**
 * An in-memory SQS, with its messages stored in the world's state.
 *
 * @returns A function that applies one request, given its API action name and input. It throws for an unknown action.
 */
export function createSqs(world: SqsWorld, hooks: SqsHooks = {}): (action: string, input: object) => object {
  function send(url: string, message: SentMessage): void {
    requireValidMessage(url, message);
    const content = contentOf(message);
    hooks.onSend?.(content);
    put(world, url, content, (message.DelaySeconds ?? 0) * 1000);
  }
  const actions: Readonly<Record<string, (url: string, input: never) => object | undefined>> = {
    SendMessage: (url, input: SentMessage) => void send(url, input),
    SendMessageBatch(url, { Entries: entries = [] }: SendMessageBatchCommandInput) {
      const bytes = entries.reduce((sum, entry) => sum + bytesOf(entry), 0);
      if (bytes > MAX_BYTES) throw new SqsError('BatchRequestTooLong', `the batch has ${bytes} bytes`);
      return applyEach(entries, (entry) => {
        if (hooks.refuses?.(entry.MessageBody ?? '') === true) throw new SqsError('InternalError', 'injected');
        send(url, entry);
      });
    },
    ChangeMessageVisibility: (url, input: ChangeMessageVisibilityCommandInput) =>
      void hide(world, url, input.ReceiptHandle, input.VisibilityTimeout),
    ChangeMessageVisibilityBatch: (url, { Entries: entries = [] }: ChangeMessageVisibilityBatchCommandInput) =>
      applyEach(entries, (entry) => hide(world, url, entry.ReceiptHandle, entry.VisibilityTimeout)),
    ReceiveMessage(url, input: ReceiveMessageCommandInput) {
      const { MaxNumberOfMessages: most = 1, VisibilityTimeout: seconds = DEFAULT_HIDDEN_SECONDS } = input;
      requireRange('MaxNumberOfMessages', most, 1, MAX_BATCH_ENTRIES);
      requireRange('VisibilityTimeout', seconds, 0, MAX_HIDDEN_SECONDS);
      return { Messages: receive(world, url, most, seconds * 1000).map(toSdkMessage) };
    },
    DeleteMessage: (url, input: DeleteMessageCommandInput) => void deleteMessage(world, url, input.ReceiptHandle),
    GetQueueAttributes: (url) => ({ Attributes: depthsOf(world, url) }),
  };
  return (action, input) => {
    const run = actions[action];
    if (run === undefined) throw new Error(`the in-memory SQS does not support ${action}`);
    return run((input as { readonly QueueUrl?: string }).QueueUrl ?? '', input as never) ?? {};
  };
}
