/** Tenants choose their own tags, so a command that changes what a tag selects first shows whose items those are. */
import { tenantOfKey } from '../../lambda/core/inbox/tenant-keys.ts';
import type { Terminal } from '../base/ports.ts';
import { plural, printable } from '../base/printable.ts';
import { PREVIEWED } from './bulk.ts';

export interface TenantCounts {
  /** Counts one item by its inbox key or message ID. */
  add(key: string): void;
  /** Prints the largest counts. It prints nothing unless an item has a tenant. */
  print(terminal: Pick<Terminal, 'note'>): void;
}

/** @param noun What an item is called, such as `event`. */
export function createTenantCounts(noun: string, keys: Iterable<string> = []): TenantCounts {
  const counts = new Map<string, number>();
  let others = 0;
  function add(key: string): void {
    const tenant = tenantOfKey(key);
    if (tenant === undefined) others += 1;
    else counts.set(tenant, (counts.get(tenant) ?? 0) + 1);
  }
  for (const key of keys) add(key);

  return {
    add,
    print({ note }) {
      if (counts.size === 0) return;
      const sorted = [...counts].sort(([a, m], [b, n]) => n - m || a.localeCompare(b));
      const advice = counts.size > 1 || others > 0 ? ' To select one, add --tenant.' : '';
      note(`Any tenant can use this tag. The selection covers ${plural(counts.size, 'tenant')}.${advice}`);
      for (const [tenant, count] of sorted.slice(0, PREVIEWED)) note(`  ${printable(tenant)}: ${plural(count, noun)}`);
      const cut = sorted.slice(PREVIEWED);
      const ofCut = cut.reduce((sum, [, count]) => sum + count, 0);
      if (cut.length > 0) note(`  … and ${plural(cut.length, 'more tenant')}: ${plural(ofCut, noun)}`);
      if (others > 0) note(`  without a tenant: ${plural(others, noun)}`);
    },
  };
}
