/** Restores the tables, queues and buckets that a release left. With `RECORD_SHAPE`, it first records those that are missing. */
import { appendFileSync, existsSync } from 'node:fs';
import { join } from 'node:path';
import { type AttributeValue, PutItemCommand } from '@aws-sdk/client-dynamodb';
import type { EpochMs } from '../../../lambda/core/time.ts';
import { TABLES } from '../../support/config.ts';
import type { createTestSystem } from '../../support/history/test-system.ts';
import { HISTORY_CONFIG } from '../../support/history-table.ts';
import type { SavedQueues } from '../../support/memory-queues.ts';
import { loadBundle } from '../../support/releases/bundles.ts';
import { decodeDump, encodeDump, FIXTURES, linesOf } from '../../support/releases/fixtures.ts';
import type { Runtime } from '../../support/releases/two-releases.ts';

type Stack = Pick<Awaited<ReturnType<typeof createTestSystem>>, 'clock' | 'items' | 'queues' | 'stage'> &
  Partial<Record<(typeof BUCKETS)[number], Map<string, Uint8Array>>>;

/** The test system's names for its S3 objects. */
const BUCKETS = ['stored', 'kept'] as const;

/** One line of a fixture. */
interface StoredState {
  readonly shape: string;
  readonly state: string;
  readonly now: EpochMs;
  readonly tables: Readonly<Record<string, readonly Record<string, AttributeValue>[]>>;
  readonly sqs: SavedQueues;
  /** Absent from the states that were recorded before 0.24.0. */
  readonly s3?: Readonly<Record<string, readonly (readonly [string, Uint8Array])[]>>;
  /** What the writer returned, such as the calls that it made to an API. */
  readonly observed: unknown;
}

const { RECORD_SHAPE, RECORD_BUNDLES } = process.env;
const STORED_TABLES = [TABLES.inbox, TABLES.outbox, TABLES.sequences, TABLES.accounts, HISTORY_CONFIG.table];

async function save(stack: Stack): Promise<Pick<StoredState, 'now' | 'tables' | 'sqs' | 's3'>> {
  const { clock, items, queues } = stack;
  const s3 = Object.fromEntries(BUCKETS.map((name) => [name, [...(stack[name] ?? [])]]));
  const tables = await Promise.all(STORED_TABLES.map(async (table) => [table, await items(table)] as const));
  return { now: clock.now(), tables: Object.fromEntries(tables), sqs: queues.save(), s3 };
}

async function restore(stack: Stack, { now, tables, sqs, s3 }: StoredState): Promise<void> {
  const { clock, queues, stage } = stack;
  for (const name of BUCKETS) for (const [key, bytes] of s3?.[name] ?? []) stack[name]?.set(key, bytes);
  for (const [TableName, items] of Object.entries(tables)) {
    for (const Item of items) await stage.client.send(new PutItemCommand({ TableName, Item }));
  }
  queues.restore(sqs);
  clock.set(now);
}

/** Reads `fixtures/unfinished/FORMAT.jsonl`. */
export function storedStates(format: string) {
  const path = `unfinished/${format}.jsonl`;
  const isNew = RECORD_SHAPE !== undefined && !existsSync(join(FIXTURES, path));
  const stored: StoredState[] = isNew ? [] : linesOf(path).map(decodeDump);

  /**
   * Creates a stack, and restores a state on it.
   *
   * @param write Brings a new stack into the state with a release's code. It runs only while that state is recorded.
   */
  async function open<Rig extends Stack>(
    [shape, state]: readonly [shape: string, state: string],
    create: () => Promise<Rig>,
    write: (stack: Rig, runtime: Runtime) => Promise<unknown>,
  ): Promise<Rig & Pick<StoredState, 'observed'>> {
    const find = () => stored.find((each) => each.shape === shape && each.state === state);
    if (shape === RECORD_SHAPE && find() === undefined) {
      const writer = await create();
      const observed = await write(writer, loadBundle('runtime', RECORD_BUNDLES));
      const line = encodeDump({ shape, state, ...(await save(writer)), observed });
      appendFileSync(join(FIXTURES, path), line);
      stored.push(decodeDump(line));
    }
    const found = find();
    if (found === undefined) throw new Error(`${path} has no state "${state}" in the shape ${shape}.`);
    const stack = await create();
    await restore(stack, found);
    return { ...stack, observed: found.observed };
  }

  return { shapes: [...new Set([...stored.map(({ shape }) => shape), RECORD_SHAPE ?? []].flat())], open };
}
