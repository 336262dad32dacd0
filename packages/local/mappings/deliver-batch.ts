/**
 * Delivers one stream batch, retrying until the shard can advance.
 *
 * A failed batch is retried until it succeeds or reaches its retry or age limit. Its position is then sent to the
 * failure destination, and the batch is skipped. When a partial batch response reports progress, the checkpoint moves
 * to the first failed record and the retry count is reset. Neither bisecting nor throttling counts as a retry.
 *
 * @see https://docs.aws.amazon.com/lambda/latest/dg/services-ddb-params.html
 */
import { assertNever } from '../../../lambda/core/assert-never.ts';
import type { InvocationResult } from '../functions/invocation.ts';
import type { StreamMappingSpec } from '../stack/specs/mapping-spec.ts';
import { readBatchResponse } from './batch-response.ts';
import type { DiscardCondition } from './discarded-batch.ts';
import type { StreamRecord } from './stream-record.ts';

export interface BatchDeps {
  readonly now: () => number;
  /** Resolves with `true` once the mapping is not paused, or with `false` if it has been stopped. */
  readonly shouldContinue: () => Promise<boolean>;
  /** Resolves after `ms` milliseconds, or earlier if the mapping is stopped. */
  readonly wait: (ms: number) => Promise<void>;
  /** The delay before the first retry. It doubles with each retry. */
  readonly firstWaitMs: number;
  readonly invoke: (records: readonly StreamRecord[]) => Promise<InvocationResult>;
  /** Whether to deliver a successful batch a second time, as an injected fault. Checked once per batch. */
  readonly repeats: () => boolean;
  /** Checkpoints the records up to `last`, so that they are not redelivered after a restart. */
  readonly passed: (last: StreamRecord) => void;
  readonly discard: (
    records: readonly StreamRecord[],
    why: { readonly condition: DiscardCondition; readonly invokeCount: number; readonly functionError: boolean },
  ) => Promise<void>;
}

type Limits = Pick<StreamMappingSpec, 'bisectsOnError' | 'reportsItemFailures' | 'maxRetries' | 'maxAgeMs'>;

const MAX_WAIT_MS = 5000;

/**
 * DynamoDB Local truncates record times to the minute. This margin prevents a record from being discarded too early.
 */
const TIMESTAMP_PRECISION_MS = 60_000;

/** Resolves when the batch has succeeded or been discarded, or when the mapping is stopped. */
export async function deliverBatch(
  records: readonly StreamRecord[],
  limits: Limits,
  deps: BatchDeps,
  tried: { readonly failures: number; readonly invokeCount: number } = { failures: 0, invokeCount: 0 },
): Promise<void> {
  let batch = records;
  let { failures, invokeCount } = tried;
  let waits = failures;
  let functionError = false;
  let repeated = false;

  while (batch.length > 0) {
    if (!(await deps.shouldContinue())) return;
    const young = batch.findIndex((record) => !isTooOld(record, limits, deps.now()));
    const tooOld = batch.slice(0, young < 0 ? batch.length : young);
    if (tooOld.length > 0) {
      await deps.discard(tooOld, { condition: 'RecordAgeExceeded', invokeCount, functionError });
      batch = pass(batch, tooOld.length, deps);
      continue;
    }

    const result = await deps.invoke(batch);
    // An instance that is killed during shutdown does not count as a failure.
    if (result.kind !== 'returned' && !(await deps.shouldContinue())) return;
    const verdict = readBatchResponse(result, batch.map(sequenceNumberOf), limits.reportsItemFailures);
    if (verdict.kind !== 'throttled') invokeCount += 1;
    functionError = result.kind !== 'returned';

    switch (verdict.kind) {
      case 'done':
        if (!repeated && deps.repeats()) {
          repeated = true;
          continue;
        }
        pass(batch, batch.length, deps);
        return;
      case 'throttled':
        break;
      case 'failed-from':
        if (verdict.index > 0) {
          batch = pass(batch, verdict.index, deps);
          failures = 0;
          invokeCount = 1;
          waits = 0;
        }
        failures += 1;
        break;
      case 'failed':
        if (limits.bisectsOnError && batch.length > 1) {
          const middle = Math.ceil(batch.length / 2);
          await deliverBatch(batch.slice(0, middle), limits, deps, { failures, invokeCount });
          await deliverBatch(batch.slice(middle), limits, deps, { failures, invokeCount });
          return;
        }
        failures += 1;
        break;
      default:
        assertNever(verdict);
    }

    if (limits.maxRetries !== undefined && failures > limits.maxRetries) {
      await deps.discard(batch, { condition: 'RetryAttemptsExhausted', invokeCount, functionError });
      pass(batch, batch.length, deps);
      return;
    }
    await deps.wait(Math.min(MAX_WAIT_MS, deps.firstWaitMs * 2 ** Math.min(waits, 10)));
    waits += 1;
  }
}

function pass(batch: readonly StreamRecord[], count: number, deps: BatchDeps): readonly StreamRecord[] {
  const last = batch[count - 1];
  if (last !== undefined) deps.passed(last);
  return batch.slice(count);
}

const sequenceNumberOf = (record: StreamRecord): string => record.dynamodb.SequenceNumber;

const isTooOld = (record: StreamRecord, { maxAgeMs }: Limits, nowMs: number): boolean =>
  maxAgeMs !== undefined &&
  nowMs - record.dynamodb.ApproximateCreationDateTime * 1000 - TIMESTAMP_PRECISION_MS > maxAgeMs;
