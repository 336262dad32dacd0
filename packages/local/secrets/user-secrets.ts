import type { FunctionRole } from '../iam/function-role.ts';
import type { SecretSpec } from '../template/secret-specs.ts';
import type { SecretStore } from './secret-store.ts';

export interface UserSecrets {
  /** Those that the app makes. */
  readonly made: readonly SecretSpec[];
  /** Ids of those that handlers ask for, by their keys. */
  readonly asked: Readonly<Record<string, string>>;
  readonly roles: readonly FunctionRole[];
  /** What they are here, by the same keys. */
  readonly values: Readonly<Record<string, string>>;
}

/**
 * Gives the app's secrets a value, unless they have one: a local one, or else what AWS would generate.
 *
 * @returns the keys of those that have none, because they are made elsewhere.
 */
export function seedUserSecrets(store: SecretStore, { made, asked, roles, values }: UserSecrets): readonly string[] {
  for (const { name, arn, makeValue } of made) {
    store.create(name, arn);
    if (makeValue !== undefined && store.find(arn)?.versions.length === 0) store.put(arn, makeValue());
  }
  const policies = JSON.stringify(roles);
  for (const [key, id] of Object.entries(asked)) {
    if (store.find(id) === undefined) {
      // An ARN without the six characters that AWS adds is no whole one, and policies say so.
      const arn = policies.includes(`${id}-??????`) ? `${id}-local1` : id;
      store.create(id, arn);
    }
    const value = values[key];
    // Secrets Manager has no empty secrets, and `init` writes empty placeholders.
    if (value !== undefined && value !== '') store.put(id, value);
  }
  return Object.entries(asked).flatMap(([key, id]) => (store.find(id)?.versions.length === 0 ? [key] : []));
}
