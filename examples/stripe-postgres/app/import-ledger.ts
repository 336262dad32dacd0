import { isDeepStrictEqual } from 'node:util';
import { creditsDue, isWellFormed, type Payment } from '../lambda/payment.ts';
import { grant } from './grant.ts';
import { hasAccount, readGrant, readPayment, replacePayment } from './import-store.ts';
import type { Ledger } from './ledger.ts';
import { check, type ImportedPayment, type LedgerExport, parseExport } from './parse-export.ts';

export type { LedgerExport };

/** An attempt fails only if the payment has just changed, and few payments change this often. */
const MAX_ATTEMPTS = 20;

/**
 * Grants each balance under the ID `import`, and records each payment. It is safe to repeat, and to run while refunds
 * and disputes arrive. If the database fails, repeat it. Returns the IDs of the payments that already had a pack.
 *
 * @throws RangeError before it writes anything, if the export is malformed or a balance differs from an earlier import's.
 */
export async function importLedger(ledger: Ledger, exported: LedgerExport): Promise<string[]> {
  const { balances, payments } = parseExport(exported);
  // These two passes only check the export against the ledger.
  for (const [accountId, credits] of balances) {
    const earlier = (await readGrant(ledger, accountId, 'import')) ?? credits;
    if (earlier !== credits) throw new RangeError(`The balance of ${accountId} was imported with a different amount.`);
  }
  for (const [paymentId, payment] of payments) {
    const { accountId } = payment.pack;
    const expected = `an account that exists or is in balances. If ${JSON.stringify(accountId)} is an empty account, list it as 0`;
    const isKnown = balances.has(accountId) || (await hasAccount(ledger, accountId));
    check(isKnown, `payments.${paymentId}.pack.accountId`, expected);
    plan(paymentId, await readPayment(ledger, paymentId), payment);
  }

  // Balances go first, so that no payment is marked as credited before its balance exists.
  for (const [accountId, credits] of balances) await grant(ledger, { accountId, requestId: 'import', credits });
  const existing: string[] = [];
  for (const [paymentId, payment] of payments) {
    const earlier = await importPayment(ledger, paymentId, payment);
    if (earlier?.pack !== undefined) existing.push(paymentId);
  }
  return existing;
}

/** Returns the record that the ledger had before. */
async function importPayment(
  ledger: Ledger,
  paymentId: string,
  imported: ImportedPayment,
): Promise<Payment | undefined> {
  for (let attempt = 1; attempt <= MAX_ATTEMPTS; attempt += 1) {
    const stored = await readPayment(ledger, paymentId);
    const next = plan(paymentId, stored, imported);
    if (next === undefined || (await replacePayment(ledger, paymentId, stored, next.payment, next.change)))
      return stored;
  }
  throw new Error(`The record of ${paymentId} kept changing. Repeat the import.`);
}

/** Returns the payment's new record and the change of its account's balance, unless the import has nothing to add. */
function plan(
  paymentId: string,
  stored: Payment | undefined,
  imported: ImportedPayment,
): { payment: ImportedPayment; change: number } | undefined {
  if (stored !== undefined && !(stored && isWellFormed(stored))) {
    throw new RangeError(`The record of ${paymentId} in payments is malformed.`);
  }

  let payment = imported;
  if (stored?.pack !== undefined) payment = correctAmounts(paymentId, { ...stored, pack: stored.pack }, imported);
  else if (stored !== undefined) payment = addPack(paymentId, stored, imported);
  if (isDeepStrictEqual(payment, stored)) return undefined;

  for (const [id, refunded] of Object.entries(payment.refunds)) {
    const expected = `in minor units, and at least the ${refunded} of refund ${id}. If an earlier import gave that refund a wrong amount, list the right one, even if it has failed since`;
    check(refunded <= payment.pack.amount, `payments.${paymentId}.pack.amount`, expected);
  }
  // A new record leaves the exported balance as it is, until the payment's next event.
  const granted = stored === undefined ? payment.granted : creditsDue(payment);
  return { payment: { ...payment, granted }, change: granted - payment.granted };
}

/** Completes a record whose refunds or disputes arrived first. As in the handlers, a failure and a win are final. */
function addPack(paymentId: string, stored: Payment, imported: ImportedPayment): ImportedPayment {
  const [refunds, disputes] = [{ ...stored.refunds }, { ...stored.disputes }];
  for (const [id, amount] of Object.entries(imported.refunds)) {
    const reported = refunds[id] ?? amount;
    const hasFailed = amount === 0 || reported === 0;
    check(hasFailed || amount === reported, `payments.${paymentId}.refunds.${id}`, `${reported}, as Stripe reported`);
    refunds[id] = hasFailed ? 0 : amount;
  }
  for (const [id, isWon] of Object.entries(imported.disputes)) disputes[id] ||= isWon;
  return { ...imported, refunds, disputes };
}

/**
 * Corrects the price, and the amounts of the recorded refunds that have not failed. The account and the credits
 * stay, because a move or a repair may have changed them.
 */
function correctAmounts(paymentId: string, stored: ImportedPayment, imported: ImportedPayment): ImportedPayment {
  const refunds = { ...stored.refunds };
  const due = creditsDue({ ...imported, disputes: {} });
  const refunded = Object.values(imported.refunds).reduce((sum, amount) => sum + amount, 0);
  // After a chargeback, or above the price, `granted` is 0 for any refunds, so it confirms nothing.
  const canConfirm = !Object.values(imported.disputes).includes(false) && refunded <= imported.pack.amount;
  const isConfirmed = canConfirm && imported.granted === due;
  // Stripe may have reported the recorded amount, so only a new price or a matching `granted` can overrule it.
  const isCorrection = imported.pack.amount !== stored.pack.amount || isConfirmed;
  for (const [id, amount] of Object.entries(imported.refunds)) {
    const recorded = refunds[id] ?? 0;
    if (amount === 0 || recorded === 0) continue;
    const expected = `${recorded}, as recorded. If Stripe's API gives ${amount} for this refund alone, set granted to ${due} and disputes to {} to confirm it, and leave the balance`;
    check(amount === recorded || isCorrection, `payments.${paymentId}.refunds.${id}`, expected);
    refunds[id] = amount;
  }
  return { ...stored, pack: { ...stored.pack, amount: imported.pack.amount }, refunds };
}
