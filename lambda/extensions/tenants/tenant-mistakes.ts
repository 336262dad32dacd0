/**
 * Warns about mistakes in `findTenant`, in a tenant's secrets and in custom verifiers. Most of them stop tenants from
 * being separate while real deliveries still succeed, so nothing else would show them.
 */
import type { Source } from '../../authoring/source.ts';
import { sha256Hex } from '../../core/inbox/inbox-key.ts';
import { forTenant } from '../../core/inbox/tenant-keys.ts';
import { describePasteMistake } from '../../core/pasted-value.ts';
import type { Telemetry } from '../../core/ports.ts';
import { describeMistake, describeProblem } from '../../providers/engine/secret-problems.ts';
import type { TenantResult } from './look-up-tenant.ts';

type Warner = Pick<Telemetry, 'warn'>;

/** The number of secrets that an instance compares. The usual mistakes affect every tenant, so a sample finds them. */
const REMEMBERED_SECRETS = 1000;

/** A rotation needs two secrets. A wrong signature is checked against every one, so thousands cause a timeout. */
const MANY_SECRETS = 10;

/** What `String`, `Number` and template literals make of a missing value. */
const isMissingValue = (text: string): boolean => ['undefined', 'null', 'NaN'].includes(text);

const SHARED_SECRET =
  "findTenant returned the same secret for two tenants, so one delivery can apply for both. Give each tenant its own secret, and return its stored ID, not the URL's name";
const MISSING_ID =
  'findTenant returned an id that is the text of a missing value. Tenants with the same id drop each other as duplicates';
const MISSING_SECRET =
  'findTenant returned a secret that is the text of a missing value. It is ignored, because anyone could sign with it';
const TOO_MANY_SECRETS = `findTenant returned more than ${MANY_SECRETS} secrets, which slows down verification. Return only those in use`;
const UNREAD_SECRETS =
  "the verifier accepted a delivery without reading `secrets`, so the delivery may also verify at every other tenant's URL";

/**
 * Creates a function that checks the result of each lookup, and returns it without the secrets that are missing values.
 * It compares secrets across sources, because an ID means the same tenant in all of them.
 */
export function createCheckTenant(telemetry: Warner): (source: Source, result: TenantResult) => TenantResult {
  const owners = new Map<string, string>();
  return ({ name, provider: { scheme } }, result) => {
    if (result.kind !== 'found') return result;
    const { tenant } = result;
    const secrets = result.secrets.filter((secret) => !isMissingValue(secret));
    const source = forTenant(name, tenant);
    if (isMissingValue(tenant)) telemetry.warn(MISSING_ID, { source });
    if (secrets.length < result.secrets.length) telemetry.warn(MISSING_SECRET, { source });
    if (secrets.length > MANY_SECRETS) telemetry.warn(TOO_MANY_SECRETS, { source });
    // A custom verifier may separate the tenants by a token's audience. Their "secret" then only names the issuer.
    if (scheme.kind === 'code' && scheme.verifyAsync !== undefined && scheme.signsUrl === true)
      return { ...result, secrets };

    const hashes = secrets.map(sha256Hex);
    const otherTenant = hashes.map((hash) => owners.get(hash)).find((owner) => (owner ?? tenant) !== tenant);
    if (otherTenant !== undefined) telemetry.warn(SHARED_SECRET, { source, otherTenant });
    if (owners.size >= REMEMBERED_SECRETS) owners.clear();
    for (const hash of hashes) owners.set(hash, tenant);
    return { ...result, secrets };
  };
}

/**
 * Logs the first of a tenant's secrets that looks wrong. Call it only after a failed verification, because a correct
 * secret can look the same.
 */
export function warnAboutSecrets(
  { name, provider: { scheme } }: Source,
  { tenant, secrets }: Extract<TenantResult, { readonly kind: 'found' }>,
  telemetry: Warner,
): void {
  for (const [secretIndex, secret] of secrets.entries()) {
    // A PEM key has line breaks of its own.
    if (scheme.kind === 'code' && /^-----BEGIN .*\r?\n/.test(secret)) continue;
    const mistake =
      describePasteMistake(secret) ??
      (/[\r\n]/.test(secret) ? 'contains a line break' : undefined) ??
      describeProblem(scheme.secret, secret) ??
      describeMistake(scheme.secret, secret);
    if (mistake === undefined) continue;
    const fields = { source: forTenant(name, tenant), secretIndex };
    telemetry.warn(`a delivery was rejected, and the tenant's secret ${mistake}`, fields);
    return;
  }
}

/**
 * Returns the source's preset, with a verifier that warns once if it accepts a delivery without reading its secrets. A
 * verifier that checks the URL does not need them.
 */
export function watchVerifier({ name: source, provider }: Source, telemetry: Warner): Source['provider'] {
  const { scheme } = provider;
  if (scheme.kind !== 'code' || scheme.signsUrl === true) return provider;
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
