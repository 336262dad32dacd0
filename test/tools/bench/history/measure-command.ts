/** Measures how a bulk command scales. It runs in a worker thread with its own heap, and the tables stay in the main thread. */
import { on } from 'node:events';
import { setFlagsFromString } from 'node:v8';
import { Worker } from 'node:worker_threads';
import type { createHistoryStore } from '../../../support/history/store.ts';
import { printHeading, printRow } from '../budget.ts';
import { sized } from '../smallest.ts';

type Store = ReturnType<typeof createHistoryStore>;

/** Runs a command, and counts its DynamoDB requests, its queue messages and the lines that it prints. */
export async function measure(line: string, store: Store) {
  setFlagsFromString('--expose-gc');
  const command = new Worker(new URL('./command-thread.ts', import.meta.url), { workerData: line });
  let requests = 0;
  for await (const [{ action, input, sent, printed, heapBytes }] of on(command, 'message')) {
    if (action === undefined) {
      await command.terminate();
      return { requests, sent: Number(sent), printed: Number(printed), heapBytes: Number(heapBytes) };
    }
    requests += 1;
    command.postMessage(store.run(action, input));
  }
  throw new Error(`${line} did not report its result`);
}

async function measureQueuing(line: string, store: Store, size: number) {
  const { requests, sent, heapBytes } = await measure(`${line} --yes`, store);
  if (sent !== size) throw new Error(`${line} did not queue ${size} events`);
  return { requestsPerEvent: (requests + sent) / size, heapBytes };
}

/** Prints the command's requests and memory. @param withEvents Creates tables in which it selects `size` events. */
export async function reportCommand(line: string, withEvents: (size: number) => Store): Promise<void> {
  const measureAt = (size: number) => measureQueuing(line, withEvents(size), size);
  const [small, large] = [await measureAt(sized(1000)), await measureAt(sized(10_000))];
  printHeading(`\`${line}\``);
  printRow([
    'requests per event, 10,000 ÷ 1,000',
    '≤ 1',
    `${(large.requestsPerEvent / small.requestsPerEvent).toFixed(2)} (${large.requestsPerEvent.toFixed(2)} requests)`,
  ]);
  printRow([
    'peak live heap, 10,000 ÷ 1,000',
    '≤ 1.5',
    `${(large.heapBytes / small.heapBytes).toFixed(2)} (${(large.heapBytes / 2 ** 20).toFixed(1)} MB)`,
    'varies',
  ]);
}
