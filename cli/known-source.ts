import type { Source, Sources } from '../lambda/authoring/define-sources.ts';
import { UserError } from '../lambda/core/user-error.ts';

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
const unknownSource = (names: readonly string[]): UserError =>
  new UserError(`Unknown source. Available sources: ${names.join(', ')}.`);
