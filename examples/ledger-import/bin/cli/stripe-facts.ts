import Stripe from 'stripe';
import { type ListedPayment, listOnce } from './csv.ts';
import { print, showProgress } from './output.ts';

const NOT_FOUND = 'Leave out test purchases and unpaid checkouts, and check the account and mode of STRIPE_API_KEY.';

/** Your other products can have thousands of sessions. */
const MAX_SHOWN = 50;

/**
 * Adds each payment's price, refunds and chargebacks, by the rules of `lambda/handlers.ts`. If one were missing, the
 * payment's next event would give back the credits that it took.
 */
export async function addStripeFacts(payments: Map<string, ListedPayment>, asIs: boolean): Promise<void> {
  const key = process.env['STRIPE_API_KEY'];
  if (!key) throw new Error('Set STRIPE_API_KEY to a key that reads sessions, payment intents, refunds and disputes.');
  const stripe = new Stripe(key, { httpClient: Stripe.createFetchHttpClient(), maxNetworkRetries: 5 });

  const rows = [...payments.values()];
  const unlisted = await resolveSessions(stripe, payments);
  let otherSales = 0;
  for await (const { id, amount, status } of all('payment intents', stripe.paymentIntents)) {
    const payment = payments.get(id);
    if (payment) payment.pack.amount = amount;
    if (payment && status !== 'succeeded' && !asIs) {
      throw new Error(`${payment.row}: Its status is ${status}. Delete the row, or add --as-is if it was credited.`);
    }
    if (!payment && status === 'succeeded' && !unlisted.has(id)) otherSales += 1;
  }
  for (const [id, { row, pack }] of payments) {
    if (pack.amount === 0 && id.startsWith('pi_')) throw new Error(`${row}: Stripe has no such payment. ${NOT_FOUND}`);
  }

  for await (const { id, payment_intent, status, amount } of all('refunds', stripe.refunds)) {
    const payment = payments.get(String(payment_intent));
    if (payment) payment.refunds[id] = status === 'failed' || status === 'canceled' ? 0 : amount;
  }
  for await (const { id, payment_intent, status, ...dispute } of all('disputes', stripe.disputes)) {
    const payment = payments.get(String(payment_intent));
    const isRepaid = dispute.payment_method_details?.card?.case_type === 'resolution';
    const isBlocked = status === 'prevented' && !isRepaid && dispute.balance_transactions.length === 0;
    if (payment && !status.startsWith('warning_') && !isBlocked) payment.disputes[id] = status === 'won';
  }

  checkTakenBack(rows);
  printUnlisted([...unlisted.values()], otherSales);
}

/**
 * Lists each paid session under its payment intent. Its events name that ID, so they would credit it again.
 * Describes each paid session that is not listed, by its payment's ID: first the known packs, and then the newest.
 */
async function resolveSessions(stripe: Stripe, payments: Map<string, ListedPayment>): Promise<Map<string, string>> {
  const unresolved = new Map([...payments].filter(([id]) => id.startsWith('cs_')));
  const [packs, others] = [new Map<string, string>(), new Map<string, string>()];
  const list = (page: object) => stripe.checkout.sessions.list({ ...page, status: 'complete' });
  for await (const session of all('sessions', { list })) {
    const { id, mode } = session;
    // A free order has no payment intent.
    const paymentId = typeof session.payment_intent === 'string' ? session.payment_intent : id;
    const payment = unresolved.get(id);
    if (payment === undefined) {
      const isPaid = mode === 'payment' && session.payment_status !== 'unpaid';
      const unlisted = session.metadata?.['credits'] ? packs : others;
      if (isPaid && !payments.has(paymentId)) unlisted.set(paymentId, describe(session));
      continue;
    }
    if (mode !== 'payment') throw new Error(`${payment.row}: This is a ${mode}, but the import covers only payments.`);
    unresolved.delete(id);
    payments.delete(id);
    if (payments.has(paymentId)) {
      throw new Error(`${payment.row}: The same payment is listed as ${paymentId}. ${listOnce(payment)}`);
    }
    payments.set(paymentId, payment);
  }
  const [missing] = unresolved.values();
  if (missing !== undefined) throw new Error(`${missing.row}: Stripe has no such completed session. ${NOT_FOUND}`);
  return new Map([...packs, ...others]);
}

function describe({ id, created, amount_total, currency, ...session }: Stripe.Checkout.Session): string {
  const ids = [id, session.payment_intent, session.client_reference_id].filter((each) => typeof each === 'string');
  return [new Date(created * 1000).toJSON(), `${amount_total} ${currency}`, ...ids].join('  ');
}

/** Credits that no fact explains can be an inquiry, or spending that was counted by mistake. Only the first is owed. */
function checkTakenBack(payments: readonly ListedPayment[]): void {
  const unexplained = payments.filter(
    ({ pack, refunds, disputes, granted }) =>
      granted < pack.credits && Object.keys({ ...refunds, ...disputes }).length === 0,
  );
  for (const { row, pack, granted } of unexplained) {
    const remedy = `If it was taken wrongly, as for an inquiry, and never returned, also add ${pack.credits - granted} to the balance.`;
    print(`${row}: taken_back must be 0, because Stripe has no refund or chargeback of it. ${remedy}`);
  }
  if (unexplained.length > 0) throw new Error('Correct each taken_back above. Spending does not count.');
}

function printUnlisted(sessions: readonly string[], otherSales: number): void {
  if (sessions.length + otherSales === 0) return;
  const shown = sessions.slice(0, MAX_SHOWN);
  for (const line of shown) print(`Not listed: ${line}`);
  const rest = `Further Checkout Sessions: ${sessions.length - shown.length}. Others, such as invoices: ${otherSales}.`;
  const above = `Shown above, with prices in minor units: ${shown.length}.`;
  print(`Paid in Stripe, but not listed: ${sessions.length + otherSales}. ${above} ${rest}`);
  print('If the other system has credited one, even by hand, both files must include it once.');
  if (sessions.length === 0) return;
  print('The ledger receives only the payments that are newer than its endpoint.');
  print('If an older pack was neither credited nor fully refunded, list it with a taken_back of 0.');
  print("Also add that pack's credits to the balance. The next run then reports any refund of it.");
}

async function* all<Item>(name: string, resource: { list(page: { limit: number }): AsyncIterable<Item> }) {
  let count = 0;
  for await (const item of resource.list({ limit: 100 })) {
    showProgress(`Reading ${name} from Stripe: ${++count}`);
    yield item;
  }
}
