/**
 * Deep-copies plain data, preserving shared references. Returns `undefined` if it holds a function or a class instance,
 * whose state cannot be copied.
 */
export function snapshot<Value extends object>(value: Value): Value | undefined {
  const copies = new Map<object, object>();
  let isPlain = true;
  const copyOf = (member: unknown): unknown => {
    if (typeof member === 'function') isPlain = false;
    if (typeof member !== 'object' || member === null) return member;
    const copy = copies.get(member) ?? CREATE.get(Object.getPrototypeOf(member))?.(member as never);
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
    } else if (!(original instanceof Uint8Array)) {
      const properties = Object.getOwnPropertyDescriptors(original);
      // SDKs attach their HTTP response as a non-enumerable property, which the copy shares.
      for (const property of Object.values(properties).filter(({ enumerable }) => enumerable)) {
        if ('value' in property) property.value = copyOf(property.value);
        else isPlain = false;
      }
      Object.defineProperties(copy, properties);
    }
  }
  return isPlain ? (root as Value) : undefined;
}

/** By prototype. Containers start empty. */
const CREATE = new Map<unknown, (original: never) => object>([
  [Object.prototype, () => ({})],
  [null, () => Object.create(null)],
  [Array.prototype, () => []],
  [Map.prototype, () => new Map()],
  [Set.prototype, () => new Set()],
  [Date.prototype, (date: Date) => new Date(date)],
  [Buffer.prototype, (bytes: Buffer) => Buffer.from(bytes)],
  [Uint8Array.prototype, (bytes: Uint8Array) => bytes.slice()],
]);
