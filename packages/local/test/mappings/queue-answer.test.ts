import { describe, expect, it } from 'vitest';
import type { InvocationResult } from '../../functions/invocation.ts';
import { readQueueAnswer } from '../../mappings/queue-answer.ts';

const IDS = ['a', 'b', 'c'];
const answer = (payload: unknown): InvocationResult => ({ kind: 'returned', payload: JSON.stringify(payload) });
const failing = (...itemIdentifiers: unknown[]) =>
  answer({ batchItemFailures: itemIdentifiers.map((itemIdentifier) => ({ itemIdentifier })) });

describe('a function’s response to a queue batch', () => {
  it.each([
    ['an empty failure list', answer({ batchItemFailures: [] })],
    ['a null failure list', answer({ batchItemFailures: null })],
    ['an empty object', answer({})],
    ['null', answer(null)],
    ['empty', { kind: 'returned', payload: '' } as const],
  ])('marks every message as processed when it is %s', (_, result) => {
    expect(readQueueAnswer(result, IDS, true)).toEqual(IDS);
  });

  it('marks only the messages that are not in batchItemFailures as processed', () => {
    expect(readQueueAnswer(failing('b'), IDS, true)).toEqual(['a', 'c']);
    expect(readQueueAnswer(failing('a', 'b', 'c', 'c'), IDS, true)).toEqual([]);
  });

  it.each([
    ['a list with an empty ID', failing('b', '')],
    ['a list with a null ID', failing(null)],
    ['a list with an unknown ID', failing('b', 'z')],
    ['a list with a wrong field name', answer({ batchItemFailures: [{ id: 'b' }] })],
    ['a list of strings', answer({ batchItemFailures: ['b'] })],
    ['a failure list that is not an array', answer({ batchItemFailures: 'b' })],
    ['a string', answer('done')],
    ['an array', answer([])],
    ['not JSON', { kind: 'returned', payload: '{' } as const],
    ['an error', { kind: 'failed', reason: 'x' } as const],
    ['a crash', { kind: 'crashed', reason: 'x' } as const],
    ['a timeout', { kind: 'timed-out' } as const],
    ['a throttle', { kind: 'throttled' } as const],
  ])('marks no message as processed when it is %s', (_, result) => {
    expect(readQueueAnswer(result, IDS, true)).toEqual([]);
  });

  it('is ignored without ReportBatchItemFailures, unless the invocation fails', () => {
    expect(readQueueAnswer(failing('b'), IDS, false)).toEqual(IDS);
    expect(readQueueAnswer({ kind: 'failed', reason: 'x' }, IDS, false)).toEqual([]);
  });
});
