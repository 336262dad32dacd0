type Entry = { readonly kind: 'event' } | { readonly kind: 'unusable'; readonly reason: string };

/** Lists a batch's unusable entries by zero-based index, with the reasons. Returns `undefined` if there are none. */
export function describeUnusable(items: readonly Entry[]): string | undefined {
  const runs: { readonly reason: string; readonly from: number; to: number }[] = [];
  for (const [index, item] of items.entries()) {
    if (item.kind === 'event') continue;
    const last = runs.at(-1);
    // Adjacent entries with the same reason are reported as a range, because errors are truncated to 300 characters.
    if (last !== undefined && last.reason === item.reason && last.to === index - 1) last.to = index;
    else runs.push({ reason: item.reason, from: index, to: index });
  }
  if (runs.length === 0) return undefined;
  const count = items.filter(({ kind }) => kind === 'unusable').length;
  const ranges = runs.map(({ reason, from, to }) => `${from === to ? from : `${from} to ${to}`}: ${reason}`);
  return `${count} of ${items.length} entries cannot be used. ${ranges.join('; ')}`;
}
