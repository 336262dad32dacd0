/**
 * Prints what a DynamoDB repair would write for one event, given the current items of the deployed tables. It commits
 * nothing. See docs/operations/repair.md. This is a sample, not public API.
 */
import { text } from 'node:stream/consumers';
import { pathToFileURL } from 'node:url';
import { DynamoDB } from '@aws-sdk/client-dynamodb';
import { marshall, unmarshall } from '@aws-sdk/util-dynamodb';
import type { EventRule, Handler, Work } from 'oncehook';
import { type Attempt, attempt } from 'oncehook/testing';

const USAGE = `Usage: npx oncehook events show ID --body | node preview-repair.mts MODULE EXPORT [KEY=TABLE]...

  MODULE EXPORT  the repair's handler, such as: lambda/remove-excess.ts removeExcess
  KEY=TABLE      the deployed name of each table that it reads, such as: payments=Webhooks-Payments1A2B

Use read-only AWS credentials and no API keys, because the handler's own clients really run.`;

const LIMITS = `Nothing was committed, and no condition or expression was evaluated.
Previews do not see each other's writes, so do not add them up.
Only the event's body is real: its ID, type, source, tenant, headers and times are not. A batch is not split.`;

/** Keeps integers beyond 2^53 as `bigint`, as the receiver does. */
const keepDigits = (_key: string, value: unknown, { source = '' } = {}): unknown =>
  /^-?\d+$/.test(source) && !Number.isSafeInteger(value) ? BigInt(source) : value;

async function readBody(): Promise<unknown> {
  try {
    return JSON.parse(await text(process.stdin), keepDigits);
  } catch {
    throw new Error(`Standard input is not a JSON body.\n${USAGE}`);
  }
}

async function preview(rule: EventRule, body: unknown, tables: ReadonlyMap<string, string>): Promise<Attempt> {
  const db = new DynamoDB();
  const items: Record<string, Record<string, unknown>[]> = {};
  // A handler that catches one of the preview's own errors takes a path that the real repair would not.
  let obstacle: Error | undefined;
  const stop = (message: string): never => {
    obstacle ??= new Error(message);
    throw obstacle;
  };
  async function load(key: string, Key: object): Promise<void> {
    const TableName = tables.get(key) ?? stop(`The repair reads the table ${key}. Add the argument ${key}=TABLE.`);
    const { Item } = await db.getItem({ TableName, Key: marshall(Key), ConsistentRead: true });
    if (Item !== undefined) items[key] = [...(items[key] ?? []), unmarshall(Item)];
  }
  const restrict = (work: Work): Work => ({
    ...work,
    async get(input) {
      const key = String(input.TableName);
      await load(key, Object(input.Key)).catch((error) => stop(`Could not read ${key}: ${error}`));
      return work.get(input);
    },
    query: async () => stop('The preview cannot run work.query.'),
    step: async (name: string) => stop(`The preview stops before the step ${name}, which would really run.`),
  });

  const handle: Handler = (event, work) => rule.handle(event, restrict(work));
  const attempted = await attempt({ ...rule, handle }, { body }, { items });
  if (obstacle !== undefined) throw obstacle;
  return attempted;
}

async function main([file = '', name = '', ...pairs]: readonly string[]): Promise<void> {
  if (name === '' || process.stdin.isTTY || !pairs.every((pair) => /^[^=]+=[^=]+$/.test(pair))) throw new Error(USAGE);
  const tables = new Map(pairs.map((pair) => pair.split('=')).map(([key = '', table = '']) => [key, table]));
  const exported = (await import(pathToFileURL(file).href))[name];
  const rule = typeof exported === 'function' ? { handle: exported } : exported;
  if (typeof rule?.handle !== 'function') throw new Error(`${file} exports no handler named ${name}.`);
  if ('oncehookStore' in rule.handle) throw new Error('Only DynamoDB handlers can be previewed.');

  const { outcome, error, writes, messages, result } = await preview(rule, await readBody(), tables);
  if (outcome !== 'committed') throw new Error(`The repair failed, and would write nothing: ${error}`);
  console.dir({ writes, messages, result }, { depth: null, maxArrayLength: null, maxStringLength: null });
  console.error(LIMITS);
}

await main(process.argv.slice(2)).catch((error: Error) => {
  console.error(error.message);
  process.exitCode = 1;
});
