import type { Payment } from '../lambda/payment.ts';

/** The final state of the system that this ledger replaces. */
export interface LedgerExport {
  readonly balances: Readonly<Record<string, number>>;
  /** By the payment intent's ID, or by the session's ID for a free order. */
  readonly payments: Readonly<Record<string, Payment>>;
}

export type ImportedPayment = Payment & Required<Pick<Payment, 'pack'>>;

interface ParsedExport {
  readonly balances: ReadonlyMap<string, number>;
  readonly payments: ReadonlyMap<string, ImportedPayment>;
}

type IdRule = readonly [pattern: RegExp, description: string];

// 500 characters of four bytes fit in a key of DynamoDB or PostgreSQL.
const ACCOUNT: IdRule = [
  /^[^\p{Cc}\p{Cs}]{1,500}$/u,
  'an account ID of 1 to 500 characters, with no control character',
];
// Stripe's events would miss a fact under any other ID, and count it again.
const PAYMENT: IdRule = [/^(pi|cs)_\w{1,255}$/, "a payment intent's ID (pi_), or a free order's session ID (cs_)"];
const REFUND: IdRule = [/^(re|pyr)_\w{1,255}$/, "a refund's ID (re_ or pyr_)"];
const DISPUTE: IdRule = [/^(du|dp|pdp)_\w{1,255}$/, "a dispute's ID (du_, dp_ or pdp_)"];

/** @throws RangeError that names the field, unless it is valid. */
export function check(isValid: boolean, field: string, expected: string): asserts isValid {
  if (!isValid) throw new RangeError(`The export is malformed: ${field} must be ${expected}.`);
}

const checkObject = (value: unknown, field: string): void =>
  check(Object.prototype.toString.call(value) === '[object Object]', field, 'a plain object');

const isAtLeast = (least: number, value: number): boolean => Number.isSafeInteger(value) && value >= least;

function entriesOf<Value>(map: Record<string, Value>, field: string, [pattern, expected]: IdRule): [string, Value][] {
  checkObject(map, field);
  for (const id of Object.keys(map)) check(pattern.test(id), `the key ${JSON.stringify(id)} of ${field}`, expected);
  return Object.entries(map);
}

function parsePayment(paymentId: string, payment: Payment): ImportedPayment {
  const field = `payments.${paymentId}`;
  checkObject(payment, field);
  const { pack, refunds, disputes, granted } = payment;
  check(typeof pack === 'object' && pack !== null, `${field}.pack`, 'an object');
  const { accountId, credits, amount } = pack;
  check(typeof accountId === 'string' && ACCOUNT[0].test(accountId), `${field}.pack.accountId`, ACCOUNT[1]);
  check(isAtLeast(1, credits), `${field}.pack.credits`, 'a positive whole number');
  if (paymentId.startsWith('cs_')) {
    check(amount === 0, `${field}.pack.amount`, "0. List a paid order under its payment intent's ID");
  } else {
    check(isAtLeast(1, amount), `${field}.pack.amount`, 'a positive whole number of minor units, such as cents');
  }
  check(isAtLeast(0, granted), `${field}.granted`, 'a whole number of 0 or more');
  for (const [id, refunded] of entriesOf(refunds, `${field}.refunds`, REFUND)) {
    check(
      isAtLeast(0, refunded),
      `${field}.refunds.${id}`,
      'a positive whole number of minor units, or 0 if it failed',
    );
  }
  for (const [id, isWon] of entriesOf(disputes, `${field}.disputes`, DISPUTE)) {
    check(typeof isWon === 'boolean', `${field}.disputes.${id}`, 'true if it was won, or else false');
  }
  // The payment's next event would book the difference, and a repeated import could not correct it.
  const remedy = 'If the other system credited a wrong amount, correct the balance too, unless it is already imported';
  check(granted <= credits, `${field}.granted`, `at most pack.credits. ${remedy}`);
  check(
    granted === credits || Object.keys({ ...refunds, ...disputes }).length > 0,
    `${field}.granted`,
    `equal to pack.credits, unless the payment lists a refund or dispute. ${remedy}`,
  );
  return { pack: { accountId, credits, amount }, refunds: { ...refunds }, disputes: { ...disputes }, granted };
}

/** Copies the known fields of an export, which can come from an untyped file. @throws RangeError if one is malformed. */
export function parseExport(exported: LedgerExport): ParsedExport {
  const balances = new Map(entriesOf(exported?.balances, 'balances', ACCOUNT));
  for (const [id, credits] of balances) check(Number.isSafeInteger(credits), `balances.${id}`, 'a whole number');
  const payments = entriesOf(exported.payments, 'payments', PAYMENT);
  return { balances, payments: new Map(payments.map(([id, payment]) => [id, parsePayment(id, payment)])) };
}
