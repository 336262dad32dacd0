/** Reads values of unknown shape, such as parsed JSON, thrown errors, users' arguments and other libraries' objects. */
import type { Fields } from './encoding/fields.ts';

/** Whether the value is an object or an array, as opposed to a function, `null` or a primitive. */
export const isObject = (value: unknown): value is Fields => typeof value === 'object' && value !== null;

/** Whether the value is an object, as opposed to an array, a function, `null` or a primitive. */
export const isRecord = (value: unknown): value is Record<string, unknown> => isObject(value) && !Array.isArray(value);

/**
 * Makes any value safe to destructure, or to test with `in`. An object, array or function is returned as it is, and a
 * primitive is boxed. `null` and `undefined` become a new empty object.
 */
export const fieldsOf = (value: unknown): Fields => Object(value);

/** Reads a nested member, which may be inherited. Returns `undefined` if any part of the path is missing. */
export const memberAt = (target: unknown, ...path: readonly PropertyKey[]): unknown =>
  path.reduce<unknown>((value, name) => Reflect.get(fieldsOf(value), name), target);

/** Reads a path in parsed data. Unlike {@link memberAt}, it follows only own properties, and so never reaches a prototype. */
export const valueAt = (data: unknown, path: readonly string[]): unknown =>
  path.reduce<unknown>(
    (value, name) => (isObject(value) && Object.hasOwn(value, name) ? value[name] : undefined),
    data,
  );

/** Like {@link valueAt}, but `*` in the path stands for every member. */
export function valuesAt(value: unknown, [name, ...rest]: readonly string[]): readonly unknown[] {
  if (name === undefined) return [value];
  if (typeof value !== 'object' || value === null) return [];
  return (name === '*' ? Object.values(value) : [valueAt(value, [name])]).flatMap((inner) => valuesAt(inner, rest));
}
