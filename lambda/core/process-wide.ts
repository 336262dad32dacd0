/** Returns the value that every copy of a module in this process shares under a name, and creates it on first use. */
export function processWide<Value>(name: string, create: () => Value): Value {
  const holder: Record<symbol, Value | undefined> = globalThis;
  const key = Symbol.for(`oncehook.${name}`);
  holder[key] ??= create();
  return holder[key];
}
