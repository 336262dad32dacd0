import type { DynamoDBClient } from '@aws-sdk/client-dynamodb';
import type { SQSClient } from '@aws-sdk/client-sqs';
import { createOutboxStore } from '../adapters/dynamodb/outbox-store.ts';
import { recordWindow } from '../adapters/dynamodb/window-record.ts';
import { createOutboxQueue } from '../adapters/sqs/outbox-queue.ts';
import { isOncehookError } from '../core/errors.ts';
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

/** Creates the function that runs every minute. It sends the messages that the stream missed, and records the dedup window. */
export function createSweepFunction(config: Environment<'sweep'>, parts: OutboxParts): Serve<SweepResult> {
  const deps = { ...createSendDeps(config, parts), after: seconds(config.sweepAfterSeconds) };
  return (_event, invocation) => {
    const recorded = tryRecordWindow(config, parts);
    return sweep(deps, invocation).finally(() => recorded);
  };
}

/** An unavailable inbox must not stop the outbox, so a failure is only logged. */
async function tryRecordWindow(
  { inboxTable, dedupWindowDays }: Environment<'sweep'>,
  parts: OutboxParts,
): Promise<void> {
  try {
    await recordWindow(parts.dynamodb, inboxTable, dedupWindowDays, parts.clock.now());
  } catch (error) {
    if (!isOncehookError(error)) throw error;
    parts.telemetry.warn('the dedup window could not be recorded', { reason: error.code, error: error.message });
  }
}
