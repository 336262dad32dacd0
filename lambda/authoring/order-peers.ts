import type { Source, Sources } from './source.ts';

const ordersIn = ({ rules }: Source, scope: string | undefined): boolean =>
  [...rules.values()].some(({ order }) => order !== undefined && order.scope === scope);

/** Stripe's object IDs are unique across accounts, so equal IDs always mean the same resource. */
const isStripe = ({ provider }: Source): boolean => provider.name === 'stripe';

/**
 * Adds `orderPeers` to each rule that shares an order scope: the other sources that are known to update the same
 * resources.
 */
export function withOrderPeers(sources: Sources): Sources {
  const all = [...sources.values()];
  const link = (source: Source): Source['rules'] =>
    new Map(
      [...source.rules].map(([type, rule]) => {
        const scope = rule.order?.scope;
        const others = all.filter((other) => other !== source && ordersIn(other, scope));
        if (others.length === 0 || !ordersIn(source, scope)) return [type, rule];
        const peers = others.filter((other) => scope !== undefined || (isStripe(source) && isStripe(other)));
        return [type, { ...rule, orderPeers: peers.map(({ name }) => name) }];
      }),
    );
  return new Map(all.map((source) => [source.name, { ...source, rules: link(source) }]));
}
