/** Memoizes `make`, which runs on the first call. It must not return `undefined`. */
export function once<Value>(make: () => Value): () => Value {
  let made: Value | undefined;
  return () => (made ??= make());
}

/** Memoizes a read, so that several callers share one request. A read that has failed is tried again by the next call. */
export function shareRead<Value>(read: () => Promise<Value>): () => Promise<Value> {
  let reading: Promise<Value> | undefined;
  return () =>
    (reading ??= read().catch((error: unknown) => {
      reading = undefined;
      throw error;
    }));
}
