import { isDeepStrictEqual } from 'node:util';
import { creditsDue, isWellFormed, type Payment } from '../lambda/payment.ts';
import { grant } from './grant.ts';
import { readGrant, readPayment, replacePayment } from './import-store.ts';
import type { Ledger } from './ledger.ts';
import { check, type ImportedPayment, type LedgerExport, parseExport } from './parse-export.ts';
import { statement } from './statement.ts';

export type { LedgerExport };

/** An attempt fails only if the payment has just changed, and few payments change this often. */
const MAX_ATTEMPTS = 20;

const LATER_EXPORT = [
  'was imported with a different amount. Import no part of a later export.',
  'If the ledger has had no event, spend or grant yet, or you have rolled back, empty it first:',
  'see node_modules/oncehook/docs/guides/ledger-import.md#import-again-after-a-rollback.',
  'Otherwise stop the other system, and import the first export again, in case it was interrupted.',
  'Then resend Stripe events, and use grant for the other changes since that export, such as spending.',
].join(' ');

const OTHER_ACCOUNT = [
  'was imported for another account, or has been moved. Nothing was written.',
  'If this export corrects the first one, do not import it. Keep both files, and follow',
  'node_modules/oncehook/docs/guides/ledger.md#correct-the-accounts-of-an-import instead.',
  'If this is the first export, move the payment back, repeat the import, and then move the payment again.',
].join(' ');

const CORRECTED = [
  'has been corrected since the first import, so do not import a corrected export. Nothing was written.',
  'If the correction was interrupted, run its script again. Make any further correction with movePayment and grant.',
].join(' ');

/** Makes one pass over the export. It may visit several rows at once, but must not end before they all have. */
export type EachRow = <Row>(
  pass: string,
  rows: ReadonlyMap<string, Row>,
  visit: (id: string, row: Row) => Promise<void>,
) => Promise<void>;

/** The default, because the caller's ledger can be a single connection. */
const oneByOne: EachRow = async (_pass, rows, visit) => {
  for (const [id, row] of rows) await visit(id, row);
};

/**
 * Records each payment, and grants each balance under the ID `import`. It is safe to repeat, and to run before, while
 * or after events arrive. If the database fails, repeat it. Returns the IDs of the payments that already had a pack.
 *
 * @throws RangeError before it writes anything, if the export is malformed, or contradicts an event or an earlier export.
 */
export async function importLedger(ledger: Ledger, exported: LedgerExport, eachRow = oneByOne): Promise<string[]> {
  const { balances, payments } = parseExport(exported);
  await checkImport(ledger, exported, eachRow);

  // Balances go last, so that an interrupted import leaves a balance too low, and never too high.
  const existing: string[] = [];
  await eachRow('Importing payments', payments, async (paymentId, payment) => {
    const earlier = await importPayment(ledger, paymentId, payment);
    if (earlier?.pack !== undefined) existing.push(paymentId);
  });
  await eachRow('Importing balances', balances, async (accountId, credits) => {
    await grant(ledger, { accountId, requestId: 'import', credits });
  });
  return existing;
}

interface PaymentChange {
  readonly paymentId: string;
  readonly accountId: string;
  readonly change: number;
}

interface ImportPreview {
  /** The accounts whose balances are not imported yet. */
  readonly newBalances: ReadonlySet<string>;
  /** What the import would book for payments that the ledger already has, such as one that both systems credited. */
  readonly changes: readonly PaymentChange[];
}

/** Makes the checks of `importLedger`, and writes nothing. */
export async function checkImport(ledger: Ledger, exported: LedgerExport, eachRow = oneByOne): Promise<ImportPreview> {
  const { balances, payments } = parseExport(exported);
  const newBalances = new Set<string>();
  const changes: PaymentChange[] = [];
  let changedBalance: string | undefined;
  await eachRow('Checking balances', balances, async (accountId, credits) => {
    const earlier = await readGrant(ledger, accountId, 'import');
    // The ledger guide's script makes this grant, which already gives the account its corrected balance.
    if (earlier !== credits && (await readGrant(ledger, accountId, 'import correction')) !== undefined) {
      throw new RangeError(`The balance of ${accountId} ${CORRECTED}`);
    }
    if (earlier === undefined) newBalances.add(accountId);
    else if (earlier !== credits) changedBalance ??= accountId;
  });
  await eachRow('Checking payments', payments, async (paymentId, payment) => {
    const { accountId } = payment.pack;
    const stored = await readPayment(ledger, paymentId);
    const isRepeat = wasImported(stored);
    if (
      isRepeat &&
      stored &&
      (await isOtherAccount(ledger, paymentId, stored, accountId, newBalances.has(accountId)))
    ) {
      throw new RangeError(`payments.${paymentId} ${OTHER_ACCOUNT}`);
    }
    // Corrected accounts also change balances, so every account is checked before the export counts as a later one.
    if (changedBalance !== undefined) return;
    // A first import says that the exported balance includes this payment, and takes back what the ledger has credited.
    const expected = `in the balances of the same export. Leave out a payment that the other system has not credited. If ${JSON.stringify(accountId)} is empty there, list it as 0`;
    check(isRepeat || balances.has(accountId), `payments.${paymentId}.pack.accountId`, expected);
    const next = plan(paymentId, stored, payment, isRepeat);
    if (next === undefined || next.change === 0) return;
    changes.push({ paymentId, accountId: next.payment.pack.accountId, change: next.change });
  });
  if (changedBalance !== undefined) throw new RangeError(`The balance of ${changedBalance} ${LATER_EXPORT}`);
  return { newBalances, changes };
}

/** Whether an earlier import has listed the payment. */
const wasImported = (stored: Payment | undefined): boolean => Boolean(stored?.pack) && stored?.imported !== false;

/** Whether a repeated payment names another account than its first import did. A move can have changed the stored one. */
async function isOtherAccount(
  ledger: Ledger,
  paymentId: string,
  { pack, granted, imported }: Payment,
  accountId: string,
  isNewBalance: boolean,
): Promise<boolean> {
  // A new balance would credit this account with a payment whose refunds go to another.
  if (pack?.accountId !== accountId) return isNewBalance || !(await readEntries(ledger, paymentId, accountId)).hasMove;
  if (!isNewBalance || typeof imported !== 'number') return false;
  // If a move has brought the imported credits here, the new balance would add them again.
  const { booked, hasMove } = await readEntries(ledger, paymentId, accountId);
  return hasMove && booked + imported !== granted;
}

/** Adds up a payment's entries in one account, and says whether a move is among them. */
async function readEntries(
  ledger: Ledger,
  paymentId: string,
  accountId: string,
): Promise<{ booked: number; hasMove: boolean }> {
  let [booked, hasMove] = [0, false];
  for await (const { cause, change } of statement(ledger, accountId)) {
    if (cause.startsWith(`${paymentId} `)) booked += change;
    hasMove ||= cause === `${paymentId} move`;
  }
  return { booked, hasMove };
}

/** Returns the record that the ledger had before. */
async function importPayment(
  ledger: Ledger,
  paymentId: string,
  imported: ImportedPayment,
): Promise<Payment | undefined> {
  for (let attempt = 1; attempt <= MAX_ATTEMPTS; attempt += 1) {
    const stored = await readPayment(ledger, paymentId);
    const next = plan(paymentId, stored, imported, wasImported(stored));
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
  isRepeat: boolean,
): { payment: ImportedPayment; change: number } | undefined {
  if (stored !== undefined && !(stored && isWellFormed(stored))) {
    throw new RangeError(`The record of ${paymentId} in payments is malformed.`);
  }

  let payment = imported;
  if (isRepeat && stored?.pack !== undefined) {
    payment = correctAmounts(paymentId, { ...stored, pack: stored.pack }, imported);
    if (isDeepStrictEqual(payment, stored)) {
      if (typeof stored.imported !== 'number' || stored.imported === imported.granted) return undefined;
      throw new RangeError(`payments.${paymentId}.granted ${LATER_EXPORT}`);
    }
  } else if (stored !== undefined) payment = addPack(paymentId, stored, imported);

  for (const [id, refunded] of Object.entries(payment.refunds)) {
    const expected = `in minor units, and at least the ${refunded} of refund ${id}. If an earlier import gave that refund a wrong amount, list the right one, even if it has failed since`;
    check(refunded <= payment.pack.amount, `payments.${paymentId}.pack.amount`, expected);
  }
  // A new record leaves the exported balance as it is, until the payment's next event.
  const granted = stored === undefined ? payment.granted : creditsDue(payment);
  // A correction may have had to change the export's `granted`, so later imports no longer compare it.
  const mark = isRepeat ? true : imported.granted;
  return { payment: { ...payment, granted, imported: mark }, change: granted - payment.granted };
}

/** Merges a record whose events arrived first. As in the handlers, a failure and a win are final. */
function addPack(paymentId: string, stored: Payment, imported: ImportedPayment): ImportedPayment {
  const { accountId, amount: price } = stored.pack ?? imported.pack;
  const expected = `of ${accountId} with the amount ${price}, as recorded. If the other system credited another account, do not edit the export, but move the payment there first`;
  check(
    imported.pack.accountId === accountId && imported.pack.amount === price,
    `payments.${paymentId}.pack`,
    expected,
  );
  const [refunds, disputes] = [{ ...stored.refunds }, { ...stored.disputes }];
  for (const [id, amount] of Object.entries(imported.refunds)) {
    const reported = refunds[id] ?? amount;
    const hasFailed = amount === 0 || reported === 0;
    check(hasFailed || amount === reported, `payments.${paymentId}.refunds.${id}`, `${reported}, as Stripe reported`);
    refunds[id] = hasFailed ? 0 : amount;
  }
  for (const [id, isWon] of Object.entries(imported.disputes)) disputes[id] ||= isWon;
  // The account holds what this ledger has credited, and also what the exported balance includes.
  return { ...imported, refunds, disputes, granted: stored.granted + imported.granted };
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
