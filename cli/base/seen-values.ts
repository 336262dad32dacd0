/** Explains a filter that matched nothing, with the values of the items that the command read. */
import { type EpochMs, epochMs, toIso } from '../../lambda/core/time.ts';
import type { Terminal } from './ports.ts';
import { plural, printable } from './printable.ts';

/** How many values of one field to show: about one line. */
const MAX_SHOWN = 10;

export interface SeenValues<Field extends string> {
  /** Notes one item. A field that no item mentions, not even as `undefined`, gets no list of values. */
  add(item: { readonly [Name in Field]?: string | readonly string[] | EpochMs | undefined }): void;
  isEmpty(): boolean;
  /** Says that nothing matched, and which values exist. Without a filter, it says nothing. */
  explain(terminal: Pick<Terminal, 'note'>): void;
}

/**
 * @param noun What an item is called, such as `failed event`.
 * @param filter What the operator asked for, by the name to show. It is never printed, because it may be a secret that
 * was pasted in the wrong place.
 */
export function createSeenValues<Field extends string>(
  noun: string,
  filter: Readonly<Record<Field, string | EpochMs | undefined>>,
): SeenValues<Field> {
  const wanted = new Map(Object.entries(filter).filter(([, value]) => value !== undefined));
  const counts = new Map<string, Map<string, number>>();
  const periods = new Map<string, readonly [first: number, last: number]>();
  let items = 0;

  function describe(field: string, values: ReadonlyMap<string, number>): string {
    const period = periods.get(field);
    if (period !== undefined) return period.map((at) => toIso(epochMs(at))).join(' to ');
    const typed = String(wanted.get(field)).toLowerCase();
    // A value that was abbreviated or typed in the wrong case comes first, so that it is never cut off.
    const rank = (value: string): number => Number(value.toLowerCase().includes(typed));
    const shown = [...values]
      .sort(([a, m], [b, n]) => rank(b) - rank(a) || n - m || a.localeCompare(b))
      .slice(0, MAX_SHOWN)
      .map(([value, count]) => `${printable(value)} (${count})`);
    if (values.size > MAX_SHOWN) shown.push(`and ${values.size - MAX_SHOWN} more`);
    return shown.join(', ') || 'none';
  }

  return {
    add(item) {
      items += 1;
      for (const [field, value] of Object.entries(item)) {
        if (!wanted.has(field)) continue;
        const values = counts.getOrInsertComputed(field, () => new Map<string, number>());
        if (typeof value === 'number') {
          const [first, last] = periods.get(field) ?? [value, value];
          periods.set(field, [Math.min(first, value), Math.max(last, value)]);
        } else for (const each of [value ?? []].flat().map(String)) values.set(each, (values.get(each) ?? 0) + 1);
      }
    },
    isEmpty: () => items === 0,
    explain({ note }) {
      if (wanted.size === 0) return;
      const among = ` Among the ${plural(items, noun)} that ${items === 1 ? 'was' : 'were'} read:`;
      note(`Nothing matches this ${new Intl.ListFormat('en').format(wanted.keys())}.${counts.size === 0 ? '' : among}`);
      for (const [field, values] of counts) note(`  ${field}: ${describe(field, values)}`);
    },
  };
}
