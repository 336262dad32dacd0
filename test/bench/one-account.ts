import { setImmediate } from 'node:timers/promises';
import { CreateTableCommand } from '@aws-sdk/client-dynamodb';
import { systemChance } from '../../lambda/adapters/system.ts';
import type { Clock, Invocation } from '../../lambda/core/ports.ts';
import { epochMs, milliseconds, plus } from '../../lambda/core/time.ts';
import { createReceiveFunction } from '../../lambda/entry/receive-function.ts';
import { CONFIG } from '../support/config.ts';
import { createMemoryBodies } from '../support/memory-bodies.ts';
import { createMemoryDynamoDB } from '../support/memory-dynamodb/memory-dynamodb.ts';
import { createMemoryQueues } from '../support/memory-queues.ts';
import { sources } from '../support/slips-and-lists.ts';
import { SECRET, slip } from './events.ts';
import { tables } from './tables.ts';

/** As long as DynamoDB takes for a transaction, and holds its items. */
const TRANSACTION_MS = milliseconds(10);

/** What became of events that wanted one account at once. */
export interface OneAccount {
  readonly applied: number;
  readonly commits: number;
  /** Until the last answer. */
  readonly seconds: number;
}

/**
 * So many events for one account at once, each in an instance of its own. DynamoDB refuses a transaction while another has an item of
 * it. Time passes only while everybody waits: what comes out says nothing about this machine.
 */
export async function measureOneAccount(count: number): Promise<OneAccount> {
  const time = createTime();
  const dynamodb = createMemoryDynamoDB();
  for (const table of tables) await dynamodb.send(new CreateTableCommand(table));
  let heldUntil = time.now();
  dynamodb.intercept(({ name }) => {
    if (name !== 'TransactWriteItemsCommand') return undefined;
    const isHeld = time.now() < heldUntil;
    if (!isHeld) heldUntil = plus(time.now(), TRANSACTION_MS);
    return { wait: time.sleep(TRANSACTION_MS), ...(isHeld ? { before: conflict() } : {}) };
  });
  const receive = createReceiveFunction(CONFIG, {
    sources,
    clock: time,
    chance: systemChance,
    telemetry: { eventEnded: () => {}, deliveryRejected: () => {}, attemptMeasured: () => {}, warn: () => {} },
    dynamodb,
    sqs: createMemoryQueues(time).client,
    secretsManager: { send: async () => ({ SecretString: JSON.stringify({ bazaar: [SECRET] }) }) } as never,
    bodies: createMemoryBodies().bodies,
    exchange: async () => ({ kind: 'unavailable', reason: 'nothing is fetched here' }),
  });

  const begun = time.now();
  const invocation: Invocation = { endsAt: plus(begun, milliseconds(10_000)), signal: new AbortController().signal };
  const events = Array.from({ length: count }, () => slip(undefined, 'shared'));
  const answers = await time.passUntil(Promise.all(events.map((event) => receive(event, invocation))));
  return {
    applied: answers.filter(({ body }) => body.includes('"processed"')).length,
    commits: dynamodb.calls.filter(({ name }) => name === 'TransactWriteItemsCommand').length,
    seconds: (time.now() - begun) / 1000,
  };
}

/** A time that goes on to the next waiting one whenever nothing else is left to do. */
function createTime(): Clock & { passUntil<Value>(done: Promise<Value>): Promise<Value> } {
  let now = epochMs(Date.now());
  let waiting: { readonly until: number; readonly wake: () => void }[] = [];
  return {
    now: () => now,
    sleep: (duration) => new Promise((wake) => void waiting.push({ until: now + duration, wake })),
    async passUntil(done) {
      let isDone = false;
      const noted = done.finally(() => {
        isDone = true;
      });
      for (await setImmediate(); !isDone; await setImmediate()) {
        now = epochMs(Math.max(now, Math.min(...waiting.map(({ until }) => until))));
        const { due = [], later = [] } = Object.groupBy(waiting, ({ until }) => (until <= now ? 'due' : 'later'));
        waiting = later;
        for (const { wake } of due) wake();
      }
      return noted;
    },
  };
}

const conflict = (): Error =>
  Object.assign(new Error('Transaction cancelled'), {
    name: 'TransactionCanceledException',
    CancellationReasons: [{ Code: 'None' }, { Code: 'TransactionConflict' }, { Code: 'None' }],
  });
