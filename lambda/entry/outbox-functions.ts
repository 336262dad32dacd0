import type { DynamoDBClient } from '@aws-sdk/client-dynamodb';
import type { SQSClient } from '@aws-sdk/client-sqs';
import { createOutboxStore } from '../adapters/dynamodb/outbox-store.ts';
import { createOutboxQueue } from '../adapters/sqs/outbox-queue.ts';
import { seconds } from '../core/time.ts';
import type { Environment } from '../environment.ts';
import type { Serve } from '../function-parts.ts';
import { dispatchBatch } from '../outbox/dispatch-batch.ts';
import { readRecords } from '../outbox/read-records.ts';
import type { SendDeps } from '../outbox/send-pending.ts';
import { type SweepResult, sweep } from '../outbox/sweep.ts';
import type { BatchResponse } from '../work/process-batch.ts';

export interface OutboxParts extends Pick<SendDeps, 'clock' | 'telemetry'> {
  readonly dynamodb: Pick<DynamoDBClient, 'send'>;
  readonly sqs: Pick<SQSClient, 'send'>;
}

/** Connects the outbox sender to its table and queue. */
export const createSendDeps = (
  config: Environment<'dispatch'>,
  { dynamodb, sqs, clock, telemetry }: OutboxParts,
): SendDeps => ({
  clock,
  telemetry,
  store: createOutboxStore(dynamodb, config.outboxTable),
  queue: createOutboxQueue(sqs, { url: config.outboxQueueUrl, isFifo: config.outboxFifo }),
});

/** Creates the function that sends messages from the outbox table's stream to the outbox queue. */
export function createDispatchFunction(config: Environment<'dispatch'>, parts: OutboxParts): Serve<BatchResponse> {
  const deps = createSendDeps(config, parts);
  return (event, invocation) => dispatchBatch(deps, readRecords(event), invocation);
}

/** Creates the function that runs every minute and sends the outbox messages that the stream missed. */
export function createSweepFunction(config: Environment<'sweep'>, parts: OutboxParts): Serve<SweepResult> {
  const deps = { ...createSendDeps(config, parts), after: seconds(config.sweepAfterSeconds) };
  return (_event, invocation) => sweep(deps, invocation);
}
