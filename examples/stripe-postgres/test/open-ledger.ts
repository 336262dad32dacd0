import { after, mock } from 'node:test';
import { PGlite } from '@electric-sql/pglite';
import { drizzle } from 'drizzle-orm/pglite';
import { migrate } from 'drizzle-orm/pglite/migrator';
import { fromDrizzle } from 'oncehook/postgres';
import { type TestReceiver, testReceiver } from 'oncehook-local/testing';
import { db } from '../lambda/db.ts';
import * as schema from '../lambda/schema.ts';
import { consumer, sources } from '../lambda/webhooks.ts';

type Sources = Parameters<typeof testReceiver>[0]['sources'];

// Skipped sessions are logged.
mock.method(console, 'log', () => undefined);

// PGlite takes a few seconds to start, so the tests of a file share it.
export const orm = drizzle(new PGlite(), { schema });
await migrate(orm, { migrationsFolder: 'drizzle' });
after(() => orm.$client.close());

export const receiver = (): Promise<TestReceiver> => receiverOf(sources);

/** Empties the database, and opens a receiver of these sources. */
export async function receiverOf(sources: Sources): Promise<TestReceiver> {
  const { accounts, payments, spends, grants, entries, receipts, subscriptions } = schema;
  for (const table of [entries, spends, grants, receipts, subscriptions, payments, accounts]) await orm.delete(table);
  await orm.$client.exec('drop schema oncehook cascade');
  return testReceiver({ sources, consumer, dedupWindowDays: 35, postgres: { db, database: fromDrizzle(orm) } });
}

/** Runs `rival` just before the ledger's next write. */
function beforeNextWrite(rival: () => Promise<unknown>): void {
  const query = orm.$client.query.bind(orm.$client);
  const mocked = mock.method(orm.$client, 'query', async (...call: Parameters<typeof query>) => {
    if (!call[0].startsWith('select')) {
      mocked.mock.restore();
      await rival();
    }
    return query(...call);
  });
}

/** Opens an empty ledger, and a receiver that writes to it. */
export async function openLedger() {
  const readAccounts = async () => orm.query.accounts.findMany();
  return { hooks: await receiver(), ledger: orm, beforeNextWrite, readAccounts };
}
