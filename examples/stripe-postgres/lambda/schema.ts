import { sql } from 'drizzle-orm';
import { bigint, jsonb, pgSchema, primaryKey, serial, text, timestamp } from 'drizzle-orm/pg-core';
import type { Payment } from './payment.ts';

/** Separates the ledger from an application in the same database, whose tools manage `public`. */
export const ledgerSchema = pgSchema('ledger');

export const accounts = ledgerSchema.table('accounts', {
  accountId: text('account_id').primaryKey(),
  /** Negative if credits were spent before their payment was refunded or disputed. */
  credits: bigint({ mode: 'number' }).notNull(),
});

/** Never delete a payment, or a resent event credits it again. */
export const payments = ledgerSchema.table('payments', {
  paymentId: text('payment_id').primaryKey(),
  payment: jsonb().$type<Payment>().notNull(),
});

/** The successful requests of `spend`. A request is safe to repeat for as long as its row exists. */
export const spends = ledgerSchema.table(
  'spends',
  {
    accountId: text('account_id').notNull(),
    requestId: text('request_id').notNull(),
    credits: bigint({ mode: 'number' }).notNull(),
  },
  (table) => [primaryKey({ columns: [table.accountId, table.requestId] })],
);

/** The requests of `grant`, whose IDs are separate from those of `spend`. */
export const grants = ledgerSchema.table(
  'grants',
  {
    accountId: text('account_id').notNull(),
    requestId: text('request_id').notNull(),
    credits: bigint({ mode: 'number' }).notNull(),
  },
  (table) => [primaryKey({ columns: [table.accountId, table.requestId] })],
);

/** Every change of a balance. An entry is inserted while its account is locked, so the IDs give the true order. */
export const entries = ledgerSchema.table(
  'entries',
  {
    accountId: text('account_id').notNull(),
    entryId: bigint('entry_id', { mode: 'number' }).generatedAlwaysAsIdentity(),
    at: timestamp({ withTimezone: true }).notNull().default(sql`clock_timestamp()`),
    cause: text().notNull(),
    change: bigint({ mode: 'number' }).notNull(),
  },
  (table) => [primaryKey({ columns: [table.accountId, table.entryId] })],
);

export const receipts = ledgerSchema.table('receipts', {
  id: serial().primaryKey(),
  accountId: text('account_id').notNull(),
  sessionId: text('session_id').notNull(),
  credits: bigint({ mode: 'number' }).notNull(),
});

export const subscriptions = ledgerSchema.table('subscriptions', {
  id: text().primaryKey(),
  customer: text().notNull(),
  status: text().notNull(),
});
