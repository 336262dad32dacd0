import { isRecord } from '../../core/unknown-value.ts';

/** Sets a value at a path, creating the intermediate objects. */
export function setAt(target: Record<string, unknown>, path: readonly string[], value: unknown): void {
  const [name, ...rest] = path;
  if (name === undefined) return;
  const own = Object.hasOwn(target, name) ? target[name] : undefined;
  const inner = isRecord(own) ? own : {};
  if (rest.length > 0) setAt(inner, rest, value);
  Object.defineProperty(target, name, {
    value: rest.length === 0 ? value : inner,
    enumerable: true,
    writable: true,
    configurable: true,
  });
}

/** Expands space-separated, dotted paths below `root`, which is empty for the body itself. */
export const pathsUnder = (root: string, ...lines: readonly string[]): readonly (readonly string[])[] =>
  lines.flatMap((line) => line.split(' ')).map((path) => (root === '' ? path : `${root}.${path}`).split('.'));

/** Copies a value without the field at a path, or returns the value itself if it has none. `*` is every member. */
export function withoutPath<Value>(value: Value, [name, ...rest]: readonly string[]): Value {
  if (typeof value !== 'object' || value === null || name === undefined) return value;
  let copy: (Value & object) | undefined;
  for (const key of name === '*' ? Object.keys(value) : [name]) {
    if (!Object.hasOwn(value, key)) continue;
    const inner: unknown = Reflect.get(value, key);
    const kept = rest.length === 0 ? undefined : withoutPath(inner, rest);
    if (kept === inner) continue;
    copy ??= Array.isArray(value) ? Object.assign([], value) : { ...value };
    // An array's other elements keep their positions.
    if (kept === undefined && !Array.isArray(copy)) Reflect.deleteProperty(copy, key);
    else Reflect.set(copy, key, kept ?? null);
  }
  return copy ?? value;
}
