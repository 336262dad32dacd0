/**
 * Reverses a script's changes to one numeric attribute of a live DynamoDB table, and keeps every other write. See
 * "Restore data" in docs/operations/restore.md. This is a sample, not public API.
 *
 * A balance's correction is its value in the first copy, plus its real changes, less its value in the second copy. It is
 * added to the live balance, in one transaction with a log entry that holds the amount added so far.
 */
import { hash } from 'node:crypto';
import { type AttributeValue, DynamoDB, type TableDescription } from '@aws-sdk/client-dynamodb';

type Item = Record<string, AttributeValue>;

/** What happened to one attribute of one table. */
export interface Incident {
  /** The live table, whose key is one string. */
  readonly table: string;
  /** A copy from just before the script started. */
  readonly before: string;
  /** A copy from just after it ended. */
  readonly after: string;
  /** A table with the string key `id`. Use exactly one for each incident and attribute. */
  readonly log: string;
  /** A whole number that your code only adds to and subtracts from. Where it is absent, it counts as 0. */
  readonly attribute: string;
  /** The total of each account's real changes between the copies, by its key. */
  readonly changes: Readonly<Record<string, number>>;
  /** Without this, nothing is written. */
  readonly apply?: boolean;
}

/** Prints each correction that is still due, and their total. It is safe to interrupt, and to repeat with the same `log`. */
export async function correctBalances(
  incident: Incident,
  db: DynamoDB = new DynamoDB(),
  print: (line: string) => void = console.log,
): Promise<void> {
  const { table, log, attribute, apply = false } = incident;
  const { keyName, copyId } = await checkTables(db, incident);
  const before = await readNumbers(db, incident.before, keyName, attribute);
  const after = await readNumbers(db, incident.after, keyName, attribute);
  const changes = new Map(Object.entries(incident.changes));
  checkAccounts(attribute, before, after, changes);
  const logged = await readLog(db, log, copyId);

  let total = 0;
  for (const account of [...after.keys()].toSorted()) {
    const [first = 0, real = 0, second = 0] = [before, changes, after].map((numbers) => numbers.get(account));
    const Key = { [keyName]: { S: account } };
    // A hash keeps the ID within the limit on a key's size.
    const id = hash('sha256', JSON.stringify([table, Key]));
    const [due, added] = [first + real - second, logged.get(id)];
    const change = due - (added ?? 0);
    if (change === 0) continue;
    const line = `${JSON.stringify(account)}: before ${first}, real changes ${real}, after ${second}.`;
    if (!(await db.getItem({ TableName: table, Key, ConsistentRead: true })).Item) {
      print(`${line} Skipped, because it has been deleted since.`);
      continue;
    }
    if (apply) {
      const entry = { id: { S: id }, copyId: { S: copyId }, added: { N: String(due) } };
      await commit(db, incident, { Key, change, entry, added });
    }
    print(`${line} ${apply ? 'Added' : 'To add'}: ${change}.`);
    total += change;
  }
  print(`Total ${apply ? 'added' : 'to add'}: ${total}.`);
}

async function checkTables(db: DynamoDB, incident: Incident): Promise<{ keyName: string; copyId: string }> {
  const names = new Set([incident.table, incident.before, incident.after, incident.log]);
  if (names.size < 4) throw new Error('table, before, after and log must be four different tables.');
  const tables: TableDescription[] = [];
  for (const TableName of names) {
    const { Table = {} } = await db.describeTable({ TableName });
    if (Table.TableStatus === 'CREATING') throw new Error(`${TableName} is not ready. Wait until it is active.`);
    tables.push(Table);
  }
  const [live, before, after] = tables;
  const [key, sortKey] = live?.KeySchema ?? [];
  if (!key?.AttributeName || sortKey) throw new Error('The table has a sort key, so use undoDamage instead.');
  // The IDs tell incidents apart, even if their copies had the same names.
  const copies = [before, after].flatMap((copy) => [copy?.TableName, copy?.TableId]);
  return { keyName: key.AttributeName, copyId: JSON.stringify([...copies, incident.attribute]) };
}

async function* scan(db: DynamoDB, TableName: string): AsyncGenerator<Item> {
  let from: Item | undefined;
  do {
    const { Items = [], LastEvaluatedKey } = await db.scan({
      TableName,
      ConsistentRead: true,
      ExclusiveStartKey: from,
    });
    yield* Items;
    from = LastEvaluatedKey;
  } while (from !== undefined);
}

/** Returns the attribute of each item by its key. */
async function readNumbers(
  db: DynamoDB,
  table: string,
  keyName: string,
  attribute: string,
): Promise<Map<string, number | undefined>> {
  const numbers = new Map<string, number | undefined>();
  for await (const { [keyName]: key, [attribute]: value } of scan(db, table)) {
    if (key?.S === undefined) throw new Error("The table's key is not a string, so use undoDamage instead.");
    if (value !== undefined && !Number.isSafeInteger(Number(value.N)))
      throw new Error(`${attribute} of ${JSON.stringify(key.S)} in ${table} is not a whole number.`);
    numbers.set(key.S, value && Number(value.N));
  }
  return numbers;
}

function checkAccounts(
  attribute: string,
  before: ReadonlyMap<string, number | undefined>,
  after: ReadonlyMap<string, number | undefined>,
  changes: ReadonlyMap<string, number>,
): void {
  if ([...before.values(), ...after.values()].every((value) => value === undefined))
    throw new Error(`No item of either copy has the attribute ${attribute}.`);
  for (const account of before.keys()) {
    if (!after.has(account))
      throw new Error(`${JSON.stringify(account)} was deleted between the copies, so use undoDamage instead.`);
  }
  for (const [account, change] of changes) {
    if (!after.has(account)) throw new Error(`changes lists ${JSON.stringify(account)}, which is in neither copy.`);
    if (!Number.isSafeInteger(change))
      throw new Error(`The change of ${JSON.stringify(account)} is not a whole number.`);
  }
}

/** Returns the amounts that earlier runs have added, by the ID of their entry. */
async function readLog(db: DynamoDB, log: string, copyId: string): Promise<Map<string | undefined, number>> {
  const logged = new Map<string | undefined, number>();
  for await (const entry of scan(db, log)) {
    if (entry['copyId']?.S !== copyId) {
      throw new Error(
        `${log} has corrections from other copies, or of another attribute. Use a new log only for damage that those corrections did not cover.`,
      );
    }
    logged.set(entry['id']?.S, Number(entry['added']?.N));
  }
  return logged;
}

interface Correction {
  readonly Key: Item;
  readonly change: number;
  readonly entry: Item;
  /** The amount in the log's earlier entry, if there is one. */
  readonly added: number | undefined;
}

async function commit(db: DynamoDB, incident: Incident, { Key, change, entry, added }: Correction): Promise<void> {
  // This condition stops a concurrent run from adding the same correction.
  const isUnchanged =
    added === undefined
      ? { ConditionExpression: 'attribute_not_exists(id)' }
      : { ConditionExpression: 'added = :added', ExpressionAttributeValues: { ':added': { N: String(added) } } };
  const Update = {
    TableName: incident.table,
    Key,
    UpdateExpression: 'ADD #balance :change',
    // This one keeps an account that has just been erased from coming back.
    ConditionExpression: 'attribute_exists(#key)',
    ExpressionAttributeNames: { '#balance': incident.attribute, '#key': Object.keys(Key).join() },
    ExpressionAttributeValues: { ':change': { N: String(change) } },
  };
  await db.transactWriteItems({
    TransactItems: [{ Put: { TableName: incident.log, Item: entry, ...isUnchanged } }, { Update }],
  });
}
