/** The responses of Stripe's API for the simulated subscriptions. */
import { itemsOf, pageOf, type Subscription, snapshotOf } from './subscription.ts';

function invoicesOf({ id, invoices }: Subscription, query: URLSearchParams) {
  const wanted = query.get('status');
  return invoices
    .filter(({ status }) => wanted === null || status === wanted)
    .map((invoice) => ({ ...invoice, parent: { subscription_details: { subscription: id } } }));
}

/** Responds to a request about one subscription. */
export function resourceAt({ pathname, searchParams }: URL, subscription: Subscription): object {
  if (pathname === '/v1/subscription_items') return pageOf(itemsOf(subscription), searchParams);
  if (pathname === '/v1/invoices') return pageOf(invoicesOf(subscription, searchParams), searchParams);
  return snapshotOf(subscription);
}

/** Responds to a request for a whole list, which omits connected accounts. Returns `undefined` for any other request. */
export function listAt({ pathname, searchParams: query }: URL, all: readonly Subscription[]): object | undefined {
  const own = all.filter(({ seller }) => seller === undefined);
  if (pathname === '/v1/subscriptions') {
    return pageOf(
      own.filter(({ status }) => status !== 'canceled' || query.get('status') === 'all').map(snapshotOf),
      query,
    );
  }
  if (pathname !== '/v1/invoices' || query.has('subscription')) return undefined;
  return pageOf(
    own.flatMap((each) => invoicesOf(each, query)),
    query,
  );
}
