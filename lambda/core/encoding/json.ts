/**
 * Parses and serializes JSON without losing digits. `JSON.parse` rounds integers beyond 2^53, which can make two IDs or
 * amounts equal. Here they are parsed as `bigint`, and serialized unchanged.
 *
 * If an object repeats a key, the last value wins, as in `JSON.parse`. The event ID, the handler and the outbox all use
 * the same parsed value, so they cannot disagree.
 */

import { UserError } from '../user-error.ts';

/**
 * An integer from 9 × 10^15 where a value can start, which excludes a time in microseconds. A string can match too, but
 * not a hexadecimal ID or one of digits only. The first digits are written out, because V8 then scans four times faster.
 */
const MAY_HOLD_LARGE_INTEGER = /\d\d\d\d\d\d\d\d\d{8}(?<=(?:^|[:,[])\s*-?\d{16})(?:\d|(?<=9\d{15}))/;

/** The escapes, quotes and numbers of valid JSON. One pattern for a whole string would overflow on millions of escapes. */
const TOKENS = /\\.|"|-?\d[\d.eE+-]*/g;
const INTEGER = /^-?\d+$/;

/** @throws SyntaxError for text that is not JSON. */
export function parseJson(text: string): unknown {
  const value: unknown = JSON.parse(text);
  if (!MAY_HOLD_LARGE_INTEGER.test(text)) return value;

  // Each large number is replaced by a position in this list, which is added to a value that no other number reaches.
  const large: (number | bigint)[] = [];
  let isInString = false;
  const indexed = text.replace(TOKENS, (token) => {
    if (token === '"') isInString = !isInString;
    if (isInString || token === '"' || Math.abs(Number(token)) < FIRST_INDEX) return token;
    const isExact = !INTEGER.test(token) || Number.isSafeInteger(Number(token));
    return String(FIRST_INDEX + large.push(isExact ? Number(token) : BigInt(token)) - 1);
  });
  return large.some((each) => typeof each === 'bigint') ? restoreNumbers(JSON.parse(indexed), large) : value;
}

/** Leaves room for a position in any list below 2^53. */
const FIRST_INDEX = 9e15;

/**
 * A reviver cannot do this. It is several times slower, and it overflows the stack at a few thousand levels, which stored
 * bodies can have.
 */
function restoreNumbers(value: unknown, large: readonly unknown[]): unknown {
  const root = { value };
  const pending: object[] = [root];
  for (let parent = pending.pop(); parent !== undefined; parent = pending.pop()) {
    for (const key of Array.isArray(parent) ? parent.keys() : Object.keys(parent)) {
      const member = Reflect.get(parent, key);
      if (typeof member === 'object' && member !== null) pending.push(member);
      else if (typeof member === 'number' && member >= FIRST_INDEX)
        Reflect.set(parent, key, large[member - FIRST_INDEX]);
    }
  }
  return root.value;
}

/**
 * Like `JSON.stringify`, but writes a `bigint` as a number.
 *
 * @param check Receives each value after its `toJSON`, and rejects it by throwing.
 * @throws UserError if the program's `BigInt.prototype.toJSON` changes a value. Bypassing that method would change the
 * messages and event IDs of programs in which it is harmless.
 */
export function stringifyJson(value: unknown, check?: (member: unknown, key: string, holder: object) => void): string {
  const convertsBigInt = 'toJSON' in BigInt.prototype;
  return JSON.stringify(value, function (this: object, key, member: unknown) {
    if (convertsBigInt && isChanged(Reflect.get(this, key), member))
      throw new UserError('BigInt.prototype.toJSON changes a large integer. Remove it, or return this.toString()');
    check?.(member, key, this);
    return typeof member === 'bigint' ? JSON.rawJSON(String(member)) : member;
  });
}

/** Whether a `bigint` was converted to something that lacks its decimal or hexadecimal digits. */
function isChanged(original: unknown, converted: unknown): boolean {
  if (typeof original !== 'bigint' || converted === original) return false;
  if (typeof converted === 'number') return String(converted) !== String(original);
  const text = JSON.stringify(converted) ?? '';
  return ![10, 16].some((radix) => text.includes(original.toString(radix)));
}
