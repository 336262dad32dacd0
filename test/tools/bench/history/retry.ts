/**
 * Measures `events retry --all` with 1,000 and 10,000 waiting events.
 * Run it with `node test/tools/bench/history/retry.ts`.
 */

import { attentionOf } from '../../../../lambda/adapters/dynamodb/inbox-item.ts';
import { encodeItem } from '../../../../lambda/core/encoding/attribute-value.ts';
import { epochMs, toIso } from '../../../../lambda/core/time.ts';
import { buildSave } from '../../../../lambda/extensions/history/adapters/history-item.ts';
import { newRecord, withExpiry } from '../../../../lambda/extensions/history/records/history-record.ts';
import { TABLES } from '../../../support/config.ts';
import { createHistoryStore } from '../../../support/history/store.ts';
import { HISTORY_CONFIG } from '../../../support/history-table.ts';
import { reportCommand } from './measure-command.ts';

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

await reportCommand('events retry --all', withBacklog);
