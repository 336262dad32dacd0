import { describe, expect, it } from 'vitest';
import { HISTORY } from '../../../lambda/contract.ts';
import { days } from '../../../lambda/core/time.ts';
import { type OrderRule, Permanent } from '../../../lambda/oncehook.ts';
import { aTenantLedger, book, failing, paid } from '../../support/history/a-tenant-ledger.ts';
import { createTestSystem, noise } from '../../support/history/test-system.ts';
import { returnShortPages } from '../../support/short-pages.ts';

/** The tenant `acme` has applied, failed, parked and ignored events, and unconsumed messages. */
async function anIncident(options?: { isOff: boolean }) {
  const h = await aTenantLedger(options);
  const broken = () => Promise.reject(new Permanent('no such plan'));
  h.release('bad', { on: { paid: book(10), failing, broken } });
  for (const type of ['paid', 'failing', 'broken', 'new'])
    for (const n of [1, 2, 3]) await h.postBoth({ id: `${type}${n}`, type, customer: 'cus_7' });
  h.release('fixed', { on: { paid: book(1), new: book(1) }, repairs: { tenfold: { paid: book(-9) } } });
  return h;
}

/** In addition, every outbox message is stuck, and a sequence has superseded the event `old`. */
async function anOutage() {
  const h = await anIncident();
  const order: OrderRule = { resource: () => 'cus_7', sequence: ({ body }) => Object(body).version };
  h.release('ordered', { on: { paid: { handle: book(1), order } } });
  await h.postBoth(paid('newer', { version: 50 }));
  await h.postBoth(paid('old', { version: 6 }));
  for (const row of await h.stage.items('outbox')) await h.stage.put('outbox', { ...row, state: 'stuck' });
  return h;
}

it.each([
  'events list',
  'events list --tag cus_7',
  'events list --tenant acme --status failed',
  'events show paid1',
  'events erase --tenant acme --reason request --yes',
  'events erase --tenant acme --tag cus_7 --reason request --yes',
  'events park --tenant acme --yes',
  'events park --messages --tenant acme --yes',
  'events retry --all --yes',
  'events backfill --yes',
  'events repair tenfold --release bad --yes',
  'events replay --source ledger --release bad --reason wrong --yes',
  'dlq list',
  'dlq discard --tag cus_7 --reason request --yes',
  'inbox list',
  'inbox list --all --yes',
  'stats',
])('%s gives the same result if the tables return short and empty pages', async (line) => {
  const [full, short] = [await anIncident(), await anIncident()];
  returnShortPages(short.stage.client);

  const expected = await full.run(line);

  expect(`${expected.printed}${expected.notes}`).toMatch(/(paid|failing|broken|new)\d|events waiting/);
  expect(await short.run(line)).toEqual(expected);
});

it.each([
  ['doctor --no-probes', 'events of ledger'],
  ['outbox pending', 'acme2#paid3#1'],
  ['outbox redrive --all', 'acme2#paid3#1'],
  ['sequence show ledger cus_7 --tenant acme', 'is at 50'],
  ['sequence reset old --tenant acme --reason wrong --yes', 'from 50 to 6'],
  ['dlq redrive --all', 'broken3'],
  ['dlq redrive --tag cus_7 --tenant acme', 'broken3'],
  ['dlq redrive --id broken3 --tenant acme', 'broken3'],
])('%s gives the same result after an outage if the tables return short and empty pages', async (line, text) => {
  const [full, short] = [await anOutage(), await anOutage()];
  returnShortPages(short.stage.client);

  const expected = await full.run(line);

  expect(`${expected.printed}${expected.notes}`).toContain(text);
  expect(await short.run(line)).toEqual(expected);
});

describe.each([
  ['with', false],
  ['without', true],
])("the console's server, %s history,", (_, isOff) => {
  it.each([
    'events?source=ledger',
    'events?status=failed',
    'events?status=parked&tenant=acme',
    'events?q=paid3',
    'event?source=ledger/acme&eventId=paid3',
    'parked',
    'waiting',
    ...(isOff ? [] : ['events?q=cus_7', 'waiting-events?tenant=acme']),
  ])('gives the same response to %s if the tables return short and empty pages', async (path) => {
    const [full, short] = [await anIncident({ isOff }), await anIncident({ isOff })];
    returnShortPages(short.stage.client);

    const expected = await full.call(path);

    expect(JSON.stringify(expected)).toMatch(/(paid|failing|broken)\d|"count":6/);
    expect(await short.call(path)).toEqual(expected);
  });
});

it("the console's server lists held and failed messages if the tables return short and empty pages", async () => {
  const h = await anIncident();
  await h.run('events park --messages --tenant acme --yes');
  h.api.fail();
  await h.consume();
  await h.run('events park --messages ledger/acme2 paid1 --yes');
  await h.payFor('acme', 'late');
  await h.run('events park --messages ledger/acme late --yes');
  const paths = ['held-messages', 'held-sample', 'parked-messages?queue=outbox', 'waiting-messages/retry'];
  const readAll = async () => {
    const responses = [];
    for (const path of paths) responses.push(await h.call(path));
    return responses;
  };
  const expected = await readAll();

  returnShortPages(h.stage.client);

  expect(expected).toMatchObject([2, { count: 2 }, { messages: { length: 5 } }, { ids: { length: 2 } }]);
  expect(await readAll()).toEqual(expected);
});

it('a page of the inbox takes one request if DynamoDB ends it at 1 MB', async () => {
  const h = await createTestSystem({ isOff: true });
  for (const n of [1, 2, 3, 4, 5, 6]) await h.stage.put('inbox', { id: `shop#e${n}`, result: 'x'.repeat(300_000) });
  const requests: string[] = [];
  h.stage.intercept(({ name }) => void requests.push(name));

  const { lastKey } = await h.services.inbox.scanPage(undefined, 1000);

  expect(lastKey).toBeDefined();
  expect(requests).toHaveLength(1);
});

it("the cleanup keeps a parked event's body if the index returns an empty page", async () => {
  const h = await createTestSystem();
  await h.deliver('parked', 'broken', { text: noise(30_000) });
  h.clock.advance(days(40));
  returnShortPages(h.stage.client, ({ IndexName }) => IndexName === HISTORY.bodyIndex);

  await h.cleanUp();

  expect((await h.run('events show shop parked --body')).body).toContain('"parked"');
});
