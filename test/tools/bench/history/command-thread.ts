/** Runs the command in `workerData` in a thread with its own heap. The tables are in the parent thread. */

import { parentPort, workerData } from 'node:worker_threads';
import { createOperatorHistory } from '../../../../cli/aws/operator-history.ts';
import { createOperatorInbox } from '../../../../cli/aws/operator-inbox.ts';
import { createOperatorSequences } from '../../../../cli/aws/operator-sequences.ts';
import { run } from '../../../../cli/run.ts';
import type { Context } from '../../../../cli/toolkit/context.ts';
import { defineSources, stripe } from '../../../../lambda/oncehook.ts';
import { TABLES } from '../../../support/config.ts';
import { clientOf } from '../../../support/history/store.ts';
import { HISTORY_CONFIG } from '../../../support/history-table.ts';
import { createMemoryBodies } from '../../../support/memory-bodies.ts';

/** Samples the heap often enough to catch the pages held in memory, and less often in a long run. */
const isSampled = (request: number): boolean => request % (request < 2000 ? 25 : 200) === 0;

let requests = 0;
let heapBytes = 0;
let sent = 0;
let printed = 0;
const waiting: ((output: unknown) => void)[] = [];
parentPort?.on('message', (output) => waiting.shift()?.(output));
const client = clientOf((action, input) => {
  if (isSampled(++requests)) {
    globalThis.gc?.();
    heapBytes = Math.max(heapBytes, process.memoryUsage().heapUsed);
  }
  parentPort?.postMessage({ action, input });
  return new Promise((resolve) => waiting.push(resolve));
});

const on = { 'invoice.paid': async () => {} };
const deployment = {
  sourceNames: ['stripe'],
  sourcesWithTenants: [],
  sources: async () => defineSources({ stripe: { provider: stripe(), on, repairs: { tenfold: on } } }),
  release: async () => 'fixed',
  inspection: async () => ({
    historySpan: async () => ({ createdAt: 0, inboxCreatedAt: 0, days: 'forever' }),
    workEnvironment: async () => ({}),
  }),
  metrics: async () => ({ read: async () => [] }),
  sequences: async () => createOperatorSequences({ client, table: TABLES.sequences, isLocal: false }),
  inbox: async () => createOperatorInbox({ client, table: TABLES.inbox, isLocal: false }),
  history: async () =>
    createOperatorHistory({ client, table: HISTORY_CONFIG.table, isLocal: false }, createMemoryBodies().objects),
  historyQueue: async () => ({ depth: async () => 0 }),
  worker: async () => ({ state: async () => 'Enabled' }),
  queue: async () => ({ send: async () => void ++sent }),
};
// Time stands still, because a search reads a page again if it has waited, as it can on a busy machine.
const now = Date.now();
const context = {
  version: '',
  terminal: { print: () => void ++printed, note: () => {} },
  clock: { now: () => now, sleep: async () => {} },
  operatorName: () => 'bench',
  openDeployment: async () => deployment,
  untilInterrupted: (work: (signal: AbortSignal) => unknown) => work(new AbortController().signal),
};
await run([...String(workerData).split(' '), '--stack', 'Bench'], context as unknown as Context);
parentPort?.postMessage({ sent, printed, heapBytes });
