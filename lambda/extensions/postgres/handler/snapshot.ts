/**
 * Deep-copies plain data and built-in values, preserving shared references. Returns `undefined` if it holds a function or
 * an instance of another class, whose private state cannot be copied.
 */
export function snapshot<Value extends object>(value: Value): Value | undefined {
  const copies = new Map<object, object>();
  let isPlain = true;
  const copyOf = (member: unknown): unknown => {
    if (typeof member === 'function') isPlain = false;
    if (typeof member !== 'object' || member === null) return member;
    const prototype: unknown = Object.getPrototypeOf(member);
    const copy = copies.get(member) ?? (CREATE.get(prototype) ?? COPY.get(prototype))?.(member as never);
    if (copy === undefined) isPlain = false;
    else copies.set(member, copy);
    return copy;
  };
  const root = copyOf(value);
  // The loop also visits the entries that it adds.
  for (const [original, copy] of copies) {
    if (original instanceof Map && copy instanceof Map) {
      for (const [key, member] of original) copy.set(copyOf(key), copyOf(member));
    } else if (original instanceof Set && copy instanceof Set) {
      for (const member of original) copy.add(copyOf(member));
    } else if (!COPY.has(Object.getPrototypeOf(original))) {
      const properties = Object.getOwnPropertyDescriptors(original);
      // Non-enumerable properties are shared instead of copied, because SDKs attach their HTTP response that way.
      for (const property of Object.values(properties).filter(({ enumerable }) => enumerable)) {
        if ('value' in property) property.value = copyOf(property.value);
        else isPlain = false;
      }
      Object.defineProperties(copy, properties);
    }
  }
  return isPlain ? (root as Value) : undefined;
}

/** Constructors by prototype. Containers start empty, and their members are copied afterwards. */
const CREATE = new Map<unknown, (original: never) => object>([
  [Object.prototype, () => ({})],
  [null, () => Object.create(null)],
  [Array.prototype, () => []],
  [Map.prototype, () => new Map()],
  [Set.prototype, () => new Set()],
  [Date.prototype, (date: Date) => new Date(date)],
]);

/** Copy functions by prototype, for values whose members need no further copying. */
const COPY = new Map<unknown, (original: never) => object>([
  [Buffer.prototype, (bytes: Buffer) => Buffer.from(bytes)],
  [URL.prototype, (url: URL) => new URL(url)],
  [URLSearchParams.prototype, (query: URLSearchParams) => new URLSearchParams(query)],
  [RegExp.prototype, (pattern: RegExp) => Object.assign(new RegExp(pattern), { lastIndex: pattern.lastIndex })],
  // A blob cannot be changed.
  [Blob.prototype, (blob: Blob) => blob],
  ...[ArrayBuffer, Uint8Array, Int32Array, Float32Array, Float64Array].map(
    ({ prototype }) => [prototype, (data: Uint8Array) => data.slice()] as const,
  ),
]);
