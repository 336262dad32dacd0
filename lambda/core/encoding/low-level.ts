/**
 * Accepts requests in the format of DynamoDB's low-level client, in which each value is wrapped in its type, as in
 * `{ S: 'a' }`.
 *
 * A key attribute cannot be a map, so a request is in that format exactly when its whole key looks like it. Any other
 * value that looks like it is an ordinary map.
 */

import { fieldsOf } from '../unknown-value.ts';
import { type AttributeValue, copyBytes, encodeItem, type Item, MAX_DEPTH, refuse } from './attribute-value.ts';

type Attributes = Readonly<Record<string, unknown>>;

const TYPES = ['S', 'N', 'B', 'BOOL', 'NULL', 'L', 'M', 'SS', 'NS', 'BS'];

const NUMBER = /^[+-]?(\d+(\.\d*)?|\.\d+)(e[+-]?\d+)?$/i;

/** Returns the type and the content of a wrapped value. */
function unwrap(value: unknown): readonly [type: string, content: unknown] | undefined {
  if (typeof value !== 'object' || value === null || Array.isArray(value) || ArrayBuffer.isView(value))
    return undefined;
  const [first, second] = Object.entries(value);
  return first !== undefined && second === undefined && TYPES.includes(first[0]) ? first : undefined;
}

/** @param attributes A key, or values that include those of a key. */
export function isLowLevel(attributes: Attributes): boolean {
  // An `undefined` attribute says nothing about the format. Both encoders reject it by name.
  const values = Object.values(attributes).filter((value) => value !== undefined);
  return values.length > 0 && values.every((value) => unwrap(value) !== undefined);
}

/**
 * Encodes attributes in either format.
 *
 * @param key The attributes that determine the format.
 * @throws OncehookError `INVALID_WORK`, with the path of the invalid value.
 */
export const encodeRequestItem = (attributes: Attributes, path: string, key: Attributes = attributes): Item =>
  isLowLevel(key) ? copyMembers(attributes, path, 0) : encodeItem(attributes, path);

/** Encodes an item's key. Unlike another attribute, an `undefined` one cannot be left out or replaced with `null`. */
export function encodeRequestKey(key: Attributes, path: string): Item {
  const missing = Object.keys(key).find((name) => key[name] === undefined);
  if (missing !== undefined) refuse(`${path}.${missing}`, 'is undefined, but a key needs a value');
  return encodeRequestItem(key, path);
}

function copyMembers(members: object, path: string, depth: number): Item {
  const item: Item = {};
  for (const [name, value] of Object.entries(members)) {
    if (name === '__proto__' || !name.isWellFormed()) refuse(`${path}.${name}`, 'is not a name that can be stored');
    item[name] = copyAttribute(value, `${path}.${name}`, depth);
  }
  return item;
}

/** Validates and copies a value. Numbers stay text, so that they keep all their digits. */
function copyAttribute(value: unknown, path: string, depth: number): AttributeValue {
  const [type, content] =
    unwrap(value) ??
    refuse(path, "is not an attribute value such as { N: '5' }, but the key is in the low-level format");
  const at = `${path}.${type}`;
  if ((type === 'L' || type === 'M') && depth >= MAX_DEPTH) refuse(path, `is nested deeper than ${MAX_DEPTH} levels`);
  switch (type) {
    case 'S':
      return { S: toText(content, at) };
    case 'N':
      return { N: toNumber(content, at) };
    case 'B':
      return { B: toBytes(content, at) };
    case 'SS':
      return { SS: toSet(content, at, toText) };
    case 'NS':
      return { NS: toSet(content, at, toNumber) };
    case 'BS':
      return { BS: toSet(content, at, toBytes) };
    case 'BOOL':
      return typeof content === 'boolean' ? { BOOL: content } : refuse(at, 'must be a boolean');
    case 'NULL':
      return content === true ? { NULL: true } : refuse(at, 'must be true');
    case 'L':
      if (!Array.isArray(content)) return refuse(at, 'must be a list');
      return { L: Array.from(content, (member, n) => copyAttribute(member, `${path}[${n}]`, depth + 1)) };
    default:
      if (Object.prototype.toString.call(content) !== '[object Object]') return refuse(at, 'must be a plain object');
      return { M: copyMembers(fieldsOf(content), path, depth + 1) };
  }
}

const toText = (value: unknown, path: string): string =>
  typeof value === 'string' && value.isWellFormed() ? value : refuse(path, 'must be a string of well-formed Unicode');

const toNumber = (value: unknown, path: string): string =>
  typeof value === 'string' && NUMBER.test(value) ? value : refuse(path, "must be a number as a string, such as '5'");

const toBytes = (value: unknown, path: string): Uint8Array =>
  value instanceof Uint8Array ? copyBytes(value) : refuse(path, 'must be a Uint8Array');

const toSet = <Member>(value: unknown, path: string, toMember: (member: unknown, path: string) => Member): Member[] =>
  Array.isArray(value) && value.length > 0
    ? Array.from(value, (member, n) => toMember(member, `${path}[${n}]`))
    : refuse(path, 'must be a list with at least one member');
