/**
 * Counts the requests of an erasure among 2,000 and 20,000 events, and times it on the embedded DynamoDB.
 * Run it with `npx node test/tools/bench/erasure.ts`.
 */
import { gzipSync } from 'node:zlib';
import { createOperatorHistory } from '../../../cli/aws/operator-history.ts';
import { createOperatorInbox } from '../../../cli/aws/operator-inbox.ts';
import { createOperatorSequences } from '../../../cli/aws/operator-sequences.ts';
import { run } from '../../../cli/run.ts';
import type { Context } from '../../../cli/toolkit/context.ts';
import { systemClock } from '../../../lambda/adapters/system.ts';
import { sha256Hex } from '../../../lambda/core/inbox/inbox-key.ts';
import { epochMs } from '../../../lambda/core/time.ts';
import { createHistoryBodies } from '../../../lambda/extensions/history/adapters/history-bodies.ts';
import { buildSave } from '../../../lambda/extensions/history/adapters/history-item.ts';
import { newRecord } from '../../../lambda/extensions/history/records/history-record.ts';
import { referenceTo } from '../../../lambda/extensions/history/store-body.ts';
import { createParkedStore } from '../../../lambda/keep/parked-store.ts';
import { defineSources, hmac } from '../../../lambda/oncehook.ts';
import { CONFIG, TABLES } from '../../support/config.ts';
import { clientOf, createHistoryStore } from '../../support/history/store.ts';
import { HISTORY_CONFIG } from '../../support/history-table.ts';
import { createMemoryBodies } from '../../support/memory-bodies.ts';
import { sized } from './smallest.ts';

/** Each customer has one event of 1 KB. Every batch was queued, and so also has a body in the bucket. */
async function withEvents(size: number, perBody: number) {
  const [store, { objects }] = [createHistoryStore(), createMemoryBodies()];
  const requests = { dynamodb: 0, s3: 0 };
  const client = clientOf((action, input) => {
    requests.dynamodb += 1;
    return store.run(action, input);
  });
  const isBatch = perBody > 1;
  for (let first = 0; first < size; first += perBody) {
    const entries = Array.from({ length: perBody }, (_, n) => ({
      id: `e${first + n}`,
      type: 'paid',
      customer: `customer_${first + n}`,
      text: 'x'.repeat(1024),
    }));
    const bytes = Buffer.from(JSON.stringify(isBatch ? entries : entries[0]));
    const [hash, gzipped, receivedAt] = [sha256Hex(bytes), gzipSync(bytes), epochMs(Date.now() - 86_400_000 + first)];
    for (const [n, { id, customer }] of entries.entries()) {
      const body = { kind: 'inline', bytes } as const;
      const envelope = {
        source: 'shop',
        eventId: id,
        types: ['paid'],
        receivedAt,
        headers: {},
        body,
        itemIndex: isBatch ? n : undefined,
      } as const;
      const { bodyHash, bodyId } = referenceTo(envelope, hash);
      const record = {
        ...newRecord(`shop#${id}`, envelope, 30),
        bodyHash,
        tags: [customer],
        ...(isBatch && { bodyId }),
      };
      store.run(
        'UpdateItem',
        buildSave(HISTORY_CONFIG.table, record, { envelope, gzipped: isBatch ? undefined : gzipped }),
      );
      if (!isBatch || n > 0) continue;
      await createHistoryBodies(client, HISTORY_CONFIG.table, objects).put(bodyId, gzipped, undefined, receivedAt);
      await objects.put(`shop/${hash}`, bytes);
    }
  }
  const counted =
    <Input extends unknown[], Output>(call: (...input: Input) => Output) =>
    (...input: Input): Output => {
      requests.s3 += 1;
      return call(...input);
    };
  Object.assign(objects, { get: counted(objects.get), list: counted(objects.list), delete: counted(objects.delete) });
  const at = (table: string) => ({ client, table, isLocal: false });
  const provider = hmac({
    header: 'x-signature',
    id: '$.id',
    type: '$.type',
    redelivers: true,
    ...(isBatch && { batch: '$' }),
  });
  const deployment = {
    sourceNames: ['shop'],
    sourcesWithTenants: [],
    sources: async () => defineSources({ shop: { provider, on: { paid: async () => {} } } }),
    hasConsumer: async () => true,
    topics: async () => undefined,
    targets: async () => undefined,
    inspection: async () => ({ workEnvironment: async () => ({ ONCEHOOK_DEDUP_WINDOW_DAYS: '14' }) }),
    sequences: async () => createOperatorSequences(at(TABLES.sequences)),
    inbox: async () => createOperatorInbox(at(TABLES.inbox)),
    history: async () => createOperatorHistory(at(HISTORY_CONFIG.table), objects),
    historyQueue: async () => ({ depth: async () => 0 }),
    outbox: async () => ({ scan: () => [] }),
    parked: async () => ({ ...createParkedStore(objects, CONFIG.parkedBucket), countUnkept: async () => 0 }),
    worker: async () => ({ state: async () => 'Enabled' }),
    queue: async () => ({ depth: async () => 0 }),
  };
  return { deployment, requests };
}

console.log('\n| Events per delivery | Selection | Events | DynamoDB requests | S3 requests | Time |');
console.log('| --- | --- | --- | --- | --- | --- |');
for (const perBody of [1, 10]) {
  for (const flag of ['--tag', '--payload-value']) {
    for (const size of [2000, 20_000].map(sized)) {
      const { deployment, requests } = await withEvents(size, perBody);
      const notes: string[] = [];
      const context = {
        version: '',
        terminal: { print() {}, note: (text: string) => notes.push(text) },
        clock: systemClock,
        operatorName: () => 'bench',
        openDeployment: async () => deployment,
        untilInterrupted: (work: (signal: AbortSignal) => unknown) => work(new AbortController().signal),
      };
      requests.dynamodb = 0;
      const line = `events erase ${flag} customer_10 --complete --whole-batch --reason x --yes --stack Test`;
      const start = performance.now();
      // The context has only what this command uses.
      const code = await run(line.split(' '), context as unknown as Context);
      const time = ((performance.now() - start) / 1000).toFixed(1);
      if (code !== 0 || !notes.some((note) => note.startsWith(`${perBody} event`))) throw new Error(notes.join('\n'));
      console.log(`| ${perBody} | \`${flag}\` | ${size} | ${requests.dynamodb} | ${requests.s3} | ${time} s |`);
    }
  }
}
