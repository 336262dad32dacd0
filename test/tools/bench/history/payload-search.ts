/**
 * Measures `--payload-value` among 2,000 and 20,000 events.
 * Run it with `node test/tools/bench/history/payload-search.ts`.
 */
import { gzipSync } from 'node:zlib';
import type { Envelope } from '../../../../lambda/core/queue/envelope.ts';
import { epochMs } from '../../../../lambda/core/time.ts';
import { buildSave } from '../../../../lambda/extensions/history/adapters/history-item.ts';
import { newRecord } from '../../../../lambda/extensions/history/records/history-record.ts';
import { createHistoryStore } from '../../../support/history/store.ts';
import { HISTORY_CONFIG } from '../../../support/history-table.ts';
import { printHeading, printRow } from '../budget.ts';
import { sized } from '../smallest.ts';
import { measure } from './measure-command.ts';

/** Every payload has 3 KB. Each second one is stored apart from its record, so that a page needs two bulk reads. */
function withBuyers(size: number): ReturnType<typeof createHistoryStore> {
  const store = createHistoryStore();
  for (let n = 0; n < size; n += 1) {
    const bytes = Buffer.from(JSON.stringify({ email: `buyer${n}@example.com`, text: 'x'.repeat(3000) }));
    const envelope: Envelope = {
      source: 'stripe',
      eventId: `evt_${n}`,
      types: ['invoice.paid'],
      receivedAt: epochMs(Date.now() - (size - n) * 1000),
      headers: {},
      body: { kind: 'inline', bytes },
    };
    const gzipped = gzipSync(bytes);
    const bodyId = n % 2 === 0 ? undefined : `stripe/${n}`;
    const record = { ...newRecord(`stripe#evt_${n}`, envelope, 30), bodyHash: 'stored', bodyId };
    const payload = { envelope, gzipped: bodyId === undefined ? gzipped : undefined };
    store.run('UpdateItem', buildSave(HISTORY_CONFIG.table, record, payload));
    const Item = { id: { S: bodyId }, payload: { B: gzipped } };
    if (bodyId !== undefined) store.run('PutItem', { TableName: HISTORY_CONFIG.table, Item });
  }
  return store;
}

const LINE = 'events list --payload-value buyer1@example.com --json';
const [small, large] = [await measure(LINE, withBuyers(sized(2000))), await measure(LINE, withBuyers(sized(20_000)))];
if (small.printed !== 1 || large.printed !== 1) throw new Error(`${LINE} did not list one event`);
printHeading('`events list --payload-value`');
printRow(['DynamoDB requests among 20,000 events', '≤ 1,000', `${large.requests}`]);
const ratio = (large.heapBytes / small.heapBytes).toFixed(2);
printRow([
  'peak live heap, 20,000 ÷ 2,000',
  '≤ 1.5',
  `${ratio} (${(large.heapBytes / 2 ** 20).toFixed(1)} MB)`,
  'varies',
]);
