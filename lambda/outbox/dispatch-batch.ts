/**
 * Sends the outbox messages that the table's stream reports.
 *
 * The stream is only a notification; the table is the source of truth. A record that cannot be read or sent does not
 * block the shard, because its row stays and the sweep finds it. Lambda retries a record only if its row could not be
 * updated or deleted.
 *
 * @see https://docs.aws.amazon.com/lambda/latest/dg/services-ddb-batchfailurereporting.html
 */

import type { OutboxRow, PendingMessage } from '../core/outbox/outbox-row.ts';
import type { Invocation } from '../core/ports.ts';
import { plus } from '../core/time.ts';
import type { BatchResponse } from '../work/process-batch.ts';
import { type SendDeps, sendPending } from './send-pending.ts';

/** A decoded stream record. */
export interface StreamRecord {
  readonly sequenceNumber: string;
  readonly row: OutboxRow;
}

/** With less time left, the remaining records are returned to Lambda. A timeout would retry the whole batch. */
const TIME_TO_RESPOND_MS = 3000;

export async function dispatchBatch(
  deps: SendDeps,
  records: readonly StreamRecord[],
  invocation: Pick<Invocation, 'endsAt'>,
): Promise<BatchResponse> {
  /** The messages that are not settled yet, in stream order, with their sequence numbers. */
  const pending = new Map(records.flatMap((record) => readable(deps, record)));
  try {
    for await (const settled of sendPending(deps, [...pending.keys()], plus(invocation.endsAt, -TIME_TO_RESPOND_MS))) {
      for (const message of settled) pending.delete(message);
    }
  } catch (error) {
    deps.telemetry.warn('outbox rows could not be updated; the stream records will be retried', {
      error: nameOf(error),
    });
  }
  // Lambda retries from the lowest reported sequence number. A missing number is '', which retries the whole batch.
  const [first] = pending.values();
  return { batchItemFailures: first === undefined ? [] : [{ itemIdentifier: first }] };
}

function readable(
  deps: SendDeps,
  { row, sequenceNumber }: StreamRecord,
): readonly (readonly [PendingMessage, string])[] {
  if (row.kind === 'pending') return [[row.message, sequenceNumber]];
  deps.telemetry.warn('a stream record cannot be read; its row is left for the sweep', {
    id: row.id,
    reason: row.reason,
  });
  return [];
}

const nameOf = (error: unknown): string => (error instanceof Error ? error.message : 'unknown');
