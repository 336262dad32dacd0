/** Works through a long list a few items at a time. */

/** Splits a list into consecutive chunks of `size` items. The last can be shorter, and an empty list has none. */
export function* chunksOf<Item>(items: readonly Item[], size: number): Generator<Item[], undefined> {
  for (let start = 0; start < items.length; start += size) yield items.slice(start, start + size);
}

/**
 * Runs `act` on every item, with at most `limit` calls at a time, and returns the results in the items' order. The first
 * failure rejects at once, and no further call starts.
 */
export async function mapConcurrently<Item, Result>(
  items: readonly Item[],
  limit: number,
  act: (item: Item) => Promise<Result>,
): Promise<Result[]> {
  const results: Result[] = [];
  // The lanes share one generator, so a lane that fails closes it for all of them.
  const waiting = (function* () {
    yield* items.entries();
  })();
  async function runLane(): Promise<void> {
    for (const [index, item] of waiting) results[index] = await act(item);
  }
  await Promise.all(Array.from({ length: Math.min(limit, items.length) }, runLane));
  return results;
}
