import { Permanent, tables, type Work } from 'oncehook';

/**
 * Adds `amount` to an account and requests a receipt. This is the operation that must not happen twice. Both changes
 * are committed in the same transaction that marks the event as processed.
 *
 * @param amount An integer in minor units, such as cents, as providers send it. Fractions and strings are rejected
 * instead of being rounded or parsed.
 * @throws Permanent for an invalid amount, because a retry of the same event would have the same amount.
 */
export function credit(work: Work, account: string, amount: number | bigint): void {
  if (typeof amount !== 'bigint' && !Number.isSafeInteger(amount)) {
    throw new Permanent('the amount is not a whole number of minor units');
  }
  work.write({
    Update: {
      TableName: tables.accounts,
      Key: { accountId: account },
      UpdateExpression: 'ADD balance :amount, entries :one',
      ExpressionAttributeValues: { ':amount': amount, ':one': 1 },
    },
  });
  work.emit('receipt.requested', { account, amount });
}
