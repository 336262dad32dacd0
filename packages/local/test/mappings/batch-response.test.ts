import { describe, expect, it } from 'vitest';
import { readBatchResponse } from '../../mappings/batch-response.ts';

const BATCH = ['100', '200', '300'];
const responseTo = (payload: string, reports = true) =>
  readBatchResponse({ kind: 'returned', payload }, BATCH, reports);
const failures = (...itemIdentifiers: unknown[]) =>
  JSON.stringify({ batchItemFailures: itemIdentifiers.map((itemIdentifier) => ({ itemIdentifier })) });

describe('a function’s response to a stream batch', () => {
  it.each(['', 'null', '{}', '{"batchItemFailures":null}', '{"batchItemFailures":[]}'])(
    '%j means success',
    (payload) => {
      expect(responseTo(payload)).toEqual({ kind: 'done' });
    },
  );

  it.each([
    ['one failure', failures('200'), 1],
    ['several failures', failures('300', '200'), 1],
    ['the first record failed', failures('100'), 0],
    ['the last record failed', failures('300'), 2],
    ['an unknown sequence number', failures('300', '400'), 0],
    ['an empty sequence number', failures(''), 0],
    ['a null sequence number', failures(null), 0],
    ['a wrong field name', '{"batchItemFailures":[{"id":"200"}]}', 0],
    ['failures that are not a list', '{"batchItemFailures":"200"}', 0],
    ['a string body', '"done"', 0],
    ['an array body', '[]', 0],
  ])('with %s retries the batch from the expected record', (_, payload, index) => {
    expect(responseTo(payload)).toEqual({ kind: 'failed-from', index });
  });

  it('is ignored without ReportBatchItemFailures', () => {
    expect(responseTo(failures('200'), false)).toEqual({ kind: 'done' });
  });

  it.each(['failed', 'crashed'] as const)('fails the entire batch when the function has %s', (kind) => {
    expect(readBatchResponse({ kind, reason: 'x' }, BATCH, true)).toEqual({ kind: 'failed' });
  });

  it('counts as a failure after a timeout, but not after throttling', () => {
    expect(readBatchResponse({ kind: 'timed-out' }, BATCH, true)).toEqual({ kind: 'failed' });
    expect(readBatchResponse({ kind: 'throttled' }, BATCH, true)).toEqual({ kind: 'throttled' });
  });
});
