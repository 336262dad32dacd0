import type { VNode } from 'preact';
import { tenantOfKey } from '../../../../lambda/core/inbox/tenant-keys.ts';
import { plural, visible } from '../format.ts';

const SHOWN_TENANTS = 10;

/** Warns that an action covers more than one customer, which a tag or an error that they share can hide. */
export function TenantCounts({ keys }: { readonly keys: readonly string[] }): VNode | null {
  const groups = [...Map.groupBy(keys, (key) => tenantOfKey(key))].toSorted(([, a], [, b]) => b.length - a.length);
  if (groups.length < 2) return null;
  const shown = groups
    .slice(0, SHOWN_TENANTS)
    .map(([tenant, { length }]) => `${visible(tenant ?? 'without a tenant')} (${length})`);
  return (
    <p class="notice warning tenant">
      This covers {plural(groups.filter(([tenant]) => tenant !== undefined).length, 'tenant')}: {shown.join(', ')}
      {groups.length > SHOWN_TENANTS && `, and ${groups.length - SHOWN_TENANTS} more`}.
    </p>
  );
}
