/**
 * Recognizes an event that an earlier deployment had a rule for, so that a rule which is lost by mistake loses no event.
 * `adapters/dynamodb/key-record.ts` stores the keys.
 */
import type { Source, Sources } from '../authoring/define-sources.ts';
import { shorten } from '../core/encoding/cut-text.ts';
import type { InboundEvent } from '../core/event.ts';
import { withoutTenant } from '../core/inbox/tenant-keys.ts';
import { type FailureSummary, summarise } from '../core/outcome.ts';
import { matchesType } from '../core/wildcard.ts';

/** What the rest of the error's message leaves. */
const MAX_KEY_CHARACTERS = 55;

/** The keys to record. `*` is left out, because it names no type, and many projects begin with it. */
export const ruleKeysOf = (sources: Sources): readonly string[] =>
  [...sources].flatMap(([name, { rules }]) =>
    [...rules.keys()].flatMap((key) => (key === '*' ? [] : `${name}#${key}`)),
  );

/** Adds `removedKeys` to a source, from the keys that all releases have recorded. */
export function withRemovedKeys(source: Source, recorded: readonly string[] = []): Source {
  const prefix = `${withoutTenant(source.name)}#`;
  const removedKeys = recorded
    .flatMap((each) => (each.startsWith(prefix) ? each.slice(prefix.length) : []))
    .filter((key) => !source.rules.has(key));
  return removedKeys.length === 0 ? source : { ...source, removedKeys };
}

/**
 * Returns a removed key that matched these types. A wildcard, or a general type such as `issues`, does not count if a key
 * under it remains, because it was then narrowed on purpose.
 */
export function findRemovedKey(
  { removedKeys, rules, provider }: Source,
  types: InboundEvent['types'],
): string | undefined {
  const hasKeyUnder = (prefix: string): boolean => [...rules.keys()].some((key) => key.startsWith(prefix));
  const isControl = types.some((type) => provider.controlTypes?.includes(type));
  return removedKeys?.find((key) => {
    if (!types.some((type) => matchesType(key, type))) return false;
    return key.endsWith('*')
      ? !isControl && !hasKeyUnder(key.slice(0, -1))
      : key === types[0] || !hasKeyUnder(`${key}.`);
  });
}

/** The error of such an event. Restoring the rule comes last, because that applies a change twice if its key was replaced. */
export function removedKeyError(source: Source, types: InboundEvent['types']): FailureSummary | undefined {
  const key = findRemovedKey(source, types);
  if (key === undefined) return undefined;
  const message = `if another key now handles this change, or you meant to remove the key "${shorten(key, MAX_KEY_CHARACTERS)}", unsubscribe at the provider or give this exact type an empty handler, and discard. If the key was lost by mistake, restore its rule, deploy and redrive`;
  return summarise(Object.assign(new Error(message), { name: 'RemovedKey', stack: '' }));
}
