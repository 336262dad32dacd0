import type { Clock } from '../../../lambda/core/ports.ts';
import { createForwardHandler } from '../../../lambda/extensions/forward/handler.ts';
import { readForwardOptions } from '../../../lambda/extensions/forward/options.ts';
import { defineSources, type EventRule, standardWebhooks } from '../../../lambda/oncehook.ts';
import { loadThisCheckout } from './flow/checkout.ts';
import { SECRET, simulate } from './flow/simulate.ts';

/**
 * Counts the DynamoDB requests for one new forwarded event in three setups: without `order`, with `order`, and with an
 * order scope.
 */
export async function measureForwardOrder(): Promise<readonly number[]> {
  const order = { resource: () => 'one', sequence: () => 1 };
  const rules: readonly Partial<EventRule>[] = [{}, { order }, { order: { ...order, scope: 'billing' } }];
  return Promise.all(rules.map(countRequests));
}

async function countRequests(rule: Partial<EventRule>): Promise<number> {
  const sources = (wallClock: Clock) => {
    const handle = createForwardHandler(
      {
        post: async () => ({ kind: 'answered', status: 200, retryAfter: undefined }),
        secret: async () => SECRET,
        wallClock,
      },
      'https://app.example.com/webhook',
      readForwardOptions({ secret: 'app' }),
    );
    return defineSources({ shop: { provider: standardWebhooks(), on: { '*': { ...rule, handle } } } });
  };
  const deliveries = [{ id: 'evt_0', atMs: 0 }];
  return (await simulate(await loadThisCheckout(), 1, { deliveries, sources })).dynamodbRequests;
}
