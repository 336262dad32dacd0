import type { Source, Sources } from '../lambda/authoring/define-sources.ts';
import { sourceOfApiKeyName } from '../lambda/core/api-key-name.ts';
import { isName, targetOfSecretName } from '../lambda/core/outbox/target.ts';
import { UserError } from '../lambda/core/user-error.ts';
import type { SecretFormat } from '../lambda/providers/engine/scheme.ts';
import { standardWebhooks } from '../lambda/providers/standard-webhooks.ts';

/** Returns a source by name. @throws UserError that lists the known sources. */
export function knownSource(sources: Sources, name: string): Source {
  const source = sources.get(name);
  if (source === undefined) throw unknownSource([...sources.keys()]);
  return source;
}

/** Validates a `--source` filter without loading the application. @throws UserError that lists the deployed sources. */
export function requireSourceName(
  deployment: { readonly sourceNames: readonly string[] },
  name: string | undefined,
): void {
  if (name !== undefined && !deployment.sourceNames.includes(name)) throw unknownSource(deployment.sourceNames);
}

/** Does not repeat the given name, which may be a misplaced secret. */
export const unknownSource = (names: readonly string[]): UserError =>
  new UserError(`Unknown source. Available sources: ${names.join(', ')}.`);

/**
 * Who has secrets: a source, as `deliver:<target>` a target of the deliverer, or as `reconcile:<source>` who asks its provider what
 * it sent.
 */
export interface SecretOwner {
  readonly name: string;
  readonly format: SecretFormat;
}

/**
 * A target is known by its form alone: the settings of the stack, which name it, are not here.
 *
 * @throws UserError as {@link knownSource}.
 */
export const knownSecretOwner = (sources: Sources, name: string): SecretOwner =>
  findSecretOwner(sources, name) ?? ownerOf(knownSource(sources, name));

/** `undefined` for a source that is no longer declared. */
export function findSecretOwner(sources: Sources, name: string): SecretOwner | undefined {
  const source = sources.get(name);
  if (source !== undefined) return ownerOf(source);
  if (sources.has(sourceOfApiKeyName(name) ?? '')) return { name, format: API_KEY };
  const target = targetOfSecretName(name);
  return target !== undefined && isName(target) ? { name, format: standardWebhooks().scheme.secret } : undefined;
}

/** Every provider's are longer. */
const API_KEY: SecretFormat = { encoding: 'utf8', minKeyBytes: 16 };

const ownerOf = ({ name, provider }: Source): SecretOwner => ({ name, format: provider.scheme.secret });
