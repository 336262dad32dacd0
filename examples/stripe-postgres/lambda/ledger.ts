import { eq, sql } from 'drizzle-orm';
import { Permanent } from 'oncehook';
import type { SqlWork } from 'oncehook/postgres';
import type { Ledger } from '../app/ledger.ts';
import { creditsDue, isWellFormed, type Payment } from './payment.ts';
import { accounts, entries, payments } from './schema.ts';

export type LedgerWork = SqlWork<Ledger>;

/**
 * Records a fact about a payment, and moves the balance by the difference that it makes, in one transaction.
 * The account's statement shows that change with the payment's ID and the `reason`.
 */
export async function record(
  { tx }: LedgerWork,
  paymentId: string,
  addFact: (payment: Payment) => void,
  reason = 'correction',
): Promise<{ change: number }> {
  // This upsert locks the row and reads it. `select … for update` would lock nothing while the row is missing.
  const [{ payment }] = await tx
    .insert(payments)
    .values({ paymentId, payment: { refunds: {}, disputes: {}, granted: 0 } })
    .onConflictDoUpdate({ target: payments.paymentId, set: { paymentId } })
    .returning();
  if (!payment || !isWellFormed(payment)) throw new Permanent(`The record of ${paymentId} in payments is malformed.`);

  addFact(payment);
  const change = creditsDue(payment) - payment.granted;
  payment.granted += change;

  await tx.update(payments).set({ payment }).where(eq(payments.paymentId, paymentId));
  if (payment.pack !== undefined && change !== 0) {
    const { accountId } = payment.pack;
    // The balance is never read here, so your application can spend from it at the same time.
    await tx
      .insert(accounts)
      .values({ accountId, credits: change })
      .onConflictDoUpdate({ target: accounts.accountId, set: { credits: sql`${accounts.credits} + ${change}` } });
    await tx.insert(entries).values({ accountId, cause: `${paymentId} ${reason}`, change });
  }
  return { change };
}
