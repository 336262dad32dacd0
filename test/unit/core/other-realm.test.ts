import { runInNewContext } from 'node:vm';
import { describe, expect, it } from 'vitest';
import { encodeValue } from '../../../lambda/core/encoding/attribute-value.ts';
import { describeFailure } from '../../../lambda/core/failure.ts';

describe('a value from another realm, as under Jest', () => {
  it('is stored if it is a plain object, and rejected if it is a class instance', () => {
    expect(encodeValue(runInNewContext('({ a: [{}] })'), 'v')).toEqual({ M: { a: { L: [{ M: {} }] } } });
    expect(() => encodeValue(runInNewContext('new Date()'), 'v')).toThrow('v is a Date');
  });

  it('keeps its message and causes if it is an error', () => {
    const error = runInNewContext(
      "new TypeError('fetch failed', { cause: new AggregateError([new Error('refused')]) })",
    );

    expect(describeFailure(error, undefined)).toMatchObject({
      message: 'fetch failed',
      causes: [{}, { message: 'refused' }],
    });
  });
});
