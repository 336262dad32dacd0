/** Runs `events retry --all` in a thread with its own heap. The tables are in the parent thread. */
import { parentPort } from 'node:worker_threads';
import { createOperatorHistory } from '../../../cli/aws/operator-history.ts';
import { createOperatorInbox } from '../../../cli/aws/operator-inbox.ts';
import type { Context } from '../../../cli/context.ts';
import { run } from '../../../cli/run.ts';
import { TABLES } from '../../support/config.ts';
import { HISTORY_CONFIG } from '../../support/history-table.ts';
import { createMemoryBodies } from '../../support/memory-bodies.ts';
import { clientOf } from './store.ts';

/** Samples the heap often enough to catch the pages held in memory during both the preview and the sending. */
const SAMPLE_EVERY = 25;

let requests = 0;
let heapBytes = 0;
let sent = 0;
const waiting: ((output: unknown) => void)[] = [];
parentPort?.on('message', (output) => waiting.shift()?.(output));
const client = clientOf((action, input) => {
  if (++requests % SAMPLE_EVERY === 0) {
    globalThis.gc?.();
    heapBytes = Math.max(heapBytes, process.memoryUsage().heapUsed);
  }
  parentPort?.postMessage({ action, input });
  return new Promise((resolve) => waiting.push(resolve));
});

const deployment = {
  sourceNames: ['stripe'],
  inbox: async () => createOperatorInbox({ client, table: TABLES.inbox, isLocal: false }),
  history: async () =>
    createOperatorHistory({ client, table: HISTORY_CONFIG.table, isLocal: false }, createMemoryBodies().objects),
  worker: async () => ({ describe: async () => ({ hasControl: true }), state: async () => 'Enabled' }),
  queue: async () => ({ send: async () => void ++sent }),
};
const context = {
  version: '',
  terminal: { print: () => {}, note: () => {} },
  clock: { now: Date.now, sleep: async () => {} },
  openDeployment: async () => deployment,
  untilInterrupted: (work: (signal: AbortSignal) => unknown) => work(new AbortController().signal),
};
await run(['events', 'retry', '--all', '--yes', '--stack', 'Bench'], context as unknown as Context);
parentPort?.postMessage({ sent, heapBytes });
