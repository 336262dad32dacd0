import type { Source } from '../../lambda/authoring/define-sources.ts';
import { isTenantName } from '../../lambda/core/inbox/tenant-keys.ts';
import { UserError } from '../../lambda/core/user-error.ts';

/**
 * The name in the URL of the tenant to send to, or `undefined` for a source without tenants.
 *
 * @param inSource The name in a source argument such as `shop/acme`.
 * @throws UserError if a name is missing, invalid or does not apply.
 */
export function chooseTenant(
  source: Source,
  inSource: string | undefined,
  flag: string | undefined,
): string | undefined {
  const tenant = flag ?? inSource;
  if (source.findTenant === undefined) {
    if (tenant === undefined) return undefined;
    throw new UserError(`${source.name} has no tenants, because it has no findTenant. Remove the tenant's name.`);
  }
  if (tenant === undefined) {
    throw new UserError(
      `${source.name} has a URL and a secret for each tenant. Add --tenant NAME, with a name that findTenant finds.`,
    );
  }
  if ((inSource ?? tenant) !== tenant) throw new UserError('The source and --tenant name different tenants.');
  // URLs resolve these two as relative paths.
  if (isTenantName(tenant) && tenant !== '.' && tenant !== '..') return tenant;
  throw new UserError('Invalid tenant name. Use 1 to 100 letters, digits, dots, hyphens and underscores.');
}

/**
 * A tenant's URL, from that of its source. A URL that already ends in the name is returned unchanged.
 *
 * @throws UserError if the URL ends in anything else, which may be another tenant's name.
 */
export function tenantUrl(url: URL, source: string, tenant: string): URL {
  const { pathname } = url;
  if (pathname.endsWith(`/${source}`) && !pathname.endsWith(`/${source}/${tenant}`))
    return Object.assign(new URL(url), { pathname: `${pathname}/${tenant}` });
  if (pathname.endsWith(`/${tenant}`)) return url;
  throw new UserError(`--url must end in /${source} or /${source}/${tenant}`);
}
