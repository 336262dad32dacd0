import { CreateTableCommand, ListTablesCommand } from '@aws-sdk/client-dynamodb';
import { createUserTables } from '../../../cli/aws/user-tables.ts';
import { type DryRunSetup, openDryRunner } from '../../../cli/terminal/open-dry-runner.ts';
import type { Context } from '../../../cli/toolkit/context.ts';
import { root } from '../docs/pages.ts';
import { HISTORY_CONFIG } from '../history-table.ts';
import { DEAD_LETTERS, EVENTS } from '../receiver.ts';
import { type createTestSystem, HISTORY_QUEUE } from './test-system.ts';

type History = Awaited<ReturnType<typeof createTestSystem>>;

/**
 * Gives the worker the variables of effects and of these tables. Returns a function that runs `events repair --dry-run`
 * with the real child process.
 */
export function withDryRuns(h: History, entry: string, tables: readonly string[], variables: object = {}) {
  h.deployment.userTables = async () => createUserTables(h.stage.client, 'eu-central-1', false);
  h.inspection.workEnvironment = async () => ({
    ONCEHOOK_HISTORY: JSON.stringify({ ...HISTORY_CONFIG, effects: true }),
    ...Object.fromEntries(tables.map((name) => [`ONCEHOOK_TABLE_${name}`, name])),
    ...variables,
  });
  return async (args: string, setup: Partial<DryRunSetup> = {}, operator = h.operate()) => {
    const open: Context['openDryRunner'] = (options) =>
      openDryRunner({ project: root, root, entry, ...setup }, options);
    Object.assign(operator.context, { openDryRunner: open });
    const code = await operator.run('events', 'repair', ...args.split(' '), '--dry-run');
    return { code, printed: operator.printed, notes: operator.noted.join('\n') };
  };
}

/** @param keys The type of the partition key, and then of the sort key, by name. */
export const addTable = (h: History, TableName: string, keys: Readonly<Record<string, 'S' | 'N'>>) =>
  h.stage.client.send(
    new CreateTableCommand({
      TableName,
      KeySchema: Object.keys(keys).map((AttributeName, n) => ({ AttributeName, KeyType: n === 0 ? 'HASH' : 'RANGE' })),
      AttributeDefinitions: Object.entries(keys).map(([AttributeName, AttributeType]) => ({
        AttributeName,
        AttributeType,
      })),
    }),
  );

/** Every table, queue and stored body. */
export async function everythingIn(h: History): Promise<object> {
  const { TableNames = [] } = await h.stage.client.send(new ListTablesCommand({}));
  const queues = [EVENTS, DEAD_LETTERS, HISTORY_QUEUE].map((url) => h.queues.messages(url));
  return structuredClone([await Promise.all(TableNames.map(h.items)), queues, h.stored]);
}
