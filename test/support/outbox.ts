import type { SendMessageBatchCommand, SendMessageBatchRequestEntry } from '@aws-sdk/client-sqs';
import type { PendingMessage } from '../../lambda/core/outbox/outbox-row.ts';
import type { OutboxTelemetry } from '../../lambda/core/ports.ts';
import { createSendDeps } from '../../lambda/entry/outbox-functions.ts';
import { CONFIG } from './config.ts';
import type { DynamoStage } from './dynamodb-stage.ts';
import { createManualClock, T0 } from './manual-clock.ts';

export const aMessage = (changes: Partial<PendingMessage> = {}): PendingMessage => ({
  id: 'stripe#evt_1#1',
  topic: 'receipt.requested',
  payload: '{"amount":5}',
  group: undefined,
  createdAt: T0,
  dueAt: T0,
  state: 'new',
  attempts: 0,
  ...changes,
});

/** The row of a message as the commit writes it. */
export const rowOf = ({ createdAt, dueAt, group, ...message }: PendingMessage): Record<string, unknown> => ({
  ...message,
  createdAtMs: createdAt,
  dueAtMs: dueAt,
  ...(group === undefined ? {} : { group }),
});

type Batch = SendMessageBatchCommand['input'];
type BatchResponse = {
  readonly Successful?: readonly { readonly Id: string }[];
  readonly Failed?: readonly { readonly Id: string; readonly SenderFault: boolean; readonly Code: string }[];
};

const idOf = (entry: SendMessageBatchRequestEntry | undefined): string =>
  entry?.MessageAttributes?.['id']?.StringValue ?? '';

/** Creates the outbox's dependencies from a DynamoDB stage and a fake queue whose responses the test controls. */
export function createOutbox(stage: DynamoStage, isFifo = false) {
  const clock = createManualClock();
  const batches: Batch[] = [];
  const taken: string[] = [];
  const told: unknown[] = [];
  const controls: { answer: (batch: Batch) => BatchResponse | Error } = {
    answer: (batch) => ({ Successful: (batch.Entries ?? []).map(({ Id }) => ({ Id: Id ?? '' })) }),
  };
  const client = {
    async send(command: SendMessageBatchCommand) {
      batches.push(command.input);
      const answer = controls.answer(command.input);
      if (answer instanceof Error) throw answer;
      for (const { Id } of answer.Successful ?? []) taken.push(idOf(command.input.Entries?.[Number(Id)]));
      return answer;
    },
  };
  const telemetry: OutboxTelemetry = {
    messageSent: ({ id }, lag) => void told.push({ sent: id, lag }),
    messageNotSent: ({ id }, reason, isStuck) => void told.push({ notSent: id, reason, isStuck }),
    swept: (oldest, stuck) => void told.push({ oldest, stuck }),
    warn: (message, fields) => void told.push({ warning: message, ...fields }),
  };
  return {
    clock,
    batches,
    told,
    controls,
    /** The IDs of all messages sent, whether or not the queue accepted them. */
    ids: () => batches.flatMap(({ Entries = [] }) => Entries.map(idOf)),
    /** The IDs of the messages that the queue accepted, in order. */
    taken: () => taken,
    deps: createSendDeps(
      { ...CONFIG, outboxFifo: isFifo },
      { dynamodb: stage.client, sqs: client as never, clock, telemetry },
    ),
  };
}
