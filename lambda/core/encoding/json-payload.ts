import { OncehookError } from '../errors.ts';
import { isObject } from '../unknown-value.ts';
import { cutText } from './cut-text.ts';
import { stringifyJson } from './json.ts';

/**
 * Serializes a message as `JSON.stringify` does, writing a `bigint` with all its digits.
 *
 * @param path Names the value in the error message.
 * @throws OncehookError `INVALID_WORK` if the value has no JSON form, or if JSON would lose a part of it.
 */
export const encodePayload = (payload: unknown, path: string): string =>
  requireJson(payload, path, () => stringifyJson(payload, refuseLoss), REDRIVE);

const REDRIVE = '. A redrive reruns the handler, except its finished steps';

/** @throws OncehookError `INVALID_WORK` if `stringify` finds no JSON form, for example because `value` is circular. */
export function requireJson(value: unknown, path: string, stringify: () => string | undefined, advice = ''): string {
  let problem = `its type is ${typeof value}`;
  try {
    const json = stringify();
    if (json !== undefined) return json;
  } catch (error) {
    problem = error instanceof Error ? error.message.replace(/\n.*/s, '') : 'toJSON failed';
  }
  throw new OncehookError('INVALID_WORK', `${path} is not JSON-serializable (${problem})${advice}`, {
    retryable: false,
  });
}

function refuseLoss(member: unknown, key: string, holder: object): void {
  // The `toJSON` of an invalid Date returns null.
  const loss = describeLoss(member ?? Reflect.get(holder, key));
  if (loss !== undefined) throw new TypeError(`${key === '' ? 'it' : `"${cutText(key, 40)}"`} is ${loss}`);
}

/** Classes whose data is in no enumerable field. */
const OPAQUE = [
  'RegExp',
  'URLSearchParams',
  'Headers',
  'FormData',
  'Request',
  'Response',
  'Blob',
  'File',
  'ArrayBuffer',
];

/** Says what a value is and how to fix it, if JSON would write it as `null` or `{}`. */
function describeLoss(value: unknown): string | undefined {
  if (typeof value === 'number') return Number.isFinite(value) ? undefined : `${value}; pass a finite number or null`;
  if (!isObject(value) || Array.isArray(value)) return undefined;
  if (typeof Reflect.get(value, 'then') === 'function') return 'a promise; await it';
  // Unlike `instanceof`, the tag also recognizes the objects of another realm, as under Jest.
  const tag = Object.prototype.toString.call(value).slice('[object '.length, -1);
  if (tag === 'Date' && Number.isNaN(Number(value))) return 'an invalid Date; pass a valid one or null';
  if (tag === 'Set') return 'a Set; pass [...set]';
  if (tag === 'Map') return 'a Map; pass Object.fromEntries(map)';
  if (tag === 'Error' && Object.keys(value).length === 0) return 'an Error; pass its message';
  if (OPAQUE.includes(tag)) return `an instance of ${tag}; pass a string or a plain object`;
  return /(Iterator|Generator|Iterator Helper)$/.test(tag) ? 'an iterator; pass an array' : undefined;
}
