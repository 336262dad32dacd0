/**
 * Measures SQL handlers on a real PostgreSQL server with durable commits. Oncehook and a hand-written inbox credit one
 * account through one `pg` connection, alternating event by event. Time runs from checking the connection out to
 * releasing it. Each round compares medians. `node test/tools/bench/postgres.ts` prints only these rows.
 */
import { CreateTableCommand } from '@aws-sdk/client-dynamodb';
import { Pool, type PoolClient } from 'pg';
import { systemChance, systemClock } from '../../../lambda/adapters/system.ts';
import { plus } from '../../../lambda/core/time.ts';
import { createApply } from '../../../lambda/entry/apply.ts';
import type { EventRule } from '../../../lambda/oncehook.ts';
import { fromPg, postgres, schemaSql } from '../../../lambda/postgres.ts';
import { CONFIG } from '../../support/config.ts';
import { anEvent } from '../../support/events.ts';
import { createMemoryDynamoDB } from '../../support/memory-dynamodb/memory-dynamodb.ts';
import { hasServers, startServers, urlOf } from '../../support/postgres/servers.ts';
import { printRow, type Row } from './budget.ts';
import { estimate, formatRatio, repeat } from './repeat.ts';
import { tables } from './tables.ts';

const EVENTS_PER_ROUND = 400;
const CREDIT = 'update accounts set balance = balance + $1 where id = 1';

/** Added to each round trip. Loopback has almost no latency, so it would compare only the two sides' JavaScript. */
const DELAY_MS = 1;

/** Blocks the thread, because a timer ends on a whole millisecond and would absorb the work that precedes it. */
const delay = (): void => void Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, DELAY_MS);

/** Returns the rows for the benchmark's table. */
export async function measurePostgres(limitMs: number): Promise<readonly Row[]> {
  if (!hasServers()) return [['SQL handler', '', 'not measured: install postgresql and pgbouncer']];
  const servers = await startServers(true);
  const pool = new Pool({ connectionString: urlOf(servers.port), max: 1 });
  try {
    return await measure(pool, limitMs);
  } finally {
    await pool.end();
    await servers.close();
  }
}

async function measure(pool: Pool, limitMs: number): Promise<readonly Row[]> {
  const observe = createObserver(pool);
  const oncehook = await createOncehookSide(pool);
  await pool.query(`${schemaSql()}
    create table inbox (key text primary key, processed_at timestamptz);
    create table accounts (id int primary key, balance int); insert into accounts values (1, 0)`);
  const round = async (number: number) => {
    const ms: Record<'own' | 'pruning' | 'byHand', number[]> = { own: [], pruning: [], byHand: [] };
    for (let n = 0; n < EVENTS_PER_ROUND; n += 1) {
      const [own, pruning] = await observe(() => oncehook(`evt_${number}_${n}`, 'processed'));
      const [byHand] = await observe(() => applyByHand(pool, `evt_${number}_${n}`));
      ms.own.push(own?.ms ?? Number.NaN);
      ms.byHand.push(byHand?.ms ?? Number.NaN);
      if (pruning !== undefined) ms.pruning.push(pruning.ms);
    }
    const own = estimate(ms.own).middle;
    const pruning = (estimate(ms.pruning).middle * ms.pruning.length) / EVENTS_PER_ROUND;
    return { own, withPruning: own + pruning, byHand: estimate(ms.byHand).middle };
  };
  await round(-1);
  const { ratios } = await repeat(limitMs, round, { own: ['own', 'byHand'], withPruning: ['withPruning', 'byHand'] });
  const added = async (outcome: string): Promise<number> => {
    const [transaction] = await observe(() => oncehook('counted', outcome));
    return (transaction?.statements ?? []).filter((text) => text !== CREDIT && !/^(begin|commit|set local)/.test(text))
      .length;
  };
  const serialized = async (options: Partial<EventRule<never>> = {}): Promise<string> => {
    const apply = await createOncehookSide(pool, { serialize: () => 'one', ...options });
    return `${await apply('serialized', 'processed')} / ${await apply('serialized', 'duplicate')}`;
  };
  const [own] = await observe(() => oncehook('trips', 'processed'));
  const [byHand] = await observe(() => applyByHand(pool, 'trips'));
  return [
    [
      '`serialize`: DynamoDB requests, new event / duplicate',
      '3 / 1',
      await serialized({ handle: async (_event, work) => work.emit('changed', {}) }),
    ],
    ['the same with a SQL handler', '4 / 1', await serialized()],
    [
      'SQL statements added, new event / duplicate',
      '≤ 2 / 0',
      `${await added('processed')} / ${await added('duplicate')}`,
    ],
    ['SQL round trips', '≤ 5', `${own?.roundTrips} (hand-written: ${byHand?.roundTrips})`],
    [
      `SQL transaction time ÷ hand-written inbox, with ${DELAY_MS} ms added to each round trip`,
      '≤ 1.1',
      formatRatio(ratios.own),
      'varies',
    ],
    ['including the checks for expired records', '', formatRatio(ratios.withPruning)],
  ];
}

/** Reports each use of the pool's connection during `run`. */
function createObserver(pool: Pool) {
  const uses: { readonly ms: number; readonly roundTrips: number; readonly statements: readonly string[] }[] = [];
  const sent: string[] = [];
  let acquiredAt = 0;
  pool.on('connect', (client: PoolClient) => {
    client.query = new Proxy(client.query, {
      apply(query, self, args) {
        sent.push(args[0]);
        delay();
        return Reflect.apply(query, self, args);
      },
    });
  });
  pool.on('acquire', () => {
    acquiredAt = performance.now();
  });
  pool.on('release', () =>
    uses.push({
      ms: performance.now() - acquiredAt,
      roundTrips: sent.length,
      statements: sent.splice(0).flatMap((text) => text.split('; ')),
    }),
  );
  return async (run: () => Promise<unknown>) => {
    uses.length = 0;
    await run();
    return [...uses];
  };
}

/** Returns a function that applies one event and returns the number of DynamoDB requests. */
async function createOncehookSide(
  pool: Pool,
  options: Partial<EventRule<never>> = {},
): Promise<(eventId: string, expected: string) => Promise<number>> {
  const dynamodb = createMemoryDynamoDB();
  for (const table of tables) await dynamodb.send(new CreateTableCommand(table));
  const telemetry = { warn: console.warn, attemptMeasured: () => {} };
  const apply = createApply(CONFIG, { dynamodb, telemetry, clock: systemClock, chance: systemChance });
  const handle = postgres(() => fromPg(pool)).handler(async (_event, work) => void (await work.tx.query(CREDIT, [1])));
  const context = {
    rule: { handle, ...options },
    olderThanWindow: 'park',
    deadline: undefined,
    message: undefined,
    postponedSince: undefined,
    caller: { kind: 'worker', receives: 1 },
    park: async () => {},
  } as const;
  const { signal } = new AbortController();
  return async (eventId, expected) => {
    const before = dynamodb.calls.length;
    const now = systemClock.now();
    const outcome = await apply(anEvent({ eventId, receivedAt: now }), context, { endsAt: plus(now, 10_000), signal });
    if (outcome.kind !== expected) throw new Error(`expected ${expected}, got ${JSON.stringify(outcome)}`);
    return dynamodb.calls.length - before;
  };
}

async function applyByHand(pool: Pool, key: string): Promise<void> {
  const client = await pool.connect();
  await client.query(
    'begin; set local lock_timeout = 4500; set local statement_timeout = 9000; set local idle_in_transaction_session_timeout = 9000',
  );
  await client.query('insert into inbox (key) values ($1) on conflict do nothing', [key]);
  const { rows } = await client.query('select processed_at from inbox where key = $1 for update', [key]);
  if (rows[0].processed_at === null) {
    await client.query(CREDIT, [1]);
    await client.query('update inbox set processed_at = now() where key = $1', [key]);
  }
  await client.query('commit');
  client.release();
}

if (import.meta.main) for (const row of await measurePostgres(60_000)) printRow(row);
