/**
 * Deep-copies parsed data, so that a handler's mutations do not reach its next run. Unlike `structuredClone`, it has no
 * depth limit, preserves null prototypes and returns bytes as a `Buffer`. Instances of other classes are not copied.
 */
export function copyValue(value: unknown): unknown {
  const root: Record<string, unknown> = { value };
  const pending = [root];
  for (let parent = pending.pop(); parent !== undefined; parent = pending.pop()) {
    for (const name of Object.keys(parent)) {
      const member = parent[name];
      if (typeof member !== 'object' || member === null) continue;
      if (member instanceof Uint8Array) parent[name] = Buffer.from(member);
      else if (member instanceof Set) parent[name] = new Set([...member].map(copyValue));
      else if (member.constructor === Date) parent[name] = new Date(Number(member));
      else if (Array.isArray(member) || isPlain(member)) {
        const copy = Array.isArray(member) ? [...member] : { ...member };
        if (Object.getPrototypeOf(member) === null) Object.setPrototypeOf(copy, null);
        parent[name] = copy;
        pending.push(copy as Record<string, unknown>);
      }
    }
  }
  return root['value'];
}

/**
 * Whether the value is a plain object. It is not compared with `Object.prototype`, because test runners create objects
 * in another realm.
 */
function isPlain(value: object): boolean {
  const prototype: unknown = Object.getPrototypeOf(value);
  return prototype === null || Object.getPrototypeOf(prototype) === null;
}
