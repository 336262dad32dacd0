import type { Source } from './source.ts';

/**
 * Whether a duplicate with a different body is known to be the same event. Stripe never gives two events one `id`, but
 * fields such as `pending_webhooks` change between deliveries.
 */
export const hasUniqueIds = ({ provider, id }: Pick<Source, 'provider' | 'id'>): boolean =>
  id === undefined &&
  (provider.uniqueIds ?? (provider.name === 'stripe' && JSON.stringify(provider.id) === '[{"json":["id"]}]'));
