/** Correct handlers whose steps and writes pass through a library that all events share. None may raise a warning. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import Bottleneck from 'bottleneck';
import DataLoader from 'dataloader';
import { createPool } from 'generic-pool';
import { defineSources, type Handler, standardWebhooks, tables } from 'oncehook';
import { testReceiver } from 'oncehook-local/testing';
import pLimit from 'p-limit';
import pLimit3 from 'p-limit-3';
import PQueue from 'p-queue';

type Task = () => Promise<void>;
type Run = (task: Task) => Promise<unknown>;

const LIBRARIES: Record<string, () => Run> = {
  'p-limit 3': () => pLimit3(1),
  'p-limit 7': () => pLimit(1),
  'p-queue'() {
    const queue = new PQueue({ concurrency: 1 });
    return (task) => queue.add(task);
  },
  Bottleneck() {
    const limiter = new Bottleneck({ maxConcurrent: 1 });
    return (task) => limiter.schedule(task);
  },
  'generic-pool'() {
    const pool = createPool({ create: async () => ({}), destroy: async () => {} }, { max: 1 });
    return (task) => pool.use(task);
  },
  DataLoader() {
    const loader = new DataLoader<object, object>(async (keys) => keys);
    return (task) => loader.load({}).then(task);
  },
};

const IDS = ['a', 'b', 'c', 'd', 'e', 'f'];

async function warningsOf(handler: Handler): Promise<readonly string[]> {
  const sources = defineSources({ shop: { provider: standardWebhooks(), on: { '*': handler } } });
  await using receiver = await testReceiver({ sources, tables: { accounts: { partitionKey: 'id' } } });
  await Promise.all(IDS.map((id) => receiver.send('shop', { type: 'paid' }, { id })));
  assert.equal(receiver.items('accounts').length, IDS.length);
  return receiver.outcomes.flatMap(({ warnings = [] }) => warnings);
}

const nextTurn: Task = () => new Promise((resolve) => setImmediate(resolve));
const put = (id: string) => ({ Put: { TableName: tables.accounts, Item: { id } } });

for (const [name, create] of Object.entries(LIBRARIES)) {
  test(`${name}: a write that is queued behind other events' steps raises no warning`, async () => {
    const run = create();

    const warnings = await warningsOf(async ({ id }, work) => {
      // The step outlasts its task, so that the next tasks start while it is running.
      await work.step('pay', () =>
        run(nextTurn)
          .then(() => run(nextTurn))
          .then(nextTurn),
      );
      await run(async () => work.write(put(id)));
    });

    assert.deepEqual(warnings, []);
  });
}

test('a write that a step queues raises work-in-step', async (t) => {
  t.mock.method(console, 'warn', () => {});
  const limit = pLimit(1);

  const warnings = await warningsOf(({ id }, work) => work.step('pay', () => limit(() => work.write(put(id)))));

  assert.deepEqual(warnings, Array(IDS.length).fill('work-in-step'));
});
