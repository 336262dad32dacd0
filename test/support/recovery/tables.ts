import { DynamoDB } from '@aws-sdk/client-dynamodb';
import { type Incident as Balances, correctBalances } from '../../../docs/operations/samples/correct-balances.mts';
import { type Incident, type Item, undoDamage } from '../../../docs/operations/samples/undo-damage.mts';
import type { DynamoStage } from '../dynamodb-stage.ts';

export type Damage = Incident['damage'];
export const zeroed = (item: Item): Item => ({ ...item, credits: { N: '0' } });
export const deleted: Damage = () => undefined;

/** Damages a table and undoes that. Plain copies stand in for point-in-time recovery. */
export async function anIncident({ client }: DynamoStage, table: string, damage: Damage) {
  const db = Object.assign(new DynamoDB({ region: 'us-east-1' }), { send: client.send });
  const { Table } = await db.describeTable({ TableName: table });
  const keys = Table?.KeySchema?.map(({ AttributeName = '' }) => AttributeName) ?? [];
  const items = async (TableName = table) => (await db.scan({ TableName })).Items ?? [];
  const create = (TableName: string, names: readonly string[]) =>
    db.createTable({
      TableName,
      BillingMode: 'PAY_PER_REQUEST',
      KeySchema: names.map((AttributeName, n) => ({ AttributeName, KeyType: n === 0 ? 'HASH' : 'RANGE' })),
      AttributeDefinitions: names.map((AttributeName) => ({ AttributeName, AttributeType: 'S' })),
    });
  async function copy(TableName: string): Promise<void> {
    await create(TableName, keys);
    for (const Item of await items()) await db.putItem({ TableName, Item });
  }
  async function runScript(change = damage): Promise<void> {
    for (const item of await items()) {
      const Item = change(item);
      const Key = Object.fromEntries(Object.entries(item).filter(([name]) => keys.includes(name)));
      await (Item ? db.putItem({ TableName: table, Item }) : db.deleteItem({ TableName: table, Key }));
    }
  }
  await create('undo-log', ['id']);
  return {
    items,
    runScript,
    /** Copies the table before and after `action`. */
    async happen(action: () => Promise<unknown> = runScript, suffix = ''): Promise<void> {
      await copy(`before${suffix}`);
      await action();
      await copy(`after${suffix}`);
    },
    /** Returns the printed text. */
    async correct(changes: Partial<Balances> = {}): Promise<string> {
      const lines: string[] = [];
      const tables = { table, before: 'before', after: 'after', log: 'undo-log' };
      const incident = { ...tables, attribute: 'credits', changes: {}, apply: true, ...changes };
      await correctBalances(incident, db, (line) => lines.push(line));
      return lines.join('\n');
    },
    /** Returns the printed text. */
    async undo(changes: Partial<Incident> = {}): Promise<string> {
      const lines: string[] = [];
      const incident = { table, before: 'before', after: 'after', log: 'undo-log', damage, apply: true, ...changes };
      await undoDamage(incident, db, (line) => lines.push(line));
      return lines.join('\n');
    },
  };
}
