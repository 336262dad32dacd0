import type { AnyPreset } from '../../providers/engine/preset.ts';

/**
 * Copies a body without the preset's `secretFields`, or returns the body itself if it has none of them. A signature in
 * the body is also removed: it covers only some fields, so it would authenticate any change to the others.
 */
export function withoutSecrets<Body>(body: Body, provider: AnyPreset | undefined): Body {
  if (provider === undefined) return body;
  const { scheme, secretFields = [] } = provider;
  const signature = 'field' in scheme && scheme.field !== undefined ? [scheme.field] : [];
  return [...secretFields, ...signature].reduce(without, body);
}

function without<Value>(value: Value, [name, ...rest]: readonly string[]): Value {
  if (typeof value !== 'object' || value === null || name === undefined) return value;
  let copy: (Value & object) | undefined;
  for (const key of name === '*' ? Object.keys(value) : [name]) {
    if (!Object.hasOwn(value, key)) continue;
    const inner: unknown = Reflect.get(value, key);
    const kept = rest.length === 0 ? undefined : without(inner, rest);
    if (kept === inner) continue;
    copy ??= Array.isArray(value) ? Object.assign([], value) : { ...value };
    // An array's other elements keep their positions.
    if (kept === undefined && !Array.isArray(copy)) Reflect.deleteProperty(copy, key);
    else Reflect.set(copy, key, kept ?? null);
  }
  return copy ?? value;
}
