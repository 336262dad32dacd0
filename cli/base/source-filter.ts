/** The `--source` and `--tenant` filters. Both match keys, because a tenant chooses everything else about its events. */
import {
  forTenant,
  type SourceName,
  splitTenant,
  tenantOfKey,
  withoutTenant,
} from '../../lambda/core/inbox/tenant-keys.ts';
import { originalSource } from '../../lambda/core/repair.ts';
import { UserError } from '../../lambda/core/user-error.ts';
import { shellWord } from './printable.ts';

export interface SourceFilter {
  /** `shop` covers all tenants of that source. `shop/acme` is the same as `shop` with the tenant `acme`. */
  readonly source?: string | undefined;
  /** Without `source`, it matches this tenant in every source. */
  readonly tenant?: string | undefined;
  /** Makes `source` also match the repairs of that source. */
  readonly withRepairs?: true;
}

/**
 * Returns the filter's plain source and its tenant, however they were spelled.
 *
 * @throws UserError if it names two tenants.
 */
export function splitSourceFilter(filter: SourceFilter): {
  source: SourceName | undefined;
  tenant: string | undefined;
} {
  const { source, tenant = filter.tenant } = filter.source === undefined ? NO_SOURCE : splitTenant(filter.source);
  if (tenant !== (filter.tenant ?? tenant))
    throw new UserError('The source names a different tenant than the tenant filter does. Name one tenant.');
  return { source, tenant };
}

const NO_SOURCE = { source: undefined, tenant: undefined };

/** @param key An inbox key, a sequence key or a message ID. */
export function matchesSource(key: string, filter: SourceFilter): boolean {
  const { source, tenant } = splitSourceFilter(filter);
  const has = withoutTenant(key.split('#', 1)[0] ?? '');
  return (
    (tenant === undefined || tenantOfKey(key) === tenant) &&
    (source === undefined || has === source || (filter.withRepairs === true && originalSource(has) === source))
  );
}

/** The filter as options for a suggested command, each with a leading space. It is empty without a filter. */
export function sourceFlags(filter: SourceFilter): string {
  const { source, tenant } = splitSourceFilter(filter);
  if (source !== undefined) return ` --source ${shellWord(forTenant(source, tenant))}`;
  return tenant === undefined ? '' : ` --tenant ${shellWord(tenant)}`;
}
