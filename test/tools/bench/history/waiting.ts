/**
 * Measures the requests needed to count waiting events at two backlog sizes. To run only this benchmark, use
 * `node test/tools/bench/history/waiting.ts`.
 */
import type { Deployment } from '../../../../cli/aws/deployment.ts';
import { createOperatorHistory } from '../../../../cli/aws/operator-history.ts';
import { createOperatorInbox } from '../../../../cli/aws/operator-inbox.ts';
import { describeWait, readBacklog } from '../../../../cli/records/waiting.ts';
import { attentionOf } from '../../../../lambda/adapters/dynamodb/inbox-item.ts';
import { systemClock } from '../../../../lambda/adapters/system.ts';
import { encodeItem } from '../../../../lambda/core/encoding/attribute-value.ts';
import { epochMs, toIso } from '../../../../lambda/core/time.ts';
import { buildSave } from '../../../../lambda/extensions/history/adapters/history-item.ts';
import { newRecord } from '../../../../lambda/extensions/history/records/history-record.ts';
import { TABLES } from '../../../support/config.ts';
import { clientOf, createHistoryStore } from '../../../support/history/store.ts';
import { HISTORY_CONFIG } from '../../../support/history-table.ts';
import { createMemoryBodies } from '../../../support/memory-bodies.ts';
import { printRow, type Row } from '../budget.ts';
import { sized } from '../smallest.ts';

/** Counts a backlog of `size` failed events, one received each second. */
async function measureWaitingCount(size: number): Promise<{ readonly requests: number; readonly text: string }> {
  const store = createHistoryStore();
  const now = systemClock.now();
  for (let n = 0; n < size; n += 1) {
    const [eventId, receivedAt] = [`evt_${n}`, epochMs(now - (size - n) * 1000)];
    const id = `stripe#${eventId}`;
    const record = { ...newRecord(id, { types: ['invoice.paid'], receivedAt }, 30), state: 'queued' } as const;
    const { TableName, Key, ExpressionAttributeValues = {} } = buildSave(HISTORY_CONFIG.table, record, undefined);
    const attributes = Object.entries(ExpressionAttributeValues).map(([name, value]) => [name.slice(1), value]);
    store.run('PutItem', { TableName, Item: { ...Key, ...Object.fromEntries(attributes) } });
    const row = {
      ...{ v: 1, id, source: 'stripe', eventId, type: 'invoice.paid', receivedAt: toIso(receivedAt), bodyHash: '0' },
      ...{ status: 'failed', claimToken: 'token', attempts: 1, failures: 1, attention: attentionOf('failed', id) },
      lastError: { name: 'ForwardFailed', message: 'app.example.com responded with 500.', at: toIso(receivedAt) },
    };
    store.run('PutItem', { TableName: TABLES.inbox, Item: encodeItem(row) });
  }

  let requests = 0;
  const client = clientOf((action, input) => {
    requests += 1;
    return store.run(action, input);
  });
  // No queue is needed, because `readBacklog` reads it only for a schedule or a source without history.
  const deployment: Pick<Deployment, 'sources'> = { sources: async () => new Map() };
  const { backlog } = await readBacklog({
    deployment: deployment as Deployment,
    inbox: createOperatorInbox({ client, table: TABLES.inbox, isLocal: true }),
    history: createOperatorHistory(
      { client, table: HISTORY_CONFIG.table, isLocal: true },
      createMemoryBodies().objects,
    ),
    clock: systemClock,
  });
  const [source] = backlog.sources;
  if (source?.latestError?.name !== 'ForwardFailed') throw new Error('the count did not read the failed events');
  return { requests, text: describeWait(source, now) };
}

/** The benchmark's row: measure, budget and result. */
export async function waitingCountRow(): Promise<Row> {
  const [small, large] = [await measureWaitingCount(sized(10_000)), await measureWaitingCount(sized(100_000))];
  return [
    'the waiting count: read requests at 100,000 and 10,000 waiting',
    'equal',
    `${large.requests} and ${small.requests} ("${large.text}")`,
  ];
}

if (import.meta.main) printRow(await waitingCountRow());
