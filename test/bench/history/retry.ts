/**
 * Measures the cost of `events retry --all` with 1,000 and 10,000 waiting events. Run it with
 * `node test/bench/history/retry.ts`. The command runs in a worker thread with its own heap, and the tables stay in the
 * main thread.
 */
import { on } from 'node:events';
import { setFlagsFromString } from 'node:v8';
import { Worker } from 'node:worker_threads';
import { attentionOf } from '../../../lambda/adapters/dynamodb/inbox-item.ts';
import { buildSave } from '../../../lambda/adapters/history/history-item.ts';
import { encodeItem } from '../../../lambda/core/encoding/attribute-value.ts';
import { newRecord, withExpiry } from '../../../lambda/core/history/history-record.ts';
import { epochMs, toIso } from '../../../lambda/core/time.ts';
import { TABLES } from '../../support/config.ts';
import { HISTORY_CONFIG } from '../../support/history-table.ts';
import { createHistoryStore } from './store.ts';

function withBacklog(size: number): ReturnType<typeof createHistoryStore> {
  const store = createHistoryStore();
  for (let n = 0; n < size; n += 1) {
    const [eventId, receivedAt] = [`evt_${n}`, epochMs(Date.now() - (size - n) * 1000)];
    const id = `stripe#${eventId}`;
    const record = {
      ...newRecord(id, { types: ['invoice.paid'], receivedAt }, 30),
      state: 'queued',
      bodyHash: 'stored',
    } as const;
    const {
      TableName,
      Key,
      ExpressionAttributeValues = {},
    } = buildSave(HISTORY_CONFIG.table, withExpiry(record, receivedAt), undefined);
    // Put the same attributes directly, which is faster than parsing the update expression for each record.
    const attributes = Object.entries(ExpressionAttributeValues).map(([name, value]) => [name.slice(1), value]);
    store.run('PutItem', { TableName, Item: { ...Key, ...Object.fromEntries(attributes) } });
    const event = {
      id,
      v: 1,
      source: 'stripe',
      eventId,
      type: 'invoice.paid',
      receivedAt: toIso(receivedAt),
      bodyHash: 'stored',
    };
    const failure = {
      status: 'failed',
      claimToken: 'token',
      attempts: 1,
      failures: 1,
      attention: attentionOf('failed', id),
    };
    store.run('PutItem', { TableName: TABLES.inbox, Item: encodeItem({ ...event, ...failure }) });
  }
  return store;
}

async function measure(size: number): Promise<{ readonly requestsPerEvent: number; readonly heapBytes: number }> {
  const store = withBacklog(size);
  setFlagsFromString('--expose-gc');
  const command = new Worker(new URL('./retry-command.ts', import.meta.url));
  let reads = 0;
  for await (const [{ action, input, sent, heapBytes }] of on(command, 'message')) {
    if (action === undefined) {
      await command.terminate();
      if (sent === size) return { requestsPerEvent: (reads + sent) / size, heapBytes };
      break;
    }
    reads += 1;
    command.postMessage(store.run(action, input));
  }
  throw new Error(`events retry did not queue ${size} events`);
}

const [small, large] = [await measure(1000), await measure(10_000)];
const row = (...cells: readonly string[]): void => console.log(`| ${cells.join(' | ')} |`);
console.log();
row('`events retry --all`', 'Budget', 'Measured');
row('---', '---', '---');
row(
  'requests per event, at 10,000 and 1,000 waiting',
  'equal',
  `${large.requestsPerEvent.toFixed(2)} and ${small.requestsPerEvent.toFixed(2)}`,
);
row(
  'peak live heap, 10,000 ÷ 1,000',
  '≤ 1.5',
  `${(large.heapBytes / small.heapBytes).toFixed(2)} (${(large.heapBytes / 2 ** 20).toFixed(1)} MB)`,
);
