import { expect, it } from 'vitest';
import { fieldsOf, isObject, isRecord, memberAt } from '../../../lambda/core/unknown-value.ts';

it.each([
  ['a plain object', true, true, {}],
  ['an object without a prototype', true, true, Object.create(null)],
  ['an array', true, false, []],
  ['a function', false, false, () => {}],
  ['a string', false, false, 'text'],
  ['null', false, false, null],
])('for %s, isObject is %s and isRecord is %s', (_name, object, record, value) => {
  expect([isObject(value), isRecord(value)]).toEqual([object, record]);
});

it('fieldsOf returns the same object, array or function, so that it can be patched or used as a key', () => {
  for (const value of [{}, [], () => {}]) expect(fieldsOf(value)).toBe(value);
});

it.each([null, undefined, 0, 'text'])('fieldsOf(%j) can be tested with `in`', (value) => {
  expect('name' in fieldsOf(value)).toBe(false);
});

it('memberAt follows arrays, inherited members and primitives', () => {
  expect(memberAt({ errors: [new TypeError()] }, 'errors', 0, 'name', 'length')).toBe('TypeError'.length);
});

it('memberAt returns undefined for a path through null', () => {
  expect(memberAt({ cause: null }, 'cause', 'code', 'length')).toBeUndefined();
});
