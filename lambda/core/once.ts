/** Memoizes `make`, which runs on the first call. It must not return `undefined`. */
export function once<Value>(make: () => Value): () => Value {
  let made: Value | undefined;
  return () => (made ??= make());
}
