/**
 * One simulated subscription. It keeps what Stripe's API shows apart from what its buyer is owed, and derives neither
 * from the other, so the expected access does not depend on how the template reads a status.
 *
 * @see https://docs.stripe.com/billing/subscriptions/overview
 */
export const DAY_SECONDS = 24 * 60 * 60;

export interface Subscription {
  readonly id: string;
  readonly customer: string;
  readonly periodSeconds: number;
  /** The connected account that sold it, if any. */
  readonly seller?: string;
  status: string;
  metadata: Readonly<Record<string, string>>;
  collection: 'charge_automatically' | 'send_invoice';
  periodStart: number;
  cancelAt: number | null;
  cancelsAtPeriodEnd: boolean;
  /** The quantity of each product. A metered product has none. */
  readonly seats: Map<string, number | undefined>;
  /** Newest first, as Stripe lists them. */
  readonly invoices: Invoice[];
  readonly owed: Owed;
}

export interface Invoice {
  readonly id: string;
  readonly created: number;
  readonly billing_reason: 'subscription_create' | 'subscription_cycle' | 'subscription_update';
  readonly collection_method: Subscription['collection'];
  status: 'open' | 'paid' | 'void';
}

/** The facts that only the simulation knows. */
export interface Owed {
  /** The account that should have the plans. */
  account: string | undefined;
  /** Whether the seller has vouched that the account and the payer are the same. */
  isPayerKnown: boolean;
  /** Whether the current period is paid for, is being collected, or is a trial. */
  isCovered: boolean;
  /** When the buyer has chosen to leave. */
  leavesAt: number;
}

export const periodEndOf = ({ periodStart, periodSeconds }: Subscription): number => periodStart + periodSeconds;

export function addInvoice(
  subscription: Subscription,
  reason: Invoice['billing_reason'],
  status: Invoice['status'],
): Invoice {
  const { id, invoices, periodStart, collection } = subscription;
  const invoice = {
    id: `in_${id}_${invoices.length}`,
    // Stripe does not promise that the first invoice and its period have the same time.
    created: periodStart + invoices.length - 2,
    billing_reason: reason,
    collection_method: collection,
    status,
  };
  invoices.unshift(invoice);
  return invoice;
}

export const itemsOf = (subscription: Subscription) =>
  [...subscription.seats].map(([product, quantity]) => ({
    id: `si_${subscription.id}_${product}`,
    price: { id: `price_${product}`, product },
    quantity,
    current_period_start: subscription.periodStart,
    current_period_end: periodEndOf(subscription),
  }));

/** Returns one page of a list. Ten is the default `limit` of Stripe's lists. */
export function pageOf(all: readonly { readonly id: string }[], query = new URLSearchParams()) {
  const from = all.findIndex(({ id }) => id === query.get('starting_after')) + 1;
  const to = from + Number(query.get('limit') ?? 10);
  return { object: 'list', data: all.slice(from, to), has_more: to < all.length };
}

/** Returns the object that Stripe's API and events have now. */
export const snapshotOf = (subscription: Subscription) => ({
  id: subscription.id,
  object: 'subscription',
  // The template welcomes only a new subscriber, and takes the time from the real clock.
  created: Math.floor(Date.now() / 1000),
  customer: subscription.customer,
  status: subscription.status,
  metadata: subscription.metadata,
  collection_method: subscription.collection,
  cancel_at: subscription.cancelAt,
  cancel_at_period_end: subscription.cancelsAtPeriodEnd,
  latest_invoice: subscription.invoices[0]?.id,
  items: pageOf(itemsOf(subscription)),
});
