/**
 * Dispatch: the stream rings when a commit has written a message, and the message is sent.
 *
 * The stream is a doorbell and not the store. A record that cannot be read or sent is no reason to
 * hold up the shard: its row stays, and the sweep finds it. Only when a row cannot be settled, because
 * DynamoDB does not answer, does Lambda get the record again.
 *
 * @see https://docs.aws.amazon.com/lambda/latest/dg/services-ddb-batchfailurereporting.html
 */

import type { OutboxRow, PendingMessage } from '../core/outbox/outbox-row.ts';
import type { Invocation } from '../core/ports.ts';
import { plus } from '../core/time.ts';
import type { BatchResponse } from '../work/work-through.ts';
import { type SendDeps, sendPending } from './send-pending.ts';

/** One record of the stream, read. */
export interface StreamRecord {
  readonly sequenceNumber: string;
  readonly row: OutboxRow;
}

/** Below this the rest goes back to Lambda: a time-out would bring back the whole batch. */
const TIME_TO_ANSWER_MS = 3000;

export async function dispatchBatch(
  deps: SendDeps,
  records: readonly StreamRecord[],
  invocation: Pick<Invocation, 'endsAt'>,
): Promise<BatchResponse> {
  /** Not settled yet, in the order of the stream, with their sequence numbers. */
  const pending = new Map(records.flatMap((record) => readable(deps, record)));
  try {
    for await (const settled of sendPending(deps, [...pending.keys()], plus(invocation.endsAt, -TIME_TO_ANSWER_MS))) {
      for (const message of settled) pending.delete(message);
    }
  } catch (error) {
    deps.telemetry.warn('messages of the stream could not be settled', { error: nameOf(error) });
  }
  // Lambda comes again from the lowest number on; '' brings back the whole batch, should the number be missing.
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
