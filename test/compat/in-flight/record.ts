/**
 * Records a release's unfinished work by running its own code: tenants' events, held and discarded messages, a stopped
 * repair, a partly published event, a replaced message and an erased customer.
 *
 *     node test/compat/in-flight/record.ts SHAPE CHECKOUT
 */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { encodeDump, FIXTURES } from '../../support/releases/fixtures.ts';
import { loaderOf } from '../../support/releases/load-release.ts';
import { createReceipts, createRelay, createShops, QUEUES, STORED_TABLES } from './scenario.ts';

const [shape, checkout] = process.argv.slice(2);
assert(shape !== undefined && checkout !== undefined, 'Usage: record.ts SHAPE CHECKOUT');

const load = loaderOf(checkout);
const { createTestSystem } = await load('test/support/history/test-system.ts');
const { aMailer } = await load('test/support/history/a-mailer.ts');

const shops = await createShops(aMailer);
async function run(line: string, h: Pick<typeof shops, 'clock' | 'run'> = shops): Promise<void> {
  h.clock.advance(1000);
  const { code, notes } = await h.run(line);
  assert.equal(code, 0, notes);
}

for (const id of ['repaired', 'stopped', 'queued']) await shops.payFor('acme', id);
await shops.consume();

shops.api.fail();
for (const id of ['discarded', 'held']) await shops.payFor('acme', id);
await shops.payFor('globex', 'held');
await shops.consume();
await run('events park --messages discarded --tenant acme --yes');
await run('dlq discard --queue outbox --all --reason wrong --yes');
await run('events park --messages held --tenant acme --yes');

// Of three repairs, one is applied, one is parked by the stop, and one is still in the queue.
await run('events repair tenfold repaired --tenant acme --yes');
await shops.workAll();
await run('events repair tenfold stopped --tenant acme --yes');
await run('events repair tenfold queued --tenant acme --yes');
await run('events repair tenfold --stop');
await shops.work();

shops.failing.add('failing');
for (const tenant of ['acme', 'globex']) await shops.payFor(tenant, 'failing');

const api = await load('lambda/oncehook.ts');
const relay = await createRelay(createTestSystem, api);
relay.down.add('audit');
await relay.deliver('partly', 'paid', {}, 'relay');
await relay.workAll();

// Two receipts are parked. One's customer is erased, and a replay replaces the other with a copy that is parked too.
const receipts = await createReceipts(aMailer);
receipts.mailAt('wrong.example');
receipts.api.fail(() => new api.Permanent('down'));
await receipts.payAs('cus_kept', 'replaced');
await receipts.payAs('cus_gone', 'erased');
await receipts.consume();
await run('events erase --payload-value cus_gone --complete --reason request --yes', receipts);
receipts.mailAt('right.example');
await run('events replay ledger replaced --reason wrong --yes', receipts);
await receipts.pass(1);

async function dump(h: typeof shops | typeof relay | typeof receipts) {
  const tables: Record<string, unknown> = {};
  for (const table of STORED_TABLES) tables[table] = await h.items(table);
  const messages = QUEUES.flatMap((url) =>
    h.queues.messages(url).map(({ body, attributes, groupId, sentAt, visibleAt }) => {
      return { url, body, attributes, groupId, sentAt, visibleAt };
    }),
  );
  return { now: h.clock.now(), tables, messages, listed: await h.json('events list') };
}
writeFileSync(
  resolve(FIXTURES, `in-flight/${shape}.json`),
  encodeDump({ shops: await dump(shops), relay: { ...(await dump(relay)), sent: relay.sent } }),
);
writeFileSync(resolve(FIXTURES, `corrections/${shape}.json`), encodeDump(await dump(receipts)));
