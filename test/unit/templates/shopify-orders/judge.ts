/** What a shop's owner expects of each order, stated from its history and not from the template's rules. */
import { isDeepStrictEqual } from 'node:util';
import { hours } from '../../../../lambda/oncehook.ts';
import type { Parcel } from './model-carrier.ts';
import { isForCarrier, latest, type Order, type State } from './model-order.ts';
import { MAX_READ_LAG_MS } from './model-shopify.ts';

export type Mail = Readonly<{ to: string; text: string; at: number }>;

export const WAIT_MINUTES = 30;

/** A parcel must be stopped if it leaves this long after the cancellation, which outlasts the carrier's outage. */
const TIME_TO_STOP = hours(9);

const NOT_OURS = ['test', 'before the cutover'];

/** The edits that the owner must hear of once the carrier has the order. Every other edit must cause no email. */
const SURPRISES: readonly State['cause'][] = [
  ...(['cancel', 'refundAll', 'refundOne', 'move'] as const),
  ...(['addPen', 'swap', 'cancelFulfillments', 'shipByHand'] as const),
];

/** One entry for each unit, sorted. */
const unitsOf = (pairs: readonly (readonly [sku: string, units: number])[]): readonly string[] =>
  pairs.flatMap(([sku, units]) => Array<string>(units).fill(sku)).toSorted();

const openForCarrier = ({ items, parts }: State): readonly string[] =>
  unitsOf(items.flatMap(({ sku, open, part }) => (isForCarrier(parts[part]) ? [[sku, open] as const] : [])));

const markedUnder = ({ fulfillments, items }: State, number: string): readonly string[] =>
  unitsOf(
    fulfillments
      .filter(({ tracking, isCancelled }) => tracking === number && !isCancelled)
      .flatMap(({ lines }) => lines.map(({ item, units }) => [items[item]?.sku ?? '', units] as const)),
  );

const isWanted = (state: State): boolean =>
  ['PAID', 'PARTIALLY_REFUNDED'].includes(state.payment) && !state.isCancelled && openForCarrier(state).length > 0;

const needsOwner = ({ tags, city }: State): boolean => tags.includes('hold') || city === 'Nowhere';

const isDue = (state: State): boolean =>
  isWanted(state) && state.isRouted && !needsOwner(state) && !state.parts.some(({ waits }) => waits);

/** The states that a read at this time could have returned. */
const visibleAt = ({ states }: Order, time: number): readonly State[] =>
  states.filter(({ at }, n) => at <= time && (states[n + 1]?.at ?? Infinity) >= time - MAX_READ_LAG_MS);

/** Returns each difference, after the name of its kind. */
export function judge(orders: readonly Order[], parcels: readonly Parcel[], mails: readonly Mail[]): readonly string[] {
  return orders.flatMap((order) => {
    const own = parcels.filter(({ reference }) => reference === order.id);
    const toCustomer = mails.filter(({ to }) => to === `${order.id}@example.com`);
    const toOwner = mails.filter(({ to, text }) => to === 'owner' && text.startsWith(`Order #${order.id} `));
    const [holds = [], reports = []] = [true, false].map((isHold) =>
      toOwner.filter(({ text }) => text.includes('has not shipped') === isHold),
    );
    const problems = [
      ...judgeBooking(order, own, holds),
      ...(own[0] ? judgeParcel(order, own[0], toCustomer, reports) : []),
      ...(own.length === 0 && toCustomer.length + reports.length > 0 ? ['email: nothing was shipped'] : []),
    ];
    return problems.map((problem) => `${problem} (order ${order.id}, ${order.story})`);
  });
}

function* judgeBooking(order: Order, parcels: readonly Parcel[], holds: readonly Mail[]): Iterable<string> {
  const [state, isOurs] = [latest(order), !NOT_OURS.includes(order.story)];
  const shouldShip = isOurs && isDue(state);
  if (parcels.length > (isOurs ? 1 : 0) || (shouldShip && parcels.length === 0))
    yield `shipment: ${parcels.length} were created`;
  // Shopify's times have whole seconds.
  if (parcels.some(({ at }) => at < order.createdAt + WAIT_MINUTES * 60_000 - 1000)) yield 'shipment: it did not wait';
  if (parcels.length === 0 && order.states.some(({ cause }) => cause === 'marking'))
    yield 'fulfillment: nothing was shipped';

  const mustTell = order.story === 'only a service' || (isWanted(state) && needsOwner(state));
  const mayTell = mustTell || order.states.some(needsOwner);
  if (holds.length < Number(mustTell) || holds.length > Number(mayTell))
    yield `owner: ${holds.length} emails say that it has not shipped`;
}

function* judgeParcel(
  order: Order,
  parcel: Parcel,
  emails: readonly Mail[],
  reports: readonly Mail[],
): Iterable<string> {
  const shipped = unitsOf(parcel.lines.map(({ sku, quantity }) => [sku, quantity]));
  const booked = visibleAt(order, parcel.at).findLast(
    (each) => isDue(each) && each.city === parcel.address.city && isDeepStrictEqual(openForCarrier(each), shipped),
  );
  if (booked === undefined) return yield 'shipment: these units were not due at this address when it was created';

  const since = order.states.slice(order.states.indexOf(booked) + 1);
  // Staff who have cancelled the fulfillment were warned then, so what they ship by hand is no news.
  const wereWarned = since.some(({ cause }) => cause === 'cancelFulfillments');
  const surprises = since.filter(({ cause }) => SURPRISES.includes(cause) && !(wereWarned && cause === 'shipByHand'));
  const undone = since.find(({ cause }) => cause === 'cancel' || cause === 'refundAll');

  if (parcel.isCancelled && !undone) yield 'shipment: a wanted parcel was stopped';
  if (!parcel.isCancelled && undone && undone.at + TIME_TO_STOP < parcel.leavesAt) yield 'shipment: it was not stopped';
  if (emails.length > 1 || (emails.length === 0 && !undone)) yield `email: ${emails.length} were sent`;
  if (emails.some(({ text }) => !text.includes(parcel.tracking))) yield 'email: it lacks the tracking number';

  const marked = markedUnder(latest(order), parcel.tracking);
  const countOf = (units: readonly string[], sku: string) => units.filter((each) => each === sku).length;
  if (marked.some((sku) => countOf(marked, sku) > countOf(shipped, sku))) yield 'fulfillment: it has unshipped units';
  if (surprises.every(({ cause }) => cause === 'move') && !isDeepStrictEqual(marked, shipped))
    yield 'fulfillment: the parcel is not marked';

  const last = parcel.isCancelled ? undefined : surprises.at(-1);
  if (reports.length > (last ? surprises.length : 0))
    yield `owner: ${reports.length} emails for ${surprises.length} changes`;
  if (last && !reports.some(({ at }) => at >= last.at)) yield `owner: nobody was told of ${last.cause}`;
  const contents = [parcel.tracking, ...parcel.lines.map(({ sku, quantity }) => `${quantity} of ${sku}`)];
  if (reports.some(({ text }) => !contents.every((words) => text.includes(words))))
    yield 'owner: an email does not describe the parcel';
}
