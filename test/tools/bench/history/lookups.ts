import { on } from 'node:events';
import { setFlagsFromString } from 'node:v8';
import { Worker } from 'node:worker_threads';
import type { EventQuery } from '../../../../cli/records/list-events.ts';
import { epochMs } from '../../../../lambda/core/time.ts';
import { buildSave } from '../../../../lambda/extensions/history/adapters/history-item.ts';
import { newRecord } from '../../../../lambda/extensions/history/records/history-record.ts';
import { createHistoryStore } from '../../../support/history/store.ts';
import { HISTORY_CONFIG } from '../../../support/history-table.ts';

interface Lookup {
  readonly requests: number;
  readonly heapBytes: number;
}

const RUNS = 9;
const EVENTS_PER_CUSTOMER = 20;

/** Measures the first page and a tag lookup in a history of `size` events. */
export async function measureLookups(size: number): Promise<Readonly<Record<'page' | 'tag lookup', Lookup>>> {
  const store = createHistoryStore();
  const start = Date.now() - size * 1000;
  for (let n = 0; n < size; n += 1) {
    const record = newRecord(`stripe#evt_${n}`, { types: ['invoice.paid'], receivedAt: epochMs(start + n * 1000) }, 30);
    const tags = [`cus_${n % (size / EVENTS_PER_CUSTOMER)}`, `in_${n}`];
    const state = n % 5 === 0 ? 'ignored' : 'accepted';
    const {
      TableName,
      Key,
      ExpressionAttributeValues = {},
    } = buildSave(HISTORY_CONFIG.table, { ...record, tags, state }, undefined);
    // Put the same attributes directly, which is faster than parsing the update expression for each record.
    const attributes = Object.entries(ExpressionAttributeValues).map(([name, value]) => [name.slice(1), value]);
    store.run('PutItem', { TableName, Item: { ...Key, ...Object.fromEntries(attributes) } });
  }

  async function measure(query: EventQuery, expected: number): Promise<Lookup> {
    setFlagsFromString('--expose-gc');
    const reader = new Worker(new URL('./reader.ts', import.meta.url), { workerData: { query, runs: RUNS } });
    let requests = 0;
    for await (const [{ action, input, found, heapBytes }] of on(reader, 'message')) {
      if (action === undefined) {
        await reader.terminate();
        if (found === expected) return { requests: requests / RUNS, heapBytes };
        break;
      }
      requests += 1;
      reader.postMessage(store.run(action, input));
    }
    throw new Error(`the lookup did not find ${expected} events`);
  }

  return { page: await measure({ limit: 50 }, 50), 'tag lookup': await measure({ tag: 'cus_7' }, EVENTS_PER_CUSTOMER) };
}
