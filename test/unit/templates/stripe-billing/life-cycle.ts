/** The ways in which a subscription begins and changes, and the events that Stripe sends for each. */
import type { Random } from '../../../support/payments/random.ts';
import { addInvoice, DAY_SECONDS, type Invoice, periodEndOf, type Subscription, snapshotOf } from './subscription.ts';

/** The last one has a word that a missing value would also leave in a key. */
export const ACCOUNTS = ['ada', 'bob', 'cy', 'null-island'] as const;

export interface StripeEvent {
  readonly type: string;
  readonly object: object;
}

const about = (action: string, subscription: Subscription): StripeEvent => ({
  type: `customer.subscription.${action}`,
  object: snapshotOf(subscription),
});

function voidInvoice({ id }: Subscription, invoice: Invoice): StripeEvent {
  invoice.status = 'void';
  return { type: 'invoice.voided', object: { ...invoice, parent: { subscription_details: { subscription: id } } } };
}

const NAMINGS = ['metadata', 'metadata', 'metadata and reference', 'link', 'link', 'link', 'nobody', 'seller'] as const;
const PAYMENTS = ['card', 'declined card', 'trial', 'debit', 'debit', 'invoice'] as const;

export function signUp(id: string, now: number, random: Random): { subscription: Subscription; events: StripeEvent[] } {
  const [naming, payment, account] = [random.pick(NAMINGS), random.pick(PAYMENTS), random.pick(ACCOUNTS)];
  const hasMetadata = naming !== 'link' && naming !== 'nobody';
  const subscription: Subscription = {
    id,
    customer: `cus_${id}`,
    periodSeconds: random.pick([30, 365]) * DAY_SECONDS,
    ...(naming === 'seller' && { seller: 'acct_1' }),
    status: payment === 'trial' ? 'trialing' : payment === 'declined card' ? 'incomplete' : 'active',
    metadata: hasMetadata ? { account_id: account } : {},
    collection: payment === 'invoice' ? 'send_invoice' : 'charge_automatically',
    periodStart: now,
    cancelAt: null,
    cancelsAtPeriodEnd: false,
    seats: new Map([[random.pick(['basic', 'pro']), 2]]),
    invoices: [],
    owed: {
      account: naming === 'nobody' || naming === 'seller' ? undefined : account,
      isPayerKnown: hasMetadata,
      isCovered: payment !== 'declined card',
      leavesAt: Number.POSITIVE_INFINITY,
    },
  };
  addInvoice(subscription, 'subscription_create', payment === 'card' || payment === 'trial' ? 'paid' : 'open');
  const reference = {
    metadata: null,
    'metadata and reference': 'mallory',
    link: account,
    nobody: 'undefined',
    seller: null,
  };
  const session = { id: `cs_${id}`, subscription: id, client_reference_id: reference[naming] };
  return {
    subscription,
    events: [about('created', subscription), { type: 'checkout.session.completed', object: session }],
  };
}

/** Changes a subscription and returns its events, or returns `false` if the change is not possible in this state. */
type Change = (subscription: Subscription, random: Random) => readonly StripeEvent[] | false;

function become(subscription: Subscription, status: string, isCovered: boolean, action = 'updated'): StripeEvent[] {
  subscription.status = status;
  subscription.owed.isCovered = isCovered;
  return [about(action, subscription)];
}

/** A change that only a running subscription allows, and that Stripe reports as an update. */
const update =
  (change: (subscription: Subscription, random: Random) => unknown): Change =>
  (subscription, random) => {
    if (subscription.status !== 'active' && subscription.status !== 'trialing') return false;
    change(subscription, random);
    return [about('updated', subscription)];
  };

const openFirstInvoice = ({ invoices }: Subscription): Invoice | undefined =>
  invoices.find(({ billing_reason, status }) => billing_reason === 'subscription_create' && status === 'open');

const isOverdue = ({ status }: Subscription): boolean => status === 'past_due' || status === 'unpaid';

export const hasEnded = ({ status }: Subscription): boolean => status === 'canceled' || status === 'incomplete_expired';

/** Stripe advances the period and sends an update before it tries to collect. */
function renew(subscription: Subscription, status: 'open' | 'paid'): StripeEvent[] | false {
  const isRunning = subscription.status === 'active' || subscription.status === 'trialing';
  if (!isRunning || openFirstInvoice(subscription) || Number.isFinite(subscription.owed.leavesAt)) return false;
  subscription.periodStart = periodEndOf(subscription);
  addInvoice(subscription, 'subscription_cycle', status);
  const renewed = become(subscription, 'active', true);
  return status === 'paid' ? renewed : [...renewed, ...become(subscription, 'past_due', false)];
}

function leave(subscription: Subscription, cancelAt: number | null, atPeriodEnd: boolean): void {
  Object.assign(subscription, { cancelAt, cancelsAtPeriodEnd: atPeriodEnd });
  subscription.owed.leavesAt = atPeriodEnd ? periodEndOf(subscription) : (cancelAt ?? Number.POSITIVE_INFINITY);
}

const CHANGES: Readonly<Record<string, Change>> = {
  'pays the first invoice'(subscription) {
    const invoice = openFirstInvoice(subscription);
    if (invoice === undefined || hasEnded(subscription) || isOverdue(subscription)) return false;
    invoice.status = 'paid';
    return subscription.status === 'incomplete' ? become(subscription, 'active', true) : [];
  },
  'never pays the first invoice'(subscription) {
    const invoice = openFirstInvoice(subscription);
    if (invoice === undefined || subscription.status !== 'incomplete') return false;
    return [voidInvoice(subscription, invoice), ...become(subscription, 'incomplete_expired', false)];
  },
  'has its first invoice voided'(subscription) {
    const invoice = openFirstInvoice(subscription);
    if (invoice === undefined || subscription.status !== 'active') return false;
    // A debit has failed, or the seller has replaced a sent invoice with one that the customer pays.
    subscription.owed.isCovered = subscription.collection === 'send_invoice';
    return [voidInvoice(subscription, invoice)];
  },
  renews: (subscription) => renew(subscription, 'paid'),
  'fails to renew': (subscription) => renew(subscription, 'open'),
  'pays late'(subscription) {
    if (!isOverdue(subscription)) return false;
    for (const invoice of subscription.invoices) if (invoice.status === 'open') invoice.status = 'paid';
    return become(subscription, 'active', true);
  },
  'exhausts its retries': (subscription) => subscription.status === 'past_due' && become(subscription, 'unpaid', false),
  'ends its trial without a card': (subscription) =>
    subscription.status === 'trialing' &&
    !Number.isFinite(subscription.owed.leavesAt) &&
    become(subscription, 'paused', false, 'paused'),
  resumes(subscription) {
    if (subscription.status !== 'paused') return false;
    subscription.periodStart = periodEndOf(subscription);
    addInvoice(subscription, 'subscription_cycle', 'paid');
    return become(subscription, 'active', true, 'resumed');
  },
  upgrades: update((subscription) => {
    subscription.seats.clear();
    subscription.seats.set('max', 1);
    addInvoice(subscription, 'subscription_update', 'paid');
  }),
  'abandons upgrades'(subscription, random) {
    if (subscription.status !== 'active') return false;
    const invoices = Array.from({ length: random.pick([1, 100]) }, () =>
      addInvoice(subscription, 'subscription_update', 'open'),
    );
    // One of the many equal events is enough.
    const [voided] = invoices.map((invoice) => voidInvoice(subscription, invoice));
    return [...(voided === undefined ? [] : [voided]), about('pending_update_expired', subscription)];
  },
  'changes its seats': update((subscription, random) => {
    for (const product of [...subscription.seats.keys()].slice(0, 1))
      subscription.seats.set(product, random.pick([0, 1, 5]));
    addInvoice(subscription, 'subscription_update', 'paid');
  }),
  'adds metered products': update(({ seats }, random) => {
    for (let count = random.pick([1, 12]); count > 0; count -= 1) seats.set(`meter_${count}`, undefined);
  }),
  'cancels at the end of the period': update((subscription) => leave(subscription, null, true)),
  'cancels on a date': update((subscription) => leave(subscription, periodEndOf(subscription) - DAY_SECONDS, false)),
  'withdraws its cancellation': (subscription, random) =>
    Number.isFinite(subscription.owed.leavesAt) && update(() => leave(subscription, null, false))(subscription, random),
  cancels: (subscription) => !hasEnded(subscription) && become(subscription, 'canceled', false, 'deleted'),
  'moves to another account'(subscription, random) {
    if (hasEnded(subscription)) return false;
    const account = random.pick(ACCOUNTS);
    subscription.metadata = { account_id: account };
    Object.assign(subscription.owed, { account, isPayerKnown: true });
    return [about('updated', subscription)];
  },
};

/** Makes one of the changes that are possible now. Returns `undefined` if there is none. */
export function change(subscription: Subscription, random: Random) {
  const likely = random.happens(0.7) ? likelyChanges(subscription) : [];
  for (const name of [...random.shuffle(likely), ...random.shuffle(Object.keys(CHANGES))]) {
    const events = CHANGES[name]?.(subscription, random) ?? false;
    if (events !== false) return { name, events };
  }
  return undefined;
}

/** Favors the rare sequences in which money is at stake, which an even choice would seldom reach. */
function likelyChanges(subscription: Subscription): readonly string[] {
  const { status, owed } = subscription;
  if (status === 'past_due') return ['exhausts its retries', 'pays late'];
  if (status === 'trialing') return ['ends its trial without a card', 'fails to renew'];
  if (status === 'active' && !owed.isCovered) return ['abandons upgrades', 'changes its seats', 'renews'];
  return openFirstInvoice(subscription) === undefined ? [] : ['has its first invoice voided'];
}
