/**
 * Warns about mistakes in `findTenant` and in custom verifiers that stop tenants from being separate. Real deliveries
 * still succeed with them, so nothing else would show them.
 */
import type { Source } from '../authoring/source.ts';
import { sha256Hex } from '../core/inbox/inbox-key.ts';
import { forTenant } from '../core/inbox/tenant-keys.ts';
import type { Telemetry } from '../core/ports.ts';
import type { TenantResult } from './look-up-tenant.ts';

type Warner = Pick<Telemetry, 'warn'>;

/** The number of secrets that an instance compares. The usual mistakes affect every tenant, so a sample finds them. */
const REMEMBERED_SECRETS = 1000;

/** What `String`, `Number` and template literals make of a missing value. */
const isMissingValue = (text: string): boolean => ['undefined', 'null', 'NaN'].includes(text);

const SHARED_SECRET =
  "findTenant returned the same secret for two tenants, so one delivery can apply for both. Give each tenant its own secret, and return its stored ID, not the URL's name";
const MISSING_ID =
  'findTenant returned an id that is the text of a missing value. Tenants with the same id drop each other as duplicates';
const MISSING_SECRET =
  'findTenant returned a secret that is the text of a missing value. It is ignored, because anyone could sign with it';
const UNREAD_SECRETS =
  "the verifier accepted a delivery without reading `secrets`, so the delivery may also verify at every other tenant's URL";

/**
 * Creates a function that checks the result of each lookup, and returns it without the secrets that are missing values.
 * It compares secrets across sources, because an ID means the same tenant in all of them.
 */
export function createCheckTenant(telemetry: Warner): (source: string, result: TenantResult) => TenantResult {
  const owners = new Map<string, string>();
  return (name, result) => {
    if (result.kind !== 'found') return result;
    const { tenant } = result;
    const secrets = result.secrets.filter((secret) => !isMissingValue(secret));
    const source = forTenant(name, tenant);
    if (isMissingValue(tenant)) telemetry.warn(MISSING_ID, { source });
    if (secrets.length < result.secrets.length) telemetry.warn(MISSING_SECRET, { source });

    const hashes = secrets.map(sha256Hex);
    const otherTenant = hashes.map((hash) => owners.get(hash)).find((owner) => (owner ?? tenant) !== tenant);
    if (otherTenant !== undefined) telemetry.warn(SHARED_SECRET, { source, otherTenant });
    if (owners.size >= REMEMBERED_SECRETS) owners.clear();
    for (const hash of hashes) owners.set(hash, tenant);
    return { ...result, secrets };
  };
}

/** Returns the source's preset, with a verifier that warns once if it accepts a delivery without reading its secrets. */
export function watchVerifier({ name: source, provider }: Source, telemetry: Warner): Source['provider'] {
  const { scheme } = provider;
  if (scheme.kind !== 'code') return provider;
  let hasWarned = false;

  function watch<Input extends { readonly secrets: readonly string[] }>(given: Input) {
    let isRead = false;
    const input: Input = {
      ...given,
      get secrets() {
        isRead = true;
        return given.secrets;
      },
    };
    const check = <Verdict extends { readonly kind: string }>(verdict: Verdict): Verdict => {
      if (verdict?.kind !== 'verified' || isRead || hasWarned) return verdict;
      hasWarned = true;
      telemetry.warn(UNREAD_SECRETS, { source });
      return verdict;
    };
    return { input, check };
  }

  const { verifyAsync } = scheme;
  return {
    ...provider,
    scheme: {
      ...scheme,
      verify(given) {
        const { input, check } = watch(given);
        return check(scheme.verify(input));
      },
      ...(verifyAsync && {
        async verifyAsync(given) {
          const { input, check } = watch(given);
          return check(await verifyAsync(input));
        },
      }),
    },
  };
}
