/** Verifies a request to a tenant's URL, with the secrets that the source's `findTenant` returns. */
import type { SecretResult } from '../../adapters/secrets/signing-secrets.ts';
import { urlOfTenant } from '../../authoring/find-tenant.ts';
import type { Source } from '../../authoring/source.ts';
import type { Clock, Telemetry } from '../../core/ports.ts';
import { type TenantVerdict, type Verified, type VerifyDeps, type VerifyTenant, verify } from '../../receive/verify.ts';
import type { LookUpTenant, TenantResult } from './look-up-tenant.ts';
import { createTenantCache, type TenantCache } from './tenant-cache.ts';
import { createCheckTenant, warnAboutSecrets, watchVerifier } from './tenant-mistakes.ts';

export interface VerifyTenantDeps extends Pick<VerifyDeps, 'documents'> {
  readonly sources: Iterable<Source>;
  readonly lookUp: LookUpTenant;
  readonly clock: Clock;
  readonly telemetry: Pick<Telemetry, 'warn'>;
}

export function createVerifyTenant({ sources, lookUp, documents, clock, telemetry }: VerifyTenantDeps): VerifyTenant {
  const checkTenant = createCheckTenant(telemetry);
  const prepared = new Map<string, { readonly cache: TenantCache; readonly provider: Source['provider'] }>();
  for (const source of sources) {
    const { name, findTenant } = source;
    if (findTenant === undefined) continue;
    const cache = createTenantCache(
      async (tenantName) => checkTenant(source, await lookUp(findTenant, tenantName)),
      clock,
    );
    prepared.set(name, { cache, provider: watchVerifier(source, telemetry) });
  }

  return async (source, request, signedBytes, invocation) => {
    const { tenantName = '' } = request;
    const { cache, provider = source.provider } = prepared.get(source.name) ?? {};
    // `verify` decides by the secrets that it read last, so the ID always comes from the same lookup as the secret.
    const lookups: TenantResult[] = [];
    const secretsOf = async (_source: string, after: 'start' | 'mismatch'): Promise<SecretResult> => {
      const result = await cache?.(tenantName, after);
      if (result !== undefined) lookups.push(result);
      return result?.kind === 'found' && result.secrets.length > 0
        ? { kind: 'found', secrets: result.secrets }
        : { kind: 'none', reason: 'no_usable_secret' };
    };
    const publicUrl = source.publicUrl && urlOfTenant(source.publicUrl, tenantName);
    const deps = { secrets: { secretsOf }, documents };
    const verified = await verify(deps, { ...source, provider, publicUrl }, request, signedBytes, invocation);
    const lookup = lookups.at(-1);
    if (lookup?.kind === 'found' && mayBeWrongSecret(source, verified)) warnAboutSecrets(source, lookup, telemetry);
    return toVerdict(verified, lookup);
  };
}

/** A custom verifier may give any reason for a wrong secret. */
const mayBeWrongSecret = ({ provider }: Source, verified: Verified): boolean =>
  verified.kind === 'no-secret' ||
  (verified.kind === 'unauthenticated' &&
    (verified.reason === 'signature_mismatch' || provider.scheme.kind === 'code'));

/** Anyone can request any name, so a missing tenant or secret is the request's fault, and must not cause a 503. */
function toVerdict(verified: Verified, lookup: TenantResult | undefined): TenantVerdict {
  if (lookup === undefined) return { verified };
  if (lookup.kind === 'unavailable') return { verified: { kind: 'key-unavailable', reason: lookup.reason } };
  if (lookup.kind === 'none') return { verified: { kind: 'unauthenticated', reason: lookup.reason } };
  return {
    verified: verified.kind === 'no-secret' ? { kind: 'unauthenticated', reason: 'no_usable_secret' } : verified,
    tenant: lookup.tenant,
  };
}
