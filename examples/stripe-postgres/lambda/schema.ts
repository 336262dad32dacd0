import { bigint, pgTable, primaryKey, serial, text } from 'drizzle-orm/pg-core';

export const subscriptions = pgTable('subscriptions', {
  id: text().primaryKey(),
  customer: text().notNull(),
  status: text().notNull(),
});

/** What each customer has paid, in the currency's minor unit. */
export const revenue = pgTable(
  'revenue',
  { customer: text().notNull(), currency: text().notNull(), total: bigint({ mode: 'number' }).notNull() },
  (table) => [primaryKey({ columns: [table.customer, table.currency] })],
);

export const notifications = pgTable('notifications', {
  id: serial().primaryKey(),
  customer: text().notNull(),
  topic: text().notNull(),
});
