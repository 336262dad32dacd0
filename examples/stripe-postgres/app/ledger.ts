/** The writes that the functions in this folder share. */
import { and, eq, type SQL, sql, type WithSubquery } from 'drizzle-orm';
import type { PgDatabase, PgQueryResultHKT } from 'drizzle-orm/pg-core';
import { accounts, entries, type grants, type spends } from '../lambda/schema.ts';

/** A Drizzle database, or a transaction, such as a handler's `work.tx`. */
export type Ledger = Pick<PgDatabase<PgQueryResultHKT>, '$with' | 'with' | 'select' | 'insert' | 'update'>;

export interface CreditRequest {
  readonly accountId: string;
  /** Identifies what the credits are for, such as a job. It must be unique within the account. */
  readonly requestId: string;
  readonly credits: number;
}

/**
 * Runs a conditional write, changes balances and inserts their entries. It is one statement, so calls that share a
 * connection cannot mix. Returns whether there was a change.
 *
 * @param rows selects `account_id` and `change` from the rows that `write` returns
 */
export async function applyChanges(ledger: Ledger, write: WithSubquery, rows: SQL, cause: string): Promise<boolean> {
  const changes = ledger.$with('changes', {}).as(rows);
  // The order keeps two opposite moves from deadlocking.
  const changed = ledger.$with('changed', {}).as(sql`insert into ${accounts} (account_id, credits)
    select account_id, change from changes order by account_id
    on conflict (account_id) do update set credits = ${accounts.credits} + excluded.credits returning account_id`);
  const entered = ledger.$with('entered', {}).as(sql`insert into ${entries} (account_id, cause, change)
    select account_id, ${cause}, change from changed join changes using (account_id) returning entry_id`);
  const result = await ledger.with(write, changes, changed, entered).select({ id: sql`entry_id` }).from(sql`entered`);
  return result.length > 0;
}

/** Whether a request has succeeded before. @throws RangeError if its ID was used with a different amount. */
export async function isRecorded(
  ledger: Ledger,
  table: typeof spends | typeof grants,
  { accountId, requestId, credits }: CreditRequest,
): Promise<boolean> {
  const isThisRequest = and(eq(table.accountId, accountId), eq(table.requestId, requestId));
  const [earlier] = await ledger.select().from(table).where(isThisRequest);
  if (earlier === undefined) return false;
  if (earlier.credits === credits) return true;
  throw new RangeError(`Request ${requestId} of ${accountId} has already been used with a different amount.`);
}
