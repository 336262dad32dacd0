/** Looks up the qualified source of a tenant's event; see `core/inbox/tenant-keys.ts`. */
import { isTenantName, splitTenant } from '../core/inbox/tenant-keys.ts';
import type { FailureSummary } from '../core/outcome.ts';
import { originalSource } from '../core/repair.ts';
import type { Source, Sources } from './source.ts';

/**
 * Explains why a source from {@link withTenants} must not run its events, or returns `undefined` if it may. Adding or
 * removing `findTenant` changes every key, so an event from before that change would not be recognized as a duplicate,
 * and its handler would write to the wrong customer's data.
 */
export function tenantMismatch({ name, findTenant }: Source): FailureSummary | undefined {
  const { source, tenant } = splitTenant(originalSource(name));
  if ((tenant === undefined) === (findTenant === undefined)) return undefined;
  const message =
    tenant === undefined
      ? `the event has no tenant, but source ${source} has findTenant. Give the tenants a new source name, then redrive`
      : `the event has a tenant, but source ${source} has no findTenant. Restore findTenant, then redrive`;
  return { name: 'TenantMismatch', message };
}

/**
 * Looks up sources by their qualified name, such as `shop/acme`, and returns them under that name. A source with a
 * {@link tenantMismatch} has no rules, so that no caller can run its handlers.
 */
export const withTenants = (sources: Pick<Sources, 'get'>): Pick<Sources, 'get'> => ({
  get(name) {
    const { source: plainName, tenant } = splitTenant(name);
    const source = sources.get(plainName);
    if (source === undefined || (tenant !== undefined && !isTenantName(tenant))) return undefined;
    const named = tenant === undefined ? source : { ...source, name };
    return tenantMismatch(named) === undefined ? named : { ...named, rules: new Map(), repairs: new Map() };
  },
});
