/** What a shop's owner expects of each order, stated from its story and not from the template's rules. */
import { isDeepStrictEqual } from 'node:util';
import { latest, MAX_READ_LAG_MS, type Order, type State } from './model-shopify.ts';

export interface Parcel {
  readonly id: string;
  readonly reference: string;
  readonly tracking: string;
  readonly lines: readonly { readonly sku: string; readonly quantity: number }[];
  readonly at: number;
  isCancelled: boolean;
}

export type Mail = Readonly<{ to: string; text: string }>;

const IGNORED = ['unpaid', 'test', 'before the cutover'];
const UNDONE = ['cancelled', 'refunded'];
const NOT_SHIPPED = [...IGNORED, 'pickup', 'fulfilled by hand'];

/** One entry for each unit, sorted. */
const unitsOf = (pairs: readonly (readonly [sku: string, units: number])[]): readonly string[] =>
  pairs.flatMap(([sku, units]) => Array<string>(Math.abs(units)).fill(units < 0 ? `-${sku}` : sku)).toSorted();

const physical = ({ items }: State, count: 'units' | 'open'): readonly string[] =>
  unitsOf(items.flatMap((item) => (item.isPhysical ? [[item.sku, item[count]] as const] : [])));

const without = (units: readonly string[], others: readonly string[]): readonly string[] =>
  others.reduce((rest, sku) => (rest.includes(sku) ? rest.toSpliced(rest.indexOf(sku), 1) : rest), units);

/** Returns each difference, after the name of its kind. */
export function judge(
  orders: readonly Order[],
  stock: readonly Readonly<Record<string, unknown>>[],
  parcels: readonly Parcel[],
  mails: readonly Mail[],
): readonly string[] {
  const sold = orders.flatMap((order) =>
    [...IGNORED, ...UNDONE].includes(order.story) ? [] : physical(latest(order), 'units'),
  );
  const reserved = unitsOf(stock.map(({ sku, reserved }) => [String(sku), Number(reserved)]));
  const problems = orders.flatMap((order) => {
    const own = parcels.filter(({ reference }) => reference === order.id);
    return [...judgeOrder(order, own, mails)].map((problem) => `${problem} (order ${order.id}, ${order.story})`);
  });
  const isExact = isDeepStrictEqual(reserved, sold.toSorted());
  return isExact ? problems : [`stock: ${reserved.length} units are reserved for ${sold.length} sold`, ...problems];
}

function* judgeOrder(order: Order, parcels: readonly Parcel[], mails: readonly Mail[]): Iterable<string> {
  const [state, [parcel], isUndone] = [latest(order), parcels, UNDONE.includes(order.story)];
  const emails = mails.filter(({ to }) => to === `${order.id}@example.com`);
  const allowed = isUndone ? [0, 1] : [NOT_SHIPPED.includes(order.story) ? 0 : 1];
  if (!allowed.includes(parcels.length)) yield `shipment: ${parcels.length} were created`;
  if (emails.length > parcels.length || (emails.length < parcels.length && !isUndone))
    yield `email: ${emails.length} were sent`;
  if (parcel === undefined) {
    if (state.fulfillments.length > 0) yield 'fulfillment: nothing was shipped';
    return;
  }

  const shipped = unitsOf(parcel.lines.map(({ sku, quantity }) => [sku, quantity]));
  if (parcel.isCancelled !== isUndone) yield `shipment: isCancelled is ${parcel.isCancelled}`;
  if (!visibleAt(order, parcel.at).some((each) => isDue(each) && isDeepStrictEqual(physical(each, 'open'), shipped)))
    yield 'shipment: these units were not due when it was created';
  if (emails.some(({ text }) => !text.includes(parcel.tracking))) yield 'email: it lacks the tracking number';

  const marked = unitsOf(
    state.fulfillments.flatMap(({ items }) => items.map(({ sku, units }) => [sku, units] as const)),
  );
  if (without(marked, shipped).length > 0) yield 'fulfillment: it has units that were not shipped';
  if (state.fulfillments.some(({ tracking }) => tracking !== parcel.tracking))
    yield 'fulfillment: wrong tracking number';
  if (isUndone) return;
  const leftOver = without(physical(state, 'units'), shipped);
  if (!isDeepStrictEqual(physical(state, 'open'), leftOver)) yield 'fulfillment: staff would ship the wrong units';
  const requests = mails.filter(({ to, text }) => to === 'owner' && text.startsWith(`Order ${order.id} `));
  if (requests.length !== Math.min(1, leftOver.length)) yield `owner: ${requests.length} requests to ship by hand`;
}

const isDue = ({ payment, isCancelled, heldAt, items }: State): boolean =>
  ['PAID', 'PARTIALLY_REFUNDED'].includes(payment) &&
  !isCancelled &&
  !items.some(({ location }) => heldAt.includes(location));

/** The states that a read at this time could have returned. */
const visibleAt = ({ states }: Order, time: number): readonly State[] =>
  states.filter(({ at }, n) => at <= time && (states[n + 1]?.at ?? Infinity) >= time - MAX_READ_LAG_MS);
