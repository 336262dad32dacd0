import { expect, it } from 'vitest';
import { hashOfValue } from '../../../lambda/providers/engine/fingerprint.ts';

it('the hash of a value ignores the order of keys, also among objects with the same keys', () => {
  const sorted = {
    a: [
      { x: 1, y: 2 },
      { x: 3, y: 4 },
    ],
    b: { z: null },
  };
  const shuffled = {
    b: { z: null },
    a: [
      { y: 2, x: 1 },
      { x: 3, y: 4 },
    ],
  };

  expect(hashOfValue(shuffled)).toBe(hashOfValue(sorted));
});

it('values that differ only in their keys, types or nesting have different hashes', () => {
  const values = [
    {},
    [],
    [0],
    [[]],
    { a: 1 },
    { b: 1 },
    { a: '1' },
    { a: 1n },
    { a: null },
    JSON.parse('{"a":1e999}'),
    JSON.parse('{"a":-1e999}'),
    { a: ['n', '1'] },
    [0, 1],
    { a: 1, b: 2 },
    { a: 2, b: 1 },
    { a: { b: 1 } },
    { b: { a: 1 } },
  ];

  expect(new Set(values.map(hashOfValue)).size).toBe(values.length);
});

it.each([64, 65])('the hash of an object with %i keys depends on their names, and not on their order', (length) => {
  const entries = Array.from({ length }, (_, n) => [`k${n}`, n]);
  const hashOf = (second: typeof entries) => hashOfValue([entries, second].map(Object.fromEntries));

  expect(hashOf(entries.toReversed())).toBe(hashOf(entries));
  expect(hashOf(entries.with(0, ['k', 0]))).not.toBe(hashOf(entries));
});
