/** Prices the requests and the item that history adds for one event, which runs through the real receiver and worker. */
import { createHash, createHmac } from 'node:crypto';
import { gzipSync } from 'node:zlib';
import { startInvocation, systemChance, systemClock } from '../../../lambda/adapters/system.ts';
import { HISTORY } from '../../../lambda/contract.ts';
import { createReceiveFunction } from '../../../lambda/entry/receive-function.ts';
import { createWorkFunction } from '../../../lambda/entry/work-function.ts';
import { defineSources, stripe } from '../../../lambda/oncehook.ts';
import type { Item } from '../../../packages/local/dynamodb/embedded/attribute-value.ts';
import { itemSize } from '../../../packages/local/dynamodb/embedded/item-size.ts';
import { toApiEvent } from '../../support/api-event.ts';
import { CONFIG } from '../../support/config.ts';
import { HISTORY_CONFIG, INDEXES } from '../../support/history-table.ts';
import { createMemoryBodies } from '../../support/memory-bodies.ts';
import { createMemoryQueues } from '../../support/memory-queues.ts';
import { clientOf, createHistoryStore } from './store.ts';

/** On-demand prices in us-east-1, in dollars. @see https://aws.amazon.com/dynamodb/pricing/on-demand/ */
const PRICE = { millionWrites: 0.625, millionReads: 0.125, gibMonth: 0.25 };

/** Billed for storing each item and each index entry, in addition to its size. */
const OVERHEAD_BYTES = 100;

const SECRET = 'whsec_benchmark-secret';
const random = (seed: string, length: number): string =>
  createHash('sha512').update(seed).digest('base64url').slice(0, length);

/** Builds a 3 KB event that gzips to about a third of its size, as Stripe's events do. */
function anInvoice(type: string): string {
  const lines = Array.from({ length: 32 }, (_, n) => ({
    id: `il_${random(`${n}`, 28)}`,
    object: 'line_item',
    amount: n * 137,
    paid: true,
  }));
  const object = { id: `in_${random('in', 24)}`, customer: `cus_${random('cus', 14)}`, lines };
  return JSON.stringify({
    id: `evt_${random('evt', 24)}`,
    type,
    created: Math.floor(Date.now() / 1000),
    data: { object },
  }).padEnd(3072);
}

export interface HistoryCost {
  readonly gzippedBytes: number;
  readonly writeUnits: number;
  /** The cost of a million events that are kept for 30 days. */
  readonly dollars: number;
}

/** @param path `duplicate` is a second delivery of a queued event, which stores nothing more. */
export async function measureCost(path: 'inline' | 'ignored' | 'queued' | 'duplicate'): Promise<HistoryCost> {
  const store = createHistoryStore();
  const stored = (): Item => structuredClone([...store.table(HISTORY_CONFIG.table).rows.values()][0] ?? {});
  let writeUnits = 0;
  let readUnits = 0;
  const dynamodb = clientOf((action, input) => {
    const before = stored();
    try {
      return store.run(action, input);
    } finally {
      // Count every read as a cost of history, because these code paths read no items when history is off.
      if (action === 'GetItem') readUnits += 'ConsistentRead' in input ? 1 : 0.5;
      // A write whose condition fails is billed too.
      else if ('TableName' in input && input.TableName === HISTORY_CONFIG.table)
        writeUnits += unitsOf(before, stored());
    }
  });

  const body = anInvoice(path === 'ignored' ? 'invoice.sent' : 'invoice.paid');
  await deliver(body, path === 'queued' || path === 'duplicate' ? 'queued' : 'inline', dynamodb);
  if (path === 'duplicate') {
    [writeUnits, readUnits] = [0, 0];
    await deliver(body, 'queued', dynamodb);
  }
  const item = stored();
  if (item[HISTORY.ttlAttribute] === undefined || item['tag1'] === undefined)
    throw new Error('the event was not recorded');

  const entries = INDEXES.map((name) => entryOf(item, name)).filter((entry) => entry !== undefined);
  const added = path === 'duplicate' ? [] : [item, ...entries];
  const bytes = added.reduce((sum, each) => sum + itemSize(each) + OVERHEAD_BYTES, 0);
  const dollars =
    writeUnits * PRICE.millionWrites + readUnits * PRICE.millionReads + ((bytes * 1e6) / 2 ** 30) * PRICE.gibMonth;
  return { gzippedBytes: gzipSync(body).length, writeUnits, dollars };
}

const entryOf = (item: Item, index: string): Item | undefined =>
  index in item
    ? Object.fromEntries(
        Object.entries(item).filter(([name]) => [index, HISTORY.partitionKey, HISTORY.indexSortKey].includes(name)),
      )
    : undefined;

/** Counts write units: one per KB of the item, rounded up, and one for each index entry that is added or removed. */
function unitsOf(before: Item, after: Item): number {
  const changed = INDEXES.flatMap((name) => {
    const entries = [entryOf(before, name), entryOf(after, name)];
    return JSON.stringify(entries[0]) === JSON.stringify(entries[1])
      ? []
      : entries.filter((entry) => entry !== undefined);
  });
  return Math.ceil(Math.max(itemSize(before), itemSize(after)) / 1024) + changed.length;
}

async function deliver(
  body: string,
  process: 'inline' | 'queued',
  dynamodb: ReturnType<typeof clientOf>,
): Promise<void> {
  const queues = createMemoryQueues(systemClock);
  const { objects } = createMemoryBodies();
  const config = { ...CONFIG, maxBodyBytes: body.length };
  const parts = {
    sources: defineSources({ stripe: { provider: stripe(), process, on: { 'invoice.paid': async () => {} } } }),
    telemetry: { eventEnded() {}, deliveryRejected() {}, attemptMeasured() {}, warn: console.error },
    clock: systemClock,
    chance: systemChance,
    dynamodb,
    sqs: queues.client,
    secretsManager: { send: async () => ({ SecretString: JSON.stringify({ stripe: [SECRET] }) }) },
    bodies: objects,
    history: { ...HISTORY_CONFIG, objects },
    exchange: () => Promise.reject(new Error('Stripe needs no provider documents')),
  };
  const t = Math.floor(Date.now() / 1000);
  const headers = {
    'stripe-signature': `t=${t},v1=${createHmac('sha256', SECRET).update(`${t}.${body}`).digest('hex')}`,
  };
  const invocation = startInvocation(60_000);
  await createReceiveFunction(config, parts)(toApiEvent('stripe', { body, headers }), invocation);
  const message = queues.receive(CONFIG.eventsQueueUrl, 60_000);
  if (message !== undefined) await createWorkFunction(config, parts)({ Records: [message] }, invocation);
  invocation.end();
}
