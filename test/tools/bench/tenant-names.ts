/**
 * Checks that the receiver's memory does not grow with the number of names that it is asked for:
 * `node --expose-gc test/tools/bench/tenant-names.ts`. Each name gets one request with a wrong signature. The clock
 * stands still, so nothing expires and only the cache's bounds limit the heap.
 */
import { plus } from '../../../lambda/core/time.ts';
import { createReceiveFunction } from '../../../lambda/entry/receive-function.ts';
import { defineSources, type FindTenant, github } from '../../../lambda/oncehook.ts';
import { toApiEvent } from '../../support/api-event.ts';
import { CONFIG } from '../../support/config.ts';
import { createManualClock } from '../../support/manual-clock.ts';
import { printHeading, printRow } from './budget.ts';
import { sized } from './smallest.ts';

const LOOKUPS: Readonly<Record<string, FindTenant>> = {
  'unknown names': () => undefined,
  'distinct tenants': (name) => ({ id: name, secrets: [`the secret of ${name}`] }),
  'spellings of one tenant': () => ({ id: 'acme', secrets: ['the secret of acme'] }),
};

const headers = { 'x-hub-signature-256': `sha256=${'0'.repeat(64)}` };
const unused = new Proxy({}, { get: () => () => Promise.reject(new Error('a rejected request calls no service')) });

function heapBytes(): number {
  if (globalThis.gc === undefined) throw new Error('run this file with --expose-gc');
  globalThis.gc();
  return process.memoryUsage().heapUsed;
}

printHeading('Tenants');
for (const [what, findTenant] of Object.entries(LOOKUPS)) {
  const clock = createManualClock();
  const receive = createReceiveFunction(CONFIG, {
    sources: defineSources({ shop: { provider: github(), findTenant, on: { push: async () => {} } } }),
    clock,
    chance: unused as never,
    telemetry: new Proxy({}, { get: () => () => {} }) as never,
    dynamodb: unused as never,
    sqs: unused as never,
    secretsManager: unused as never,
    bodies: unused as never,
    exchange: () => Promise.reject(new Error('no provider is called')),
  });
  const invocation = { endsAt: plus(clock.now(), 10_000), signal: new AbortController().signal };
  let names = 0;
  const heapAfter = async (count: number): Promise<number> => {
    for (; names < count; names += 1) {
      const request = toApiEvent(`shop/${String(names).padStart(100, 'n')}`, { body: '{}', headers });
      const { statusCode } = await receive(request, invocation);
      if (statusCode !== 401) throw new Error(`a request got ${statusCode}`);
    }
    return heapBytes();
  };
  const [few, many] = [await heapAfter(sized(10_000)), await heapAfter(sized(100_000))];
  const sizes = [many, few].map((bytes) => `${(bytes / 1e6).toFixed(1)} MB`).join(' ÷ ');
  printRow([`heap for 100,000 ${what} ÷ 10,000`, '≤ 1.2', `${(many / few).toFixed(2)} (${sizes})`, 'varies']);
}
