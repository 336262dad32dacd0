/**
 * Encodes step and handler results with the semantics of `JSON.stringify`, while preserving the types that DynamoDB has
 * beyond JSON: big integers, bytes and sets.
 */

import { isObject } from '../unknown-value.ts';
import { type AttributeValue, encodeValue, isNumberValue } from './attribute-value.ts';
import { requireJson } from './json-payload.ts';

/**
 * An encoded result. `value` normally holds it. `json` holds it instead if it is valid JSON that DynamoDB cannot
 * represent, such as deep nesting, `1e-200` or a lone surrogate. Neither is present for `undefined`.
 */
export type EncodedValue = { readonly value?: AttributeValue; readonly json?: { readonly S: string } };

/**
 * @param depth The number of maps that will enclose the value.
 * @throws OncehookError `INVALID_WORK` if the value has no JSON form.
 */
export function encodeStoredValue(value: unknown, path: string, depth = 0): EncodedValue {
  try {
    const plain = toPlain(value, '');
    return plain === undefined ? {} : { value: encodeValue(plain, path, depth) };
  } catch {
    return { json: { S: requireJson(value, path, () => JSON.stringify(value, keepNumberType)) } };
  }
}

/** `parseJson` reads long integers as `bigint`, so a large `number` is written with an exponent. */
function keepNumberType(this: object, key: string, value: unknown): unknown {
  // `value` has already been through the program's `BigInt.prototype.toJSON`, which may round.
  const original: unknown = Reflect.get(this, key);
  const integer = typeof original === 'bigint' ? original : value;
  if (typeof integer === 'bigint') return JSON.rawJSON(String(integer));
  const isLarge = typeof value === 'number' && Number.isInteger(value) && !Number.isSafeInteger(value);
  return isLarge ? JSON.rawJSON(value.toExponential()) : value;
}

function toPlain(given: unknown, key: string, ancestors: readonly object[] = []): unknown {
  if (given instanceof Uint8Array || given instanceof Set || (isObject(given) && isNumberValue(given))) return given;
  const value: unknown =
    isObject(given) && 'toJSON' in given && typeof given['toJSON'] === 'function' ? given['toJSON'](key) : given;
  if (typeof value === 'function' || typeof value === 'symbol') return undefined;
  if (typeof value === 'number') return Number.isFinite(value) ? value : null;
  if (!isObject(value)) return value;
  if (value instanceof String || value instanceof Number || value instanceof Boolean) return value.valueOf();
  if (ancestors.includes(value) || Object.hasOwn(value, '')) throw new TypeError('not representable in DynamoDB');

  const path = [...ancestors, value];
  if (Array.isArray(value)) return Array.from(value, (member, index) => toPlain(member, String(index), path) ?? null);
  const members = Object.entries(value).map(([name, member]) => [name, toPlain(member, name, path)]);
  return Object.fromEntries(members.filter(([, member]) => member !== undefined));
}
