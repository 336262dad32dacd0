import type { Source, Sources } from '../../lambda/authoring/define-sources.ts';
import { isTenantName, splitTenant } from '../../lambda/core/inbox/tenant-keys.ts';
import { originalSource } from '../../lambda/core/repair.ts';
import { UserError } from '../../lambda/core/user-error.ts';

/** Returns a source by name. @throws UserError that lists the known sources. */
export function knownSource(sources: Sources, name: string): Source {
  const source = sources.get(name);
  if (source === undefined) throw unknownSource([...sources.keys()]);
  return source;
}

/**
 * Validates a `--source` filter without loading the application. It may name a repair's pseudo-source, and it may
 * end in a tenant, as in `shop/acme`.
 *
 * @throws UserError that lists the deployed sources.
 */
export function requireSourceName(
  deployment: { readonly sourceNames: readonly string[] },
  name: string | undefined,
): void {
  if (name === undefined) return;
  const { source, tenant } = splitTenant(name);
  requireWebhookSource(deployment, originalSource(source));
  if (tenant !== undefined && !isTenantName(tenant))
    throw new UserError(`After the source and its slash, expected ${TENANT_ID}.`);
}

/** Describes a valid tenant ID in an error message. */
export const TENANT_ID = 'a tenant ID of 1 to 100 letters, digits, dots, hyphens and underscores';

interface SourceNames {
  readonly sourceNames: readonly string[];
  readonly sourcesWithTenants: readonly string[];
}

/** Whether a source, or the source of a repair, has tenants. */
export const hasTenants = ({ sourcesWithTenants }: SourceNames, name: string): boolean =>
  sourcesWithTenants.includes(originalSource(name));

/** Whether a source, or a shared prefix such as `scope:orders`, names no tenant although tenants have keys under it. */
export function mayLackTenant(deployment: SourceNames, prefix: string): boolean {
  if (splitTenant(prefix).tenant !== undefined) return false;
  return deployment.sourceNames.includes(prefix)
    ? hasTenants(deployment, prefix)
    : deployment.sourcesWithTenants.length > 0;
}

/** Like {@link requireSourceName}, for a command that needs a source with a webhook URL. */
export function requireWebhookSource(deployment: { readonly sourceNames: readonly string[] }, name: string): void {
  if (!deployment.sourceNames.includes(name)) throw unknownSource(deployment.sourceNames);
}

/**
 * The error for an unknown source. It omits the name that the user typed, which may be a secret pasted in the wrong
 * place.
 */
const unknownSource = (names: readonly string[]): UserError =>
  new UserError(`Unknown source. Available sources: ${names.join(', ')}.`);
