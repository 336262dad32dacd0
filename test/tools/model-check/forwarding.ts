/** Ordered forwarding rules, and the routes that they call. The real store runs; only HTTP is replaced. */

import { storeOf } from '../../../lambda/core/handler/store-of.ts';
import type { HttpPost, PostRequest, PostResult } from '../../../lambda/core/ports.ts';
import { advanceOrder } from '../../../lambda/extensions/forward/advance-order.ts';
import { createForwardHandler } from '../../../lambda/extensions/forward/handler.ts';
import { readForwardOptions } from '../../../lambda/extensions/forward/options.ts';
import { FORWARD_HEADER } from '../../../lambda/extensions/forward/protocol/forward-header.ts';
import { ROUTE_MARK_HEADER } from '../../../lambda/extensions/forward/protocol/route-mark.ts';
import { defineSources, stripe } from '../../../lambda/oncehook.ts';
import { findOutOfOrder } from '../../../lambda/process/commit-in-order.ts';
import type { Store } from '../../../lambda/process/store.ts';
import { acting } from './actor.ts';
import { change, type State, type World } from './state.ts';

type Received = State['saved'][number];

const receivedIn = ({ headers }: PostRequest): Received =>
  JSON.parse(Buffer.from(headers[FORWARD_HEADER]?.split('.')[1] ?? '', 'base64url').toString());

/** Simulates a route without `db.route`, which saves the event of every request that it receives. */
function plainRoute(world: World, received: Received): PostResult {
  change(world, { saved: [...world.state.saved, received] });
  return { kind: 'answered', status: 200, retryAfter: undefined };
}

/** Like `db.route`, it skips an event that it has recorded, and rejects a lock epoch that is not the highest. */
function wrappedRoute(world: World, received: Received): PostResult {
  const { saved } = world.state;
  const epoch = saved.at(-1)?.epoch ?? 0;
  const marked = (status: number, mark: string): PostResult => ({
    kind: 'answered',
    status,
    retryAfter: undefined,
    headers: { [ROUTE_MARK_HEADER]: `v1 ${mark}` },
  });
  if (saved.some(({ key }) => key === received.key)) return marked(200, 'already-applied');
  if (received.epoch <= epoch) return marked(409, `lower-epoch ${epoch}`);
  plainRoute(world, received);
  return marked(200, 'applied');
}

function storeFor(action: 'Post' | 'PostToWrapped', route: typeof plainRoute): Store {
  const post: HttpPost = (request) => {
    const context = acting();
    const { key, epoch } = receivedIn(request);
    // Report every failure as a connection reset, because the forwarding module keeps no state about resets. Any such
    // state would leak between histories.
    return context
      .ask(action, `${key} ${epoch}`, () => route(context, { key, epoch }))
      .catch(() => ({ kind: 'no-answer', reason: 'ECONNRESET' }));
  };
  const deps = { post, secret: async () => 'secret', wallClock: { now: () => acting().clock.now() } };
  const url = `https://app.example.com/${action}`;
  const handle = createForwardHandler(deps, url, readForwardOptions({ secret: 'app' }));
  const rule = defineSources({ shop: { provider: stripe(), on: { '*': handle } } })
    .get('shop')
    ?.rules.get('*');
  const store = rule && storeOf<Store>(rule.handle);
  if (store === undefined) throw new Error('forward() has no store');
  return store;
}

/**
 * A deliberately faulty store. It checks the sequence under the lock, but advances the sequence only after the route
 * responds.
 */
const advancingLate = (store: Store): Store => ({
  ...store,
  checkOrder: (run) => findOutOfOrder(run, {}),
  async runOnce(run) {
    const result = await store.runOnce(run);
    if (result.verdict.kind === 'applied') await advanceOrder(run);
    return result;
  },
});

const [plain, wrapped] = [storeFor('Post', plainRoute), storeFor('PostToWrapped', wrappedRoute)];

/** The stores, by the event type that uses each. */
export const FORWARD_STORES: Readonly<Record<string, Store>> = {
  plain,
  wrapped,
  'plain, advancing late': advancingLate(plain),
  'wrapped, advancing late': advancingLate(wrapped),
};

/**
 * Checks that the last event that the route saved is `newest`, and that it never saved an older event after a newer
 * one.
 */
export const savedInOrder =
  (newest: string) =>
  ({ saved }: State): readonly string[] => {
    const ids = saved.map(({ key }) => key.replace(/.*#/, ''));
    return ids.at(-1) === newest && ids.join() === ids.toSorted().join() ? [] : [`order: the route saved ${ids}`];
  };
