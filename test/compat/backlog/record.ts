/**
 * Records a release's unfinished work by running its own code: waiting messages, rate limits, repairs and dead letters,
 * with their rows and history.
 *
 *     node test/compat/backlog/record.ts SHAPE CHECKOUT
 */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import type * as History from '../../support/history/test-system.ts';
import { encodeDump, FIXTURES } from '../../support/releases/fixtures.ts';
import { loaderOf } from '../../support/releases/load-release.ts';
import { createApplication, workUntil } from './scenario.ts';

const [shape, checkout] = process.argv.slice(2);
assert(shape !== undefined && checkout !== undefined, 'Usage: record.ts SHAPE CHECKOUT');

const load = loaderOf(checkout);
const { createTestSystem, HISTORY_QUEUE }: typeof History = await load('test/support/history/test-system.ts');
const { EVENTS, DEAD_LETTERS } = await load('test/support/receiver.ts');
const { encodeSource } = await load('lambda/authoring/source-snapshot.ts');
const { aConsumer } = await load('test/support/flows/a-consumer.ts');

const { sources, failing } = createApplication(await load('lambda/oncehook.ts'), () => h.clock.now());
const h = await createTestSystem({ effects: true, sources });
const workFor = (seconds: number) => workUntil(h, EVENTS, h.clock.now() + seconds * 1000);

async function deliver(source: string, ...ids: readonly string[]): Promise<void> {
  for (const id of ids) await h.deliver(id, 'paid', {}, source);
}

async function run(line: string): Promise<void> {
  const { code, notes } = await h.run(line);
  assert.equal(code, 0, notes);
}

/** Queues the repair for the events of a release, and then applies one of them again. */
async function repairAndReplace(name: string, eventId: string): Promise<void> {
  h.setRelease('v3');
  await run(`events repair tenfold --source ledger --release ${name} --yes`);
  await run(`inbox clear ledger ${eventId} --reason test --by operator --yes`);
  await deliver('ledger', eventId);
}

// `overdue` waits for its slot for seven days, and is parked.
await deliver('paced', 'admitted', 'overdue');
await h.workAll();
h.clock.advance(7 * 86_400_000);
await h.workAll();

h.setRelease('v1');
await deliver('ledger', 'repaired', 'replaced');
await repairAndReplace('v1', 'replaced');
await h.workAll();
for (const type of ['error-result', 'rejected-work', 'unawaited-read']) await h.deliver(type, type, {}, 'ledger');
await h.deliverBatch(['first', 'second'].map((id) => ({ id, type: 'paid' })));
await h.workAll();
h.setRelease('v2');
await deliver('ledger', 'unrepaired', 'stale');

// `hopping` and `copied` fail for the eighth time after 1,905 seconds, and then wait for 1,800 seconds.
for (const id of ['hopping', 'copied', 'retried']) failing.add(id);
await deliver('flaky', 'hopping', 'copied');
await workFor(1000);
const copy = h.queues.messages(EVENTS).find(({ body }) => JSON.parse(body).eventId === 'copied');
assert(copy !== undefined);
// `retried` waits for a slot and fails. It then reserves another slot, behind that of `slotted`.
await deliver('paced', 'leading', 'retried', 'slotted');
await workFor(1300);
// A crash between sending a hop and deleting its predecessor leaves such a copy.
h.queues.put(EVENTS, copy.body);

await repairAndReplace('v2', 'stale');
h.setOutage(true);
await deliver('ledger', 'unwritten');
h.setOutage(false);

const consumer = await aConsumer({ other: async () => {} });
consumer.put();
await consumer.round();

const shown = [];
for (const { source, eventId } of await h.json('events list')) {
  shown.push(...(await h.json(`events show ${source} ${eventId} --effects`)));
}
const tables: Record<string, unknown> = {};
for (const table of ['inbox', 'sequences', 'accounts', 'history']) tables[table] = await h.items(table);
const messages = [EVENTS, DEAD_LETTERS, HISTORY_QUEUE].flatMap((url) =>
  h.queues.messages(url).map(({ body, attributes, groupId, sentAt, visibleAt, receives }) => {
    assert.equal(receives, 0, 'a test cannot restore a receive count');
    return { url, body, attributes, groupId, sentAt, visibleAt };
  }),
);
const dump = {
  now: h.clock.now(),
  tables,
  messages,
  shown,
  snapshot: encodeSource(sources.get('ledger')),
  consumerRows: await consumer.rows(),
};
writeFileSync(resolve(FIXTURES, `backlog/${shape}.json`), encodeDump(dump));
