import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { parseJson, stringifyJson } from '../../../lambda/core/encoding/json.ts';

describe('the JSON codec', () => {
  it.each([
    ['9007199254740991', 9_007_199_254_740_991],
    ['9007199254740992', 9_007_199_254_740_992n],
    ['-9007199254740993', -9_007_199_254_740_993n],
    ['123456789012345678901234567890', 123_456_789_012_345_678_901_234_567_890n],
    ['12345678901234567.5', 12_345_678_901_234_568],
    ['1e20', 1e20],
    ['0.1', 0.1],
  ])('parses %s as %s', (text, value) => {
    expect(parseJson(text)).toBe(value);
  });

  it('parses large integers as bigints at any depth', () => {
    expect(parseJson('{"a":[{"b":9007199254740993}],"c":1}')).toEqual({ a: [{ b: 9_007_199_254_740_993n }], c: 1 });
  });

  it('leaves digits in strings unchanged', () => {
    expect(parseJson('"9007199254740993"')).toBe('9007199254740993');
  });

  it('preserves every digit of an integer in a round trip', async () => {
    await fc.assert(
      fc.property(fc.bigInt({ min: -(10n ** 38n), max: 10n ** 38n }), (integer) => {
        expect(stringifyJson(parseJson(`{"n":${integer}}`))).toBe(`{"n":${integer}}`);
      }),
    );
  });

  it('matches JSON.parse if there are no large integers', async () => {
    await fc.assert(
      fc.property(fc.json(), (text) => {
        expect(stringifyJson(parseJson(text))).toBe(JSON.stringify(JSON.parse(text)));
      }),
    );
  });

  it('keeps a long integer beside millions of escapes', () => {
    expect(parseJson(`["${'\\n'.repeat(3_500_000)}",9007199254740993]`)).toEqual([
      expect.any(String),
      9007199254740993n,
    ]);
  });

  describe('beyond the depth that a reviver can reach', () => {
    const DEPTH = 10_000;
    const nested = (json: string): string => `${'['.repeat(DEPTH)}${json}${']'.repeat(DEPTH)}`;

    it.each([
      '[-0,0,1e999,-1.5E-3,9007199254740991,9007199254740993,"7"]',
      '{"2":5,"1":9007199254740993,"a":6,"a":7,"__proto__":8}',
    ])('parses %s as it does at the top', (json) => {
      const parsed = parseJson(nested(json));

      expect(Array.from({ length: DEPTH }).reduce((outer) => Object(outer)[0], parsed)).toEqual(parseJson(json));
    });

    it('throws a SyntaxError for a malformed number', () => {
      expect(() => parseJson(nested('9007199254740993,01'))).toThrow(SyntaxError);
    });
  });

  it.each(['', '{', '01', 'undefined', '{"a":1,}'])('throws a SyntaxError for %j', (text) => {
    expect(() => parseJson(text)).toThrow(SyntaxError);
  });
});
