import { marshall, NumberValueImpl, unmarshall } from '@aws-sdk/util-dynamodb';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { sizeOfItem } from '../../../lambda/core/encoding/attribute-size.ts';
import { decodeItem, decodeValue, encodeItem, encodeValue } from '../../../lambda/core/encoding/attribute-value.ts';
import { itemSize } from '../../../packages/local/services/dynamodb/embedded/item-size.ts';

const nested = (levels: number): unknown =>
  Array.from({ length: levels }).reduce<unknown>((inner) => ({ a: inner }), 'x');

/** Values that both the SDK's marshaller and Oncehook's encoder accept. */
const plain = fc.letrec<{ value: unknown }>((tie) => ({
  value: fc.oneof(
    { maxDepth: 4 },
    fc.string({ unit: 'grapheme' }),
    fc.boolean(),
    fc.constant(null),
    fc.maxSafeInteger(),
    fc.double({ noNaN: true, noDefaultInfinity: true, min: 1e-100, max: 1e15 }).filter((n) => !Number.isInteger(n)),
    fc.uint8Array(),
    fc.array(tie('value'), { maxLength: 4 }),
    fc.dictionary(fc.stringMatching(/^[a-z]{1,8}$/), tie('value'), { maxKeys: 4 }),
  ),
})).value;

describe('the DynamoDB attribute value codec', () => {
  it("encodes an item as the SDK's marshaller does", async () => {
    await fc.assert(
      fc.property(fc.dictionary(fc.stringMatching(/^[a-z]{1,8}$/), plain), (item) => {
        expect(encodeItem(item)).toEqual(marshall(item));
      }),
    );
  });

  it('decodes an encoded item to the original', async () => {
    await fc.assert(
      fc.property(fc.dictionary(fc.stringMatching(/^[a-z]{1,8}$/), plain), (item) => {
        expect(decodeItem(encodeItem(item))).toEqual(item);
        expect(decodeItem(encodeItem(item))).toEqual(unmarshall(marshall(item)));
      }),
    );
  });

  it("does not underestimate an item's size by more than 3 bytes per attribute", async () => {
    await fc.assert(
      fc.property(fc.dictionary(fc.stringMatching(/^[a-z]{1,8}$/), plain), (item) => {
        const encoded = encodeItem(item);

        expect(sizeOfItem(encoded)).toBeGreaterThanOrEqual(itemSize(encoded as never) - 3 * Object.keys(item).length);
      }),
    );
  });

  it.each([
    [9_007_199_254_740_991, { N: '9007199254740991' }],
    [9_007_199_254_740_993n, { N: '9007199254740993' }],
    [10n ** 38n - 1n, { N: '9'.repeat(38) }],
    [(10n ** 38n - 1n) * 10n ** 88n, { N: '9'.repeat(38).padEnd(126, '0') }],
    [10n ** 100n, { N: `1${'0'.repeat(100)}` }],
    [NumberValueImpl.from('0.12345678901234567890'), { N: '0.12345678901234567890' }],
    [new Set([1, 2n]), { NS: ['1', '2'] }],
    [new Set([new Uint8Array([1])]), { BS: [new Uint8Array([1])] }],
    [Object.create(null), { M: {} }],
    [JSON.parse('{"constructor":{"name":"Set"}}'), { M: { constructor: { M: { name: { S: 'Set' } } } } }],
  ])('encodes %s exactly', (value, expected) => {
    expect(encodeValue(value, 'v')).toEqual(expected);
  });

  it.each([
    [undefined, 'v is undefined'],
    [() => 1, 'v is a function'],
    [Symbol('x'), 'v is a symbol'],
    [Number.NaN, 'v is NaN'],
    [Number.POSITIVE_INFINITY, 'v is Infinity'],
    [2 ** 53, 'v is an integer beyond 2^53'],
    [1e-131, 'v is outside the range of a DynamoDB number'],
    [10n ** 126n, 'v is outside the range of a DynamoDB number'],
    [-(10n ** 126n), 'v is outside the range of a DynamoDB number'],
    [10n ** 130n + 1n, 'v is outside the range of a DynamoDB number'],
    [10n ** 38n + 1n, 'v has 39 digits; DynamoDB stores at most 38'],
    ['\ud800', 'v is not well-formed Unicode'],
    [{ a: ['\udc00'] }, 'v.a[0] is not well-formed Unicode'],
    [new Date(0), 'v is a Date'],
    [new Map(), 'v is a Map'],
    [Object.create(Object.create(null)), 'v is an object of a class'],
    [new Array(2).fill(1, 0, 1), 'v[1] is undefined'],
    [new Set(), 'v is a Set that is empty'],
    [new Set([1, 'a']), 'v is a Set that is empty or not all strings'],
    [JSON.parse('{"__proto__":1}'), 'v.__proto__ is not a name'],
    [nested(32), `${'v'}${'.a'.repeat(31)} is nested deeper than 31 levels`],
  ])('throws for %s, and names the path', (value, message) => {
    expect(() => encodeValue(value, 'v')).toThrow(message);
  });

  it('accepts 31 levels of nesting', () => {
    expect(decodeValue(encodeValue(nested(31), 'v'))).toEqual(nested(31));
  });
});
