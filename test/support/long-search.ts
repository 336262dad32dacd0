/** Thousands of stored events, and a CLI that searches them in simulated time. */
import { gzipSync } from 'node:zlib';
import { createOperatorHistory } from '../../cli/aws/operator-history.ts';
import { createOperatorInbox } from '../../cli/aws/operator-inbox.ts';
import { createOperatorSequences } from '../../cli/aws/operator-sequences.ts';
import { run } from '../../cli/run.ts';
import type { Context } from '../../cli/toolkit/context.ts';
import { encodeItem } from '../../lambda/core/encoding/attribute-value.ts';
import type { Envelope } from '../../lambda/core/queue/envelope.ts';
import { type EpochMs, milliseconds, plus, toIso } from '../../lambda/core/time.ts';
import { buildSave } from '../../lambda/extensions/history/adapters/history-item.ts';
import { newRecord } from '../../lambda/extensions/history/records/history-record.ts';
import { defineSources, stripe } from '../../lambda/oncehook.ts';
import { TABLES } from './config.ts';
import { clientOf, createHistoryStore } from './history/store.ts';
import { HISTORY_CONFIG } from './history-table.ts';
import { T0 } from './manual-clock.ts';
import { createMemoryBodies } from './memory-bodies.ts';
import { createSimulatedTime } from './simulated-time.ts';

const CURRENT = { run, createOperatorHistory, createOperatorInbox, createOperatorSequences };

const on = { 'invoice.paid': async () => {} };
const definition = { provider: stripe(), on, repairs: { tenfold: on } };
const sources = defineSources({ stripe: definition, shop: definition });

export interface StoredAs {
  /** The release that applied the event. Without one, the event has no inbox row. */
  readonly release?: string;
  readonly isIgnored?: boolean;
  readonly source?: string;
  readonly customer?: string;
}

/** Events arrive a second apart, from 2026-11-27T00:00:00Z. */
export const receiptOf = (n: number): EpochMs => plus(T0, (n - 4 * 86_400) * 1000);

/** The embedded DynamoDB with the events `evt_0`, `evt_1` and so on. */
export function storeEvents(size: number, describe: (n: number) => StoredAs): ReturnType<typeof createHistoryStore> {
  const store = createHistoryStore();
  for (let n = 0; n < size; n += 1) {
    const { release, isIgnored = false, source = 'stripe', customer = 'cus_1' } = describe(n);
    const [eventId, type, receivedAt] = [`evt_${n}`, 'invoice.paid', receiptOf(n)];
    const id = `${source}#${eventId}`;
    const bytes = Buffer.from(JSON.stringify({ id: eventId, type, customer }));
    const envelope: Envelope = {
      source,
      eventId,
      types: [type],
      receivedAt,
      headers: {},
      body: { kind: 'inline', bytes },
    };
    const state = isIgnored ? ({ state: 'ignored' } as const) : {};
    const record = { ...newRecord(id, envelope, 30), ...state, bodyHash: 'stored', tags: [customer] };
    store.run('UpdateItem', buildSave(HISTORY_CONFIG.table, record, { envelope, gzipped: gzipSync(bytes) }));
    if (release === undefined) continue;
    const at = toIso(receivedAt);
    const event = { id, v: 1, source, eventId, type, receivedAt: at, bodyHash: 'stored' };
    const commit = { status: 'processed', claimToken: 'token', attempts: 1, failures: 0, processedAt: at };
    const Item = encodeItem({ ...event, ...commit, applied: { by: 'token', release } });
    store.run('PutItem', { TableName: TABLES.inbox, Item });
  }
  return store;
}

export interface SearchOptions {
  /** Responds to a DynamoDB request, which arrives `ms` after the command started. */
  readonly respond: (action: string, input: object, ms: number) => unknown;
  /** @default the current code */
  readonly cli?: typeof CURRENT;
  /** The milliseconds that a request takes. @default 40 */
  readonly latency?: () => number;
}

/** Runs a command. Without `--yes`, it ends at its confirmation. The notes omit the progress of a search. */
export async function runSearch(line: string, { respond, cli = CURRENT, latency = () => 40 }: SearchOptions) {
  const clock = createSimulatedTime();
  const client = clientOf(async (action, input) => {
    await clock.sleep(milliseconds(latency()));
    return respond(action, input, clock.now() - T0);
  });
  const at = (table: string) => ({ client, table, isLocal: false });
  const deployment = {
    sourceNames: [...sources.keys()],
    sourcesWithTenants: [],
    sources: async () => sources,
    release: async () => 'fixed',
    hasConsumer: async () => true,
    topics: async () => undefined,
    metrics: async () => ({ read: async () => [] }),
    inspection: async () => ({
      historySpan: async () => ({ createdAt: 0, inboxCreatedAt: 0, days: 'forever' }),
      workEnvironment: async () => ({ ONCEHOOK_DEDUP_WINDOW_DAYS: '14' }),
    }),
    sequences: async () => cli.createOperatorSequences(at(TABLES.sequences)),
    inbox: async () => cli.createOperatorInbox(at(TABLES.inbox)),
    history: async () => cli.createOperatorHistory(at(HISTORY_CONFIG.table), createMemoryBodies().objects),
    historyQueue: async () => ({ depth: async () => 0 }),
    worker: async () => ({ state: async () => 'Enabled' }),
    queue: async () => ({ send: async () => {}, depth: async () => 0 }),
  };
  const printed: string[] = [];
  const notes: string[] = [];
  const context = {
    version: '',
    terminal: {
      print: (text: string) => printed.push(text),
      note: (text: string) => text.startsWith('Still searching') || notes.push(text),
    },
    clock,
    operatorName: () => 'test',
    openDeployment: async () => deployment,
    untilInterrupted: (work: (signal: AbortSignal) => unknown) => work(new AbortController().signal),
  };
  const code = await clock.run(cli.run([...line.split(' '), '--stack', 'Test'], context as unknown as Context));
  return { code, printed, notes: notes.join('\n'), ms: clock.now() - T0 };
}
