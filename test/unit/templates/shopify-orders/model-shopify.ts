/** A model of Shopify's Admin API. Its reads lag, and it throttles. */
import type { Random } from '../../../support/payments/random.ts';
import { fail, fulfill, latest, type Order, openLinesOf, SILENT_EDITS, type State } from './model-order.ts';

export const MAX_READ_LAG_MS = 40_000;
const MAX_LIST_LAG_MS = 600_000;
const BUCKET = { maximumAvailable: 2000, restoreRate: 100 };

const inSeconds = (ms: number): string => `${new Date(ms).toISOString().slice(0, 19)}Z`;
const stateAt = ({ states }: Order, time: number) => states.findLast(({ at }) => at <= time);
const complete = (nodes: readonly object[]) => ({ nodes, pageInfo: { hasNextPage: false } });

function statusOf(state: State, part: number): string {
  if (state.isCancelled || openLinesOf(state, part).length === 0) return 'CLOSED';
  const hasBegun = state.fulfillments.some((each) => each.part === part && !each.isCancelled);
  return state.parts[part]?.waits ?? (hasBegun ? 'IN_PROGRESS' : 'OPEN');
}

function productOf({ items }: State, item: number) {
  const { sku, isPhysical } = items[item] ?? fail(`no line ${item}`);
  return { sku, name: `The ${sku}`, requiresShipping: isPhysical };
}

const renderLines = (state: State, lines: readonly { item: number; units: number }[]) =>
  complete(lines.map(({ item, units }) => ({ id: `${item}`, quantity: units, lineItem: productOf(state, item) })));

function render({ id, story, createdAt }: Order, state: State) {
  const { items, parts } = state;
  return {
    id: `gid://shopify/Order/${id}`,
    name: `#${id}`,
    test: story === 'test',
    createdAt: inSeconds(createdAt),
    updatedAt: inSeconds(state.updatedAt),
    cancelledAt: state.isCancelled ? inSeconds(state.updatedAt) : null,
    displayFinancialStatus: state.payment,
    currentSubtotalLineItemsQuantity: items.reduce((sum, { units }) => sum + units, 0),
    currentTotalPriceSet: { shopMoney: { amount: '900.0' } },
    tags: state.tags,
    email: `${id}@example.com`,
    shippingAddress: story === 'only pickup' ? null : { name: id, company: null, city: state.city },
    lineItems: complete(
      items.map(({ ordered, units }, n) => ({ ...productOf(state, n), quantity: ordered, currentQuantity: units })),
    ),
    fulfillmentOrders: complete(
      parts.flatMap(({ method, isService }, n) =>
        state.isRouted && !isService
          ? { id: `${id}:${n}`, status: statusOf(state, n), deliveryMethod: { methodType: method } }
          : [],
      ),
    ),
    fulfillments: state.fulfillments.map(({ tracking, isCancelled }, n) => ({
      id: `${id}:${n}`,
      status: isCancelled ? 'CANCELLED' : 'SUCCESS',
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

/** @param onChange Called for each change of an order that has a webhook. */
export function createShopify(now: () => number, random: Random, onChange: (order: Order) => void) {
  const orders = new Map<string, Order>();
  const faults = { laggingReads: 0, throttles: 0, refusedFulfillments: 0 };
  let bucket = { points: BUCKET.maximumAvailable, at: 0 };

  function change(order: Order, cause: State['cause'], edit: (state: State) => unknown): void {
    const isSilent = SILENT_EDITS.includes(cause);
    const state = { ...structuredClone(latest(order)), cause, at: now(), ...(!isSilent && { updatedAt: now() }) };
    if (edit(state) === false) return;
    order.states.push(state);
    if (!isSilent) onChange(order);
  }

  function read(order: Order, maxLag = MAX_READ_LAG_MS): State | undefined {
    const state = stateAt(order, now() - (random.happens(0.3) ? random.between(1, maxLag) : 0));
    if (state !== latest(order)) faults.laggingReads++;
    return state;
  }

  /** Splits the ID of a part of an order. */
  function locate(id = ''): [Order, number] {
    const [orderId = '', part = ''] = id.split(':');
    return [orders.get(orderId) ?? fail(`nothing has the ID ${id}`), Number(part)];
  }

  function mark(input: NonNullable<Variables['fulfillment']>) {
    const [first = fail('nothing to fulfill'), ...others] = input.lineItemsByFulfillmentOrder;
    const [order, part] = locate(first.fulfillmentOrderId);
    const open = openLinesOf(latest(order), part);
    const named = first.fulfillmentOrderLineItems.map(({ id, quantity }) => ({ item: Number(id), units: quantity }));
    // As in Shopify, an empty list means every line.
    const lines = named.length > 0 ? named : open;
    const fits = lines.every(({ item, units }) => open.some((line) => line.item === item && line.units >= units));
    if (others.length > 0 || !['OPEN', 'IN_PROGRESS'].includes(statusOf(latest(order), part)) || !fits) {
      faults.refusedFulfillments++;
      return { fulfillment: null, userErrors: [{ message: 'These lines cannot be fulfilled.' }] };
    }
    change(order, 'marking', (state) => fulfill(state, part, lines, input.trackingInfo.number));
    return { fulfillment: { id: `${order.id}:${latest(order).fulfillments.length - 1}` }, userErrors: [] };
  }

  function resolve(query: string, { id, filter, fulfillment }: Variables): object {
    if (fulfillment !== undefined) return { result: mark(fulfillment) };
    if (filter !== undefined) {
      const [from = 0, to = 0] = ['>=', '<='].map((is) => Date.parse(filter.split(`${is}'`)[1]?.split("'")[0] ?? ''));
      const nodes = [...orders.values()].flatMap((order) => {
        const state = read(order, MAX_LIST_LAG_MS);
        return state !== undefined && state.updatedAt >= from && state.updatedAt <= to ? render(order, state) : [];
      });
      return { orders: { nodes, pageInfo: { hasNextPage: false } } };
    }
    if (query.includes('order(id')) {
      const [order] = locate(id?.split('/').at(-1));
      const state = read(order);
      return { order: state === undefined ? null : render(order, state) };
    }
    const [order, n] = locate(id);
    if (query.includes('fulfillmentOrder(id')) {
      const state = read(order) ?? latest(order);
      return { part: { order: render(order, state), lineItems: renderLines(state, openLinesOf(state, n)) } };
    }
    return { fulfillment: { lineItems: renderLines(latest(order), latest(order).fulfillments[n]?.lines ?? []) } };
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
