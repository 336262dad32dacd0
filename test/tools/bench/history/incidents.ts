/**
 * Counts the requests of the commands that an incident needs, with 1,000 and 10,000 events in history. Run it with
 * `node test/tools/bench/history/incidents.ts`.
 */
import { gzipSync } from 'node:zlib';
import { createOperatorHistory } from '../../../../cli/aws/operator-history.ts';
import { createOperatorInbox } from '../../../../cli/aws/operator-inbox.ts';
import { createOperatorSequences } from '../../../../cli/aws/operator-sequences.ts';
import { run } from '../../../../cli/run.ts';
import type { Context } from '../../../../cli/toolkit/context.ts';
import { attentionOf } from '../../../../lambda/adapters/dynamodb/inbox-item.ts';
import { encodeItem } from '../../../../lambda/core/encoding/attribute-value.ts';
import type { Envelope } from '../../../../lambda/core/queue/envelope.ts';
import { plus, toIso } from '../../../../lambda/core/time.ts';
import { buildSave } from '../../../../lambda/extensions/history/adapters/history-item.ts';
import { newRecord } from '../../../../lambda/extensions/history/records/history-record.ts';
import { defineSources, stripe } from '../../../../lambda/oncehook.ts';
import type { Item } from '../../../../packages/local/services/dynamodb/embedded/attribute-value.ts';
import { itemSize } from '../../../../packages/local/services/dynamodb/embedded/item-size.ts';
import { TABLES } from '../../../support/config.ts';
import { clientOf, createHistoryStore } from '../../../support/history/store.ts';
import { HISTORY_CONFIG } from '../../../support/history-table.ts';
import { createManualClock, T0 } from '../../../support/manual-clock.ts';
import { createMemoryBodies } from '../../../support/memory-bodies.ts';
import { printHeading, printRow } from '../budget.ts';
import { sized } from '../smallest.ts';

type Store = ReturnType<typeof createHistoryStore>;

const bytes = Buffer.from('{"type":"invoice.paid"}');
const gzipped = gzipSync(bytes);
const on = { 'invoice.paid': async () => {} };
const sources = defineSources({ stripe: { provider: stripe(), on, repairs: { a: on, b: on, c: on, d: on } } });

/** The release `bad` applied the newest 20 events, and the messages of the newest 101 are failing. */
function anIncident(size: number): Store {
  const store = createHistoryStore();
  const put = (item: Parameters<typeof encodeItem>[0]) =>
    store.run('PutItem', { TableName: TABLES.inbox, Item: encodeItem(item) });
  for (let age = size; age > 0; age -= 1) {
    const [source, eventId, receivedAt] = ['stripe', `evt_${age}`, plus(T0, -age * 1000)];
    const id = `${source}#${eventId}`;
    const body = { kind: 'inline', bytes } as const;
    const envelope: Envelope = { source, eventId, types: ['invoice.paid'], receivedAt, headers: {}, body };
    const record = { ...newRecord(id, envelope, 30), bodyHash: 'stored' };
    store.run('UpdateItem', buildSave(HISTORY_CONFIG.table, record, { envelope, gzipped }));
    const at = toIso(receivedAt);
    const claim = { v: 1, type: 'invoice.paid', receivedAt: at, bodyHash: 'stored', claimToken: 'token', attempts: 1 };
    const applied = { by: 'token', release: age <= 20 ? 'bad' : 'good' };
    put({
      ...claim,
      id,
      source,
      eventId,
      status: 'processed',
      failures: 0,
      processedAt: at,
      applied,
      topics: ['receipt'],
    });
    if (age > 101) continue;
    const message = { id: `outbox:#${id}#1`, source: 'outbox:', eventId: `${id}#1` };
    put({ ...claim, ...message, status: 'failed', failures: 1, attention: attentionOf('failed', message.id) });
  }
  return store;
}

/** A consistent read of an item under 4 KB costs one unit, even if it is absent. A query or scan costs half for each 4 KB. */
function readUnitsOf(
  action: string,
  { RequestItems = {} }: { readonly RequestItems?: Record<string, { readonly Keys: readonly unknown[] }> },
  { Items }: { readonly Items?: readonly Item[] },
): number {
  if (Items !== undefined) return Math.ceil(Items.reduce((sum, item) => sum + itemSize(item), 1) / 4096) / 2;
  return action === 'GetItem' ? 1 : Object.values(RequestItems).flatMap(({ Keys }) => Keys).length;
}

/** Runs a command that must print `lines` results. Requests that are in flight together count as one round. */
async function count(store: Store, line: string, lines: number) {
  const counts = { requests: 0, readUnits: 0, rounds: 0 };
  let round: Promise<void> | undefined;
  function request(): Promise<void> {
    counts.requests += 1;
    round ??= new Promise(setImmediate).then(() => {
      counts.rounds += 1;
      round = undefined;
    });
    return round;
  }
  const client = clientOf(async (action, input) => {
    await request();
    const output = store.run(action, input);
    counts.readUnits += readUnitsOf(action, input, Object(output));
    return output;
  });
  const at = (table: string) => ({ client, table, isLocal: false });
  const deployment = {
    sourceNames: ['stripe'],
    sourcesWithTenants: [],
    sources: async () => sources,
    release: async () => 'fixed',
    hasConsumer: async () => true,
    topics: async () => undefined,
    metrics: async () => ({ read: async () => [] }),
    inspection: async () => ({
      historySpan: async () => ({ createdAt: 0, inboxCreatedAt: 0, days: 'forever' }),
      workEnvironment: async () => ({}),
    }),
    sequences: async () => createOperatorSequences(at(TABLES.sequences)),
    inbox: async () => createOperatorInbox(at(TABLES.inbox)),
    history: async () => createOperatorHistory(at(HISTORY_CONFIG.table), createMemoryBodies().objects),
    historyQueue: async () => ({ depth: () => request().then(() => 0) }),
    worker: async () => ({ state: async () => 'Enabled' }),
    queue: async () => ({ send: request }),
  };
  const printed: string[] = [];
  const notes: string[] = [];
  const context = {
    version: '',
    terminal: { print: (text: string) => printed.push(text), note: (text: string) => notes.push(text) },
    clock: createManualClock(),
    openDeployment: async () => deployment,
    untilInterrupted: (work: (signal: AbortSignal) => unknown) => work(new AbortController().signal),
  };
  const code = await run([...line.split(' '), '--json', '--stack', 'Bench'], context as unknown as Context);
  if (code !== 0 || printed.length !== lines)
    throw new Error(`${line} printed ${printed.length} of ${lines} results: ${notes.join('\n')}`);
  return counts;
}

async function measureIncident(size: number) {
  const store = anIncident(size);
  const repair = (name: string, flags: string, lines: number) =>
    count(store, `events repair ${name} --source stripe --rate 10000 --yes ${flags}`, lines);
  const failed = await count(store, 'events list --status failed', 0);
  const messages = await count(store, 'events list --message-status failed --limit 200', 101);
  const first = await repair('a', '--release bad', 20);
  const later = await repair('b', `--release bad --from ${toIso(plus(T0, -20_000))}`, 20);
  const few = await repair('c', '--release good --last 10m --limit 100', 100);
  const many = await repair('d', '--release good --last 10m --limit 500', 500);
  return { failed, messages, first, later, roundsPerRepair: (many.rounds - few.rounds) / 400 };
}

const [small, large] = [await measureIncident(1000), await measureIncident(sized(10_000))];
const shown = (value: number): string => value.toLocaleString('en-US', { maximumFractionDigits: 2 });
const report = (measure: string, budget: string, pick: (counts: typeof small) => number): void =>
  printRow([measure, budget, shown(pick(large))], [shown(pick(small))]);

printHeading('Incident commands', ['10,000 events', '1,000 events']);
report('`events list --status failed` beside 101 failing messages: requests', '≤ 100', (n) => n.failed.requests);
report('`events list --message-status failed`: requests', '≤ 100', (n) => n.messages.requests);
report('repair of the newest 20 events: requests', '', (n) => n.first.requests);
report('the same: read units', '≤ 22,000', (n) => n.first.readUnits);
report('the same with `--from`: read units', '≤ 500', (n) => n.later.readUnits);
report('each further repair at `--rate 10000`: rounds of requests', '≤ 1', (n) => n.roundsPerRepair);
