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

/** Adds `orderPeers` to each rule whose order scope has other sources. */
export function withOrderPeers(sources: Sources): Sources {
  const link = (source: Source): Source['rules'] =>
    new Map(
      [...source.rules].map(([type, rule]) => {
        const scope = rule.order?.scope;
        const orderPeers = scope === undefined ? [] : namesIn(sources, scope).filter((name) => name !== source.name);
        return [type, orderPeers.length === 0 ? rule : { ...rule, orderPeers }];
      }),
    );
  return new Map([...sources].map(([name, source]) => [name, { ...source, rules: link(source) }]));
}
