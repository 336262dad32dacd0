/** Runs a source's `findTenant`, and validates its result. */
import type { TableReader } from '../../adapters/dynamodb/table-reader.ts';
import type { FindTenant, TenantLookup } from '../../authoring/find-tenant.ts';
import { decodeItem } from '../../core/encoding/attribute-value.ts';
import { encodeRequestKey } from '../../core/encoding/low-level.ts';
import { isOncehookError } from '../../core/errors.ts';
import { describeFailure, type MapStack } from '../../core/failure.ts';
import { isTenantName } from '../../core/inbox/tenant-keys.ts';
import { type DurationMs, seconds } from '../../core/time.ts';
import { fieldsOf } from '../../core/unknown-value.ts';
import { invalidWork } from '../../process/handler/writes.ts';
import { nameOfThrown } from '../../receive/verify-async.ts';

/** Leaves one second of the shortest provider deadline for the rest of the delivery. */
const LOOKUP_TIMEOUT = seconds(2);

/** The result of a lookup. A `reason` is logged, so it contains neither a secret nor the requested name. */
export type TenantResult =
  /** `tenant` is the ID. `secrets` is empty if none is usable. */
  | { readonly kind: 'found'; readonly tenant: string; readonly secrets: readonly string[] }
  | { readonly kind: 'none'; readonly reason: 'unknown_tenant' | 'invalid_tenant_name' }
  | { readonly kind: 'unavailable'; readonly reason: string };

/** Never rejects. */
export type LookUpTenant = (findTenant: FindTenant, name: string) => Promise<TenantResult>;

export interface LookUpDeps {
  readonly reader: TableReader;
  readonly withTimeout: <T>(work: Promise<T>, limit: DurationMs) => Promise<T>;
  readonly mapStack?: MapStack | undefined;
}

export function createLookUpTenant({ reader, withTimeout, mapStack }: LookUpDeps): LookUpTenant {
  const get = async <Item>({
    TableName: table,
    Key,
  }: Parameters<TenantLookup['get']>[0]): Promise<Item | undefined> => {
    if (typeof table !== 'string' || table === '') throw invalidWork('get: TableName is missing');
    const key = encodeRequestKey(Key ?? {}, `get on ${table}: Key`);
    const item = await reader.get({ table, key }, 'get');
    // Only the caller knows the shape of its own items.
    return item === undefined ? undefined : (decodeItem(item) as Item);
  };

  const call = async (findTenant: FindTenant, name: string, signal: AbortSignal): Promise<TenantResult> => {
    try {
      return readTenant(await findTenant(name, { get, signal }));
    } catch (error) {
      if (isOncehookError(error)) return unavailable(`failed: ${error.message}`);
      const { location } = describeFailure(error, mapStack);
      return unavailable(`threw ${nameOfThrown(error)}${location === undefined ? '' : ` at ${location}`}`);
    }
  };

  return async (findTenant, name) => {
    if (!isTenantName(name)) return { kind: 'none', reason: 'invalid_tenant_name' };
    const controller = new AbortController();
    return withTimeout(call(findTenant, name, controller.signal), LOOKUP_TIMEOUT).catch((error: unknown) => {
      controller.abort(error);
      return unavailable('timed out after two seconds');
    });
  };
}

const unavailable = (what: string): TenantResult => ({ kind: 'unavailable', reason: `findTenant ${what}` });

/** Types are not checked at run time, and a stored item can hold anything. */
function readTenant(result: unknown): TenantResult {
  // Any falsy value means that there is no tenant, as in `shop?.isActive && { … }`.
  if (!result) return { kind: 'none', reason: 'unknown_tenant' };
  const { id, secrets } = fieldsOf(result);
  // An integer beyond 2^53 has been rounded, so two tenants could share it.
  const tenant = typeof id === 'bigint' || Number.isSafeInteger(id) ? String(id) : id;
  if (typeof tenant !== 'string' || !isTenantName(tenant)) {
    return unavailable(
      `returned an invalid id of type ${typeof id}. It must be an integer, or 1 to 100 letters, digits, dots, hyphens and underscores`,
    );
  }
  // DynamoDB returns a string set as a `Set`.
  const listed: readonly unknown[] = Array.isArray(secrets) || secrets instanceof Set ? [...secrets] : [secrets];
  return { kind: 'found', tenant, secrets: listed.filter(isSecret) };
}

const isSecret = (given: unknown): given is string => typeof given === 'string' && given.trim() !== '';
