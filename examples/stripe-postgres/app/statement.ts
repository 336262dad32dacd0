import { and, desc, eq, lt } from 'drizzle-orm';
import { entries } from '../lambda/schema.ts';
import type { Ledger } from './ledger.ts';

/** Limits what is read for a caller that stops early. */
const PAGE_ENTRIES = 500;

export interface Entry {
  /** When the balance changed, in ISO 8601. */
  readonly at: string;
  /** For example, `pi_1 purchase`, `pi_1 refund re_1`, `spend job-1` or `grant sign-up`. */
  readonly cause: string;
  readonly change: number;
}

/** Yields every change of an account's balance, newest first. The changes add up to the balance. */
export async function* statement(ledger: Ledger, accountId: string): AsyncGenerator<Entry> {
  for (let before = Number.MAX_SAFE_INTEGER; ;) {
    const isOlder = and(eq(entries.accountId, accountId), lt(entries.entryId, before));
    const page = await ledger.select().from(entries).where(isOlder).orderBy(desc(entries.entryId)).limit(PAGE_ENTRIES);
    for (const { entryId, at, cause, change } of page) {
      yield { at: at.toISOString(), cause, change };
      before = entryId;
    }
    if (page.length < PAGE_ENTRIES) return;
  }
}
