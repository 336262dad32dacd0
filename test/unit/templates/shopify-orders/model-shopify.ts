/** A model of Shopify's orders that shares no code with the template or its fake shop. Its reads lag, and it throttles. */
import type { Random } from '../../../support/payments/random.ts';

export interface Item {
  sku: string;
  location: string;
  isPhysical: boolean;
  /** The units that are neither refunded nor removed, and those of them that are not fulfilled. */
  units: number;
  open: number;
}

export interface State {
  at: number;
  payment: string;
  isCancelled: boolean;
  /** The locations whose part of the order is on hold. */
  heldAt: string[];
  items: Item[];
  fulfillments: { tracking: string; location: string; items: { sku: string; units: number }[] }[];
}

export interface Order {
  readonly id: string;
  readonly story: string;
  readonly createdAt: number;
  /** Every state that it has had, oldest first. */
  readonly states: State[];
}

export const MAX_READ_LAG_MS = 40_000;
const MAX_LIST_LAG_MS = 600_000;
const BUCKET = { maximumAvailable: 2000, restoreRate: 100 };

const inSeconds = (ms: number): string => `${new Date(ms).toISOString().slice(0, 19)}Z`;
const stateAt = ({ states }: Order, time: number) => states.findLast(({ at }) => at <= time);

export const latest = (order: Order): State => stateAt(order, Infinity) ?? fail(`order ${order.id} has no state`);

function fail(message: string): never {
  throw new Error(message);
}

function fulfillmentStatus({ items, fulfillments, heldAt }: State): string {
  if (items.every(({ open }) => open === 0)) return 'FULFILLED';
  if (items.every(({ open, location }) => open === 0 || heldAt.includes(location))) return 'ON_HOLD';
  return fulfillments.length > 0 ? 'PARTIALLY_FULFILLED' : 'UNFULFILLED';
}

function statusAt(state: State, location: string): string {
  if (state.isCancelled || !state.items.some((item) => item.location === location && item.open > 0)) return 'CLOSED';
  return state.heldAt.includes(location) ? 'ON_HOLD' : 'OPEN';
}

function render({ id, story, createdAt }: Order, state: State) {
  const { items, heldAt } = state;
  return {
    id: `gid://shopify/Order/${id}`,
    test: story === 'test',
    createdAt: inSeconds(createdAt),
    updatedAt: inSeconds(state.at),
    cancelledAt: state.isCancelled ? inSeconds(state.at) : null,
    displayFinancialStatus: state.payment,
    displayFulfillmentStatus: fulfillmentStatus(state),
    currentSubtotalLineItemsQuantity: items.reduce((sum, { units }) => sum + units, 0),
    email: `${id}@example.com`,
    shippingAddress: story === 'pickup' ? null : { name: id },
    lineItems: {
      nodes: items.map(({ sku, location, isPhysical, units, open }) => ({
        sku,
        name: `The ${sku}`,
        requiresShipping: isPhysical,
        currentQuantity: units,
        unfulfilledQuantity: heldAt.includes(location) ? 0 : open,
      })),
      pageInfo: { hasNextPage: false },
    },
    fulfillmentOrders: {
      nodes: [...new Set(items.map(({ location }) => location))].map((location) => ({
        id: `${id}:${location}`,
        status: statusAt(state, location),
      })),
    },
    fulfillments: state.fulfillments.map(({ tracking }, n) => ({
      id: `${id}:${n}`,
      status: 'SUCCESS',
      trackingInfo: [{ number: tracking }],
    })),
  };
}

interface Variables {
  id?: string;
  filter?: string;
  fulfillment?: {
    lineItemsByFulfillmentOrder: {
      fulfillmentOrderId: string;
      fulfillmentOrderLineItems: { id: string; quantity: number }[];
    }[];
    trackingInfo: { number: string };
  };
}

/** @param onChange Called for each change of an order, which has a webhook. */
export function createShopify(now: () => number, random: Random, onChange: (order: Order) => void) {
  const orders = new Map<string, Order>();
  const faults = { laggingReads: 0, throttles: 0, refusedFulfillments: 0 };
  let bucket = { points: BUCKET.maximumAvailable, at: 0 };

  function change(order: Order, edit: (state: State) => unknown): void {
    const state = { ...structuredClone(latest(order)), at: now() };
    edit(state);
    order.states.push(state);
    onChange(order);
  }

  function read(order: Order, maxLag = MAX_READ_LAG_MS): State | undefined {
    const state = stateAt(order, now() - (random.happens(0.3) ? random.between(1, maxLag) : 0));
    if (state !== latest(order)) faults.laggingReads++;
    return state;
  }

  /** Splits the ID of a part of an order. */
  function locate(id = ''): [Order, string] {
    const [orderId = '', part = ''] = id.split(':');
    return [orders.get(orderId) ?? fail(`nothing has the ID ${id}`), part];
  }

  function fulfill(input: NonNullable<Variables['fulfillment']>) {
    const [first = fail('nothing to fulfill'), ...others] = input.lineItemsByFulfillmentOrder;
    const [order, location] = locate(first.fulfillmentOrderId);
    const { items } = latest(order);
    const here = items.flatMap((item, n) => (item.location === location ? { id: `${n}`, quantity: item.open } : []));
    // As in Shopify, an empty list means every line.
    const lines = first.fulfillmentOrderLineItems.length > 0 ? first.fulfillmentOrderLineItems : here;
    const fits = lines.every(({ id, quantity }) => here.some((line) => line.id === id && line.quantity >= quantity));
    if (others.length > 0 || statusAt(latest(order), location) !== 'OPEN' || !fits) {
      faults.refusedFulfillments++;
      return { fulfillment: null, userErrors: [{ message: 'These lines cannot be fulfilled.' }] };
    }
    change(order, (state) => {
      const done = lines.map(({ id, quantity }) => {
        const item = state.items[Number(id)] ?? fail(`no line ${id}`);
        item.open -= quantity;
        return { sku: item.sku, units: quantity };
      });
      state.fulfillments.push({ tracking: input.trackingInfo.number, location, items: done });
    });
    return { fulfillment: { id: `${order.id}:${latest(order).fulfillments.length - 1}` }, userErrors: [] };
  }

  const lineOf = (sku: string, quantity: number, n: number) => ({ id: `${n}`, quantity, lineItem: { sku, name: '' } });

  function resolve(query: string, { id, filter, fulfillment }: Variables): object {
    if (fulfillment !== undefined) return { result: fulfill(fulfillment) };
    if (filter !== undefined) {
      const [from = 0, to = 0] = ['>=', '<='].map((is) => Date.parse(filter.split(`${is}'`)[1]?.split("'")[0] ?? ''));
      const nodes = [...orders.values()].flatMap((order) => {
        const state = read(order, MAX_LIST_LAG_MS);
        return state !== undefined && state.at >= from && state.at <= to ? render(order, state) : [];
      });
      return { orders: { nodes, pageInfo: { hasNextPage: false } } };
    }
    if (query.includes('order(id')) {
      const [order] = locate(id?.split('/').at(-1));
      const state = read(order);
      return { order: state === undefined ? null : render(order, state) };
    }
    const [order, part] = locate(id);
    if (query.includes('fulfillmentOrder(id')) {
      const nodes = (read(order) ?? latest(order)).items.flatMap(({ sku, location, open }, n) =>
        location === part ? lineOf(sku, open, n) : [],
      );
      return { fulfillmentOrder: { lineItems: { nodes } } };
    }
    const nodes = latest(order).fulfillments[Number(part)]?.items.map(({ sku, units }, n) => lineOf(sku, units, n));
    return { fulfillment: { lineItems: { nodes } } };
  }

  /** The bucket must hold the requested cost. Other code of the same app sometimes empties it. */
  function graphql({ query, variables }: { query: string; variables: Variables }): object {
    const refilled = Math.min(
      BUCKET.maximumAvailable,
      bucket.points + ((now() - bucket.at) * BUCKET.restoreRate) / 1000,
    );
    const points = random.happens(0.05) ? 0 : refilled;
    const cost = [...query.matchAll(/first: (\d+)/g)].reduce((sum, [, first]) => sum + Number(first), 10);
    bucket = { points: points < cost ? points : points - 15, at: now() };
    const extensions = { cost: { throttleStatus: { ...BUCKET, currentlyAvailable: bucket.points } } };
    if (points >= cost) return { data: resolve(query, variables), extensions };
    faults.throttles++;
    return { errors: [{ message: 'Throttled' }], extensions };
  }

  return { orders, faults, change, graphql };
}
