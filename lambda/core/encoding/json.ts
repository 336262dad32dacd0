/**
 * Parses and serializes JSON without losing digits. `JSON.parse` rounds integers beyond 2^53, which can make two IDs or
 * amounts equal. Here they are parsed as `bigint`, and serialized unchanged.
 *
 * If an object repeats a key, the last value wins, as in `JSON.parse`. The event ID, the handler and the outbox all use
 * the same parsed value, so they cannot disagree.
 *
 * @see https://tc39.es/proposal-json-parse-with-source/
 */

import { UserError } from '../user-error.ts';

type Reviver = (key: string, value: unknown, context?: { readonly source?: string }) => unknown;

const parseWith: (text: string, reviver?: Reviver) => unknown = JSON.parse;

// Parsing with a reviver is several times slower, so it runs only where 16 digits in a row occur.
const MAY_HOLD_LARGE_INTEGER = /\d{16}/;
const INTEGER = /^-?\d+$/;

const keepDigits: Reviver = (_key, value, context) => {
  if (typeof value !== 'number' || Number.isSafeInteger(value)) return value;
  const source = context?.source;
  return source !== undefined && INTEGER.test(source) ? BigInt(source) : value;
};

/** @throws SyntaxError for text that is not JSON. */
export function parseJson(text: string): unknown {
  if (!MAY_HOLD_LARGE_INTEGER.test(text)) return parseWith(text);
  try {
    if (hasRawJson(JSON)) return parseWith(text, keepDigits);
    parseWith(text);
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
  }
  return parseWithoutReviver(text);
}

/**
 * Parses the text with each number replaced by its position in a list, and restores the numbers without recursion.
 *
 * A reviver cannot do this everywhere. Node.js 20 gives it no source text, and it overflows the stack at a few thousand
 * levels. A nesting limit is no alternative, because stored bodies can be that deep and must still open.
 *
 * @param text Must be valid JSON.
 */
function parseWithoutReviver(text: string): unknown {
  const numbers: unknown[] = [];
  let isInString = false;
  const indexed = text.replace(/\\.|"|-?\d[\d.eE+-]*/g, (source) => {
    if (source === '"') isInString = !isInString;
    if (isInString || source === '"') return source;
    return String(numbers.push(keepDigits('', Number(source), { source })) - 1);
  });
  const root = { value: parseWith(indexed) };
  const pending: object[] = [root];
  for (let parent = pending.pop(); parent !== undefined; parent = pending.pop()) {
    for (const key of Array.isArray(parent) ? parent.keys() : Object.keys(parent)) {
      const value = Reflect.get(parent, key);
      if (typeof value === 'object' && value !== null) pending.push(value);
      else if (typeof value === 'number') Reflect.set(parent, key, numbers[value]);
    }
  }
  return root.value;
}

interface RawJson {
  rawJSON(text: string): unknown;
}
const hasRawJson = (json: object): json is RawJson => 'rawJSON' in json;

/**
 * Returns a value that `JSON.stringify` writes as exactly `text`, which must be a JSON string or number.
 *
 * @throws UserError on Node.js 20, if no such value exists. The CLI turns on `JSON.rawJSON` there, so it never throws.
 */
export function rawJson(text: string): unknown {
  if (hasRawJson(JSON)) return JSON.rawJSON(text);
  const value = parseWith(text);
  if (JSON.stringify(value) === text) return value;
  throw new UserError(
    'This runtime cannot write a large integer as JSON without changing it. Use Node.js 22 or later.',
  );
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
    return typeof member === 'bigint' ? rawJson(String(member)) : member;
  });
}

/** Whether a `bigint` was converted to something that lacks its decimal or hexadecimal digits. */
function isChanged(original: unknown, converted: unknown): boolean {
  if (typeof original !== 'bigint' || converted === original) return false;
  if (typeof converted === 'number') return String(converted) !== String(original);
  const text = JSON.stringify(converted) ?? '';
  return ![10, 16].some((radix) => text.includes(original.toString(radix)));
}
