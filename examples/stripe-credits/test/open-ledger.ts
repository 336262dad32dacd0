import assert from 'node:assert/strict';
import { mock } from 'node:test';
import { DynamoDBClient } from '@aws-sdk/client-dynamodb';
import { tables as names } from 'oncehook';
import { testReceiver } from 'oncehook-local/testing';
import type { Ledger } from '../app/ledger.ts';
import { consumer, sources } from '../lambda/webhooks.ts';

// Receipts and skipped sessions are logged in every schedule.
mock.method(console, 'log', () => undefined);

export const tables = {
  accounts: { partitionKey: 'accountId' },
  payments: { partitionKey: 'paymentId' },
  entries: { partitionKey: 'accountId', sortKey: 'entryId' },
};

/** Opens an empty ledger, and a receiver that writes to it. */
export async function openLedger() {
  const hooks = await testReceiver({ sources, consumer, tables });
  const { accounts, payments, entries } = names;
  // The test receiver points this client at its own tables.
  const client = new DynamoDBClient();
  // These tables are never stale, so only AWS would show an eventually consistent read.
  client.middlewareStack.add((next, { commandName }) => (request) => {
    const isConsistent = 'ConsistentRead' in request.input && request.input.ConsistentRead;
    if (/Get|Query|Scan/.test(`${commandName}`)) assert.ok(isConsistent, 'Set ConsistentRead.');
    return next(request);
  });
  const ledger: Ledger = { client, accounts, payments, entries };

  /** Runs `rival` just before the ledger's next write. */
  function beforeNextWrite(rival: () => Promise<unknown>): void {
    const pending = [rival];
    client.middlewareStack.add((next, { commandName }) => async (request) => {
      if (commandName === 'TransactWriteItemsCommand') await pending.pop()?.();
      return next(request);
    });
  }
  return { hooks, ledger, beforeNextWrite, readAccounts: async () => hooks.items('accounts') };
}
