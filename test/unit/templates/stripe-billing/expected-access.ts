/** What each account should have, from the simulation's facts and the promises of the template's README. */
import { DAY_SECONDS, periodEndOf, type Subscription } from './subscription.ts';

const lastsUntil = (subscription: Subscription): number =>
  Math.min(periodEndOf(subscription) + 3 * DAY_SECONDS, subscription.owed.leavesAt);

/** The times at which access could be wrong: the start, and both sides of each subscription's end. */
export const timesToCheck = (subscriptions: readonly Subscription[], start: number): readonly number[] => [
  ...new Set([start, ...subscriptions.map(lastsUntil).flatMap((end) => [end - 1, end])]),
];

export function expectedAccess(subscriptions: readonly Subscription[], at: number) {
  const plans = subscriptions
    .filter((subscription) => subscription.owed.isCovered && at < lastsUntil(subscription))
    .flatMap(({ seats }) => [...seats])
    .flatMap(([product, quantity = 1]) => (quantity === 0 ? [] : `${quantity} ${product}`));
  const customers = subscriptions.flatMap(({ customer, owed }) => (owed.isPayerKnown ? customer : []));
  const unpaid = subscriptions.flatMap(({ id, status, owed }) => (status === 'active' && !owed.isCovered ? id : []));
  return { plans: plans.toSorted(), customers: customers.toSorted(), unpaid: unpaid.toSorted() };
}
