/**
 * Caches the lookups of one source's tenants in one instance of the function.
 *
 * Anyone can request any name, so there are two bounded caches. `known` holds one name for each tenant. `others` holds
 * every result whose number a stranger controls: misses, failures, and the further spellings of a known tenant that a
 * lookup which ignores case would find. A flood of names therefore evicts only other such names. No limit is shared
 * between names, because an instance cannot tell a stranger's name from a tenant that it has not seen yet.
 *
 * Ages count from the start of a lookup, because the store may have changed while it ran. An expired tenant is never
 * used, even while its lookup fails, so an outage cannot keep a removed secret valid.
 */
import { isTenantName } from '../../core/inbox/tenant-keys.ts';
import type { Clock } from '../../core/ports.ts';
import { type EpochMs, plus, seconds } from '../../core/time.ts';
import type { TenantResult } from './look-up-tenant.ts';

/** How long a tenant is cached. A removed secret stops within a minute, even if the lookup reads a lagging replica. */
const FRESH_FOR = seconds(50);

/** How long a miss is cached, and the shortest time between the lookups that wrong signatures cause for one name. */
const RECHECK_AFTER = seconds(5);

/** How long a failure is cached. It is short because some providers never retry a 503 response. */
const RETRY_AFTER = seconds(1);

/** An instance handles one request at a time, so it sees at most about this many tenants before they expire. */
export const MAX_KNOWN = 5000;
export const MAX_OTHERS = 1000;

interface Entry {
  readonly result: TenantResult;
  readonly expiresAt: EpochMs;
  /** The result of the latest lookup, which may have failed, and when a wrong signature may cause the next one. */
  latest: { readonly result: TenantResult; readonly until: EpochMs };
}

/** @param after `mismatch` says that no cached secret matched, so the secrets may have been rotated. */
export type TenantCache = (name: string, after: 'start' | 'mismatch') => Promise<TenantResult>;

export function createTenantCache(lookUp: (name: string) => Promise<TenantResult>, clock: Clock): TenantCache {
  const known = new Map<string, Entry>();
  /** The names in `known`, by tenant ID. */
  const nameById = new Map<string, string>();
  const others = new Map<string, Entry>();
  const running = new Map<string, Promise<TenantResult>>();

  function freshEntry(name: string): Entry | undefined {
    const entry = known.get(name) ?? others.get(name);
    return entry !== undefined && clock.now() < entry.expiresAt ? entry : undefined;
  }

  function forget(name: string): void {
    const result = known.get(name)?.result;
    if (result?.kind === 'found') nameById.delete(result.tenant);
    known.delete(name);
    others.delete(name);
  }

  /** Chooses the cache for a result. A tenant's first name keeps its place in `known` until it expires. */
  function placeOf(name: string, result: TenantResult): Map<string, Entry> {
    if (result.kind !== 'found') return others;
    const holder = nameById.get(result.tenant);
    if (holder !== undefined && freshEntry(holder) !== undefined) return others;
    if (holder !== undefined) forget(holder);
    nameById.set(result.tenant, name);
    return known;
  }

  function store(name: string, result: TenantResult, startedAt: EpochMs): void {
    const latest = { result, until: plus(startedAt, RECHECK_AFTER) };
    const cached = freshEntry(name);
    if (result.kind === 'unavailable' && cached !== undefined) {
      // The entry stays, so that a wrong signature during an outage does not affect the tenant's correct ones.
      cached.latest = latest;
      return;
    }
    forget(name);
    const expiries = {
      found: plus(startedAt, FRESH_FOR),
      none: latest.until,
      unavailable: plus(clock.now(), RETRY_AFTER),
    };
    const cache = placeOf(name, result).set(name, { result, expiresAt: expiries[result.kind], latest });
    const [oldest = name] = cache.keys();
    if (cache.size > (cache === known ? MAX_KNOWN : MAX_OTHERS)) forget(oldest);
  }

  async function refresh(name: string): Promise<TenantResult> {
    const startedAt = clock.now();
    const result = await lookUp(name);
    running.delete(name);
    // An invalid name costs no lookup, and may be of any length.
    if (isTenantName(name)) store(name, result, startedAt);
    return result;
  }

  return async (name, after) => {
    const entry = freshEntry(name);
    if (entry !== undefined && after === 'start') return entry.result;
    if (entry !== undefined && clock.now() < entry.latest.until) return entry.latest.result;
    return running.getOrInsertComputed(name, () => refresh(name));
  };
}
