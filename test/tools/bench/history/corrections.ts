/**
 * Measures `events repair` and `events replay` with 1,000 and 10,000 events.
 * Run it with `node test/tools/bench/history/corrections.ts`.
 */
import { gzipSync } from 'node:zlib';
import { encodeItem } from '../../../../lambda/core/encoding/attribute-value.ts';
import type { Envelope } from '../../../../lambda/core/queue/envelope.ts';
import { epochMs, toIso } from '../../../../lambda/core/time.ts';
import { buildSave } from '../../../../lambda/extensions/history/adapters/history-item.ts';
import { newRecord } from '../../../../lambda/extensions/history/records/history-record.ts';
import { TABLES } from '../../../support/config.ts';
import { createHistoryStore } from '../../../support/history/store.ts';
import { HISTORY_CONFIG } from '../../../support/history-table.ts';
import { reportCommand } from './measure-command.ts';

/** A payload of 3 KB. */
const bytes = Buffer.from(JSON.stringify({ type: 'invoice.paid', text: 'x'.repeat(3000) }));
const gzipped = gzipSync(bytes);

function withBadRelease(size: number): ReturnType<typeof createHistoryStore> {
  const store = createHistoryStore();
  for (let n = 0; n < size; n += 1) {
    const [source, eventId, receivedAt] = ['stripe', `evt_${n}`, epochMs(Date.now() - (size - n) * 1000)];
    const id = `${source}#${eventId}`;
    const envelope: Envelope = {
      source,
      eventId,
      types: ['invoice.paid'],
      receivedAt,
      headers: {},
      body: { kind: 'inline', bytes },
    };
    const record = { ...newRecord(id, envelope, 30), bodyHash: 'stored' };
    store.run('UpdateItem', buildSave(HISTORY_CONFIG.table, record, { envelope, gzipped }));
    const at = toIso(receivedAt);
    const event = { id, v: 1, source, eventId, type: 'invoice.paid', receivedAt: at, bodyHash: 'stored' };
    const commit = { status: 'processed', claimToken: 'token', attempts: 1, failures: 0, processedAt: at };
    const applied = { by: 'token', release: 'bad' };
    store.run('PutItem', { TableName: TABLES.inbox, Item: encodeItem({ ...event, ...commit, applied }) });
  }
  return store;
}

await reportCommand('events repair tenfold --source stripe --release bad', withBadRelease);
await reportCommand('events replay --source stripe --release bad --reason bench', withBadRelease);
