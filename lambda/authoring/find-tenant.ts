import type { GetInput } from '../core/handler/reads.ts';

/** A customer who has connected its own account at the provider. */
export interface Tenant {
  /**
   * Identifies the customer in every source, and becomes `event.tenant`. It has 1 to 100 letters, digits, dots, hyphens
   * and underscores, and an integer becomes text. It is stored data: under a new ID, retries of earlier events count as new.
   */
  readonly id: string | number | bigint;
  /**
   * The signing secrets, with the current one first. Empty entries are skipped. No two tenants may share a secret, or
   * one delivery verifies for both.
   */
  readonly secrets: string | readonly (string | null | undefined)[];
}

/** The second argument of `findTenant`. */
export interface TenantLookup {
  /** Reads a whole DynamoDB item with strong consistency. Resolves to `undefined` if the item does not exist. */
  // biome-ignore lint/suspicious/noExplicitAny: with an index signature, `noPropertyAccessFromIndexSignature` would reject `item.id`
  readonly get: <Item = any>(input: Pick<GetInput, 'TableName' | 'Key'>) => Promise<NoInfer<Item> | undefined>;
  /** Aborts after two seconds, when the lookup has failed. */
  readonly signal: AbortSignal;
}

/**
 * Returns the tenant that the last segment of the URL names, or `undefined` or `null` if there is none. The name is
 * unverified input of 1 to 100 letters, digits, dots, hyphens and underscores.
 */
export type FindTenant = (
  name: string,
  lookup: TenantLookup,
) => Tenant | undefined | null | PromiseLike<Tenant | undefined | null>;

/** Adds a tenant's name to a source's `publicUrl`, before any query. The result is the URL that the provider signs. */
export const urlOfTenant = (publicUrl: string, name: string): string =>
  publicUrl.replace(/\/?(?=\?|$)/, () => `/${name}`);
