import { describe, expect, it } from 'vitest';
import type { InvocationResult } from '../../functions/invocation.ts';
import { readQueueResponse } from '../../mappings/queue-response.ts';

const IDS = ['a', 'b', 'c'];
const returning = (payload: unknown): InvocationResult => ({ kind: 'returned', payload: JSON.stringify(payload) });
const failing = (...itemIdentifiers: unknown[]) =>
  returning({ batchItemFailures: itemIdentifiers.map((itemIdentifier) => ({ itemIdentifier })) });

describe('a function’s response to a queue batch', () => {
  it.each([
    ['an empty failure list', returning({ batchItemFailures: [] })],
    ['a null failure list', returning({ batchItemFailures: null })],
    ['an empty object', returning({})],
    ['null', returning(null)],
    ['empty', { kind: 'returned', payload: '' } as const],
  ])('marks every message as processed when it is %s', (_, result) => {
    expect(readQueueResponse(result, IDS, true)).toEqual(IDS);
  });

  it('marks only the messages that are not in batchItemFailures as processed', () => {
    expect(readQueueResponse(failing('b'), IDS, true)).toEqual(['a', 'c']);
    expect(readQueueResponse(failing('a', 'b', 'c', 'c'), IDS, true)).toEqual([]);
  });

  it.each([
    ['a list with an empty ID', failing('b', '')],
    ['a list with a null ID', failing(null)],
    ['a list with an unknown ID', failing('b', 'z')],
    ['a list with a wrong field name', returning({ batchItemFailures: [{ id: 'b' }] })],
    ['a list of strings', returning({ batchItemFailures: ['b'] })],
    ['a failure list that is not an array', returning({ batchItemFailures: 'b' })],
    ['a string', returning('done')],
    ['an array', returning([])],
    ['not JSON', { kind: 'returned', payload: '{' } as const],
    ['an error', { kind: 'failed', reason: 'x' } as const],
    ['a crash', { kind: 'crashed', reason: 'x' } as const],
    ['a timeout', { kind: 'timed-out' } as const],
    ['a throttle', { kind: 'throttled' } as const],
  ])('marks no message as processed when it is %s', (_, result) => {
    expect(readQueueResponse(result, IDS, true)).toEqual([]);
  });

  it('is ignored without ReportBatchItemFailures, unless the invocation fails', () => {
    expect(readQueueResponse(failing('b'), IDS, false)).toEqual(IDS);
    expect(readQueueResponse({ kind: 'failed', reason: 'x' }, IDS, false)).toEqual([]);
  });
});
