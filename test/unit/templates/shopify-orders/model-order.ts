/** An order in the model of a shop, and what can happen to it. It shares no code with the template or its fakes. */

export interface Item {
  sku: string;
  isPhysical: boolean;
  /** The index of its fulfillment order. */
  part: number;
  /** The units that were ordered, those of them that are neither refunded nor removed, and those that are not fulfilled. */
  ordered: number;
  units: number;
  open: number;
}

/** A fulfillment order. One that belongs to a fulfillment service is hidden from the app. */
export interface Part {
  method: 'SHIPPING' | 'PICK_UP' | 'LOCAL' | 'RETAIL' | 'NONE';
  isService?: boolean;
  waits?: 'ON_HOLD' | 'SCHEDULED' | undefined;
}

export interface Fulfillment {
  tracking: string;
  isCancelled: boolean;
  part: number;
  lines: { item: number; units: number }[];
}

export interface State {
  at: number;
  /** The last change that had a webhook. Routing and the end of a hold have none. */
  updatedAt: number;
  /** What led to this state. */
  cause: EditName | 'creation' | 'marking';
  payment: string;
  isCancelled: boolean;
  isRouted: boolean;
  city: string;
  tags: string[];
  items: Item[];
  parts: Part[];
  fulfillments: Fulfillment[];
}

export interface Order {
  readonly id: string;
  readonly story: string;
  readonly createdAt: number;
  /** Every state that it has had, oldest first. */
  readonly states: State[];
}

export function fail(message: string): never {
  throw new Error(message);
}

export const latest = ({ id, states }: Order): State => states.at(-1) ?? fail(`order ${id} has no state`);

export const isForCarrier = (part?: Part): boolean => part?.method === 'SHIPPING' && !part.isService;

export function fulfill(state: State, part: number, lines: Fulfillment['lines'], tracking: string): void {
  for (const { item, units } of lines) (state.items[item] ?? fail(`no line ${item}`)).open -= units;
  state.fulfillments.push({ tracking, isCancelled: false, part, lines });
}

export const openLinesOf = ({ items }: State, part: number): Fulfillment['lines'] =>
  items.flatMap((each, item) => (each.part === part && each.open > 0 ? { item, units: each.open } : []));

/** Adds an item in a fulfillment order of its own. */
export function addItem(state: State, sku: string, units: number, part: Part = { method: 'SHIPPING' }): void {
  const isPhysical = part.method !== 'NONE';
  state.items.push({ sku, isPhysical, part: state.parts.push(part) - 1, ordered: units, units, open: units });
}

const firstOf = ({ items }: State): Item => items[0] ?? fail('no item');

function refund(state: State, items: readonly Item[], units: (item: Item) => number): void {
  for (const item of items) {
    const refunded = units(item);
    Object.assign(item, { units: item.units - refunded, open: Math.max(0, item.open - refunded) });
  }
  state.payment = state.items.some((item) => item.units > 0) ? 'PARTIALLY_REFUNDED' : 'REFUNDED';
}

const refundOne = (state: State) => refund(state, [firstOf(state)], () => 1);
const refundAll = (state: State) => refund(state, state.items, (item) => item.units);

function setWait(parts: readonly Part[], waits?: Part['waits']): void {
  for (const part of parts) part.waits = waits;
}

const edits = {
  pay: (state: State) => Object.assign(state, { payment: 'PAID' }),
  route: (state: State) => Object.assign(state, { isRouted: true }),
  schedule: (state: State) => setWait(state.parts, 'SCHEDULED'),
  holdOnePart: (state: State) => setWait(state.parts.slice(0, 1), 'ON_HOLD'),
  release: (state: State) => setWait(state.parts),
  note: () => {},
  tag: (state: State) => state.tags.push('vip'),
  tagHold: (state: State) => state.tags.push('hold'),
  untag: (state: State) => Object.assign(state, { tags: [] }),
  mistypeAddress: (state: State) => Object.assign(state, { city: 'Nowhere' }),
  move: (state: State) => Object.assign(state, { city: 'Ulm' }),
  cancel: (state: State) => Object.assign(state, { isCancelled: true }),
  refundOne,
  refundAll,
  returnOne: refundOne,
  returnAll: refundAll,
  addPen(state: State) {
    addItem(state, 'pen', 1);
    state.payment = 'PARTIALLY_PAID';
  },
  /** Shopify cannot remove a fulfilled item. */
  swap(state: State) {
    const item = firstOf(state);
    if (item.open < item.units) return false;
    addItem(state, 'hat', item.units);
    return Object.assign(item, { units: 0, open: 0 });
  },
  /** The old fulfillment order stays closed, and the items get a new one. */
  cancelFulfillments(state: State) {
    const active = state.fulfillments.filter(({ isCancelled }) => !isCancelled);
    for (const fulfillment of active) {
      fulfillment.isCancelled = true;
      const part = state.parts.push({ method: 'SHIPPING' }) - 1;
      for (const { item, units } of fulfillment.lines) Object.assign(state.items[item] ?? {}, { part, open: units });
    }
    return active.length > 0;
  },
  shipByHand(state: State) {
    const parts = [...state.parts.keys()].filter((n) => isForCarrier(state.parts[n]) && openLinesOf(state, n).length);
    for (const part of parts) fulfill(state, part, openLinesOf(state, part), 'by hand');
    return parts.length > 0;
  },
};

export type EditName = keyof typeof edits;

/** Each edit changes the state in place, or returns `false` if it does not apply. */
export const EDITS: Readonly<Record<EditName, (state: State) => unknown>> = edits;

/** The edits that neither send a webhook nor change `updatedAt`. */
export const SILENT_EDITS: readonly State['cause'][] = ['route', 'release'];
