import type { SourceRule } from '../core/handler/handler.ts';
import { longestWildcard } from '../core/wildcard.ts';
import type { Source, Sources } from './source.ts';

/** The names of the sources that have a rule with `order` in this scope. */
const namesIn = (sources: Sources, scope: string | undefined): readonly string[] =>
  [...sources.values()]
    .filter(({ rules }) => [...rules.values()].some(({ order }) => order !== undefined && order.scope === scope))
    .map(({ name }) => name);

/** Only the author knows whether two sources mean the same resource by one ID. */
export function scopeProblems(sources: Sources): readonly string[] {
  const names = namesIn(sources, undefined).map((name) => JSON.stringify(name));
  if (names.length < 2) return [];
  return [
    `sources ${names.join(', ')} have order without scope, so an older event from one could overwrite newer state from another. ` +
      "Add a scope to each order, as in order: { scope: 'billing', resource, sequence }. " +
      'Give sources the same scope if they update the same resources, and different scopes if they are unrelated. ' +
      'Keep the names of the sources and the values of resource, so that the stored sequences still apply',
  ];
}

/** An inbox row has only its event's most specific type, such as `issues.opened`, whose rule may have the key `issues`. */
function ruleOfType({ rules }: Source, type: string): SourceRule<never> | undefined {
  const general = [...rules.keys()].find((key) => type.startsWith(`${key}.`));
  return rules.get(rules.has(type) ? type : (general ?? longestWildcard(rules.keys(), [type]) ?? ''));
}

/** Adds `sharesHandler` to each ordered rule, and `orderPeers` if its scope has other sources. */
export function withOrderPeers(sources: Sources): Sources {
  const link = (source: Source): Source['rules'] =>
    new Map(
      [...source.rules].map(([type, rule]) => {
        if (rule.order === undefined) return [type, rule];
        const { scope } = rule.order;
        const orderPeers = scope === undefined ? [] : namesIn(sources, scope).filter((name) => name !== source.name);
        const sharesHandler = (other: string): boolean => ruleOfType(source, other)?.handle === rule.handle;
        return [type, { ...rule, sharesHandler, ...(orderPeers.length > 0 && { orderPeers }) }];
      }),
    );
  return new Map([...sources].map(([name, source]) => [name, { ...source, rules: link(source) }]));
}
