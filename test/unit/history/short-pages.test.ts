import { expect, it } from 'vitest';
import { HISTORY } from '../../../lambda/contract.ts';
import { days } from '../../../lambda/core/time.ts';
import { Permanent } from '../../../lambda/oncehook.ts';
import { returnShortPages } from '../../support/short-pages.ts';
import { aHistory, noise } from './a-history.ts';
import { aTenantLedger, book, failing } from './a-tenant-ledger.ts';

/** The tenant `acme` has applied, failed, parked and ignored events, and unconsumed messages. */
async function anIncident() {
  const h = await aTenantLedger();
  const broken = () => Promise.reject(new Permanent('no such plan'));
  h.release('bad', { on: { paid: book(10), failing, broken } });
  for (const type of ['paid', 'failing', 'broken', 'new'])
    for (const n of [1, 2, 3]) await h.postBoth({ id: `${type}${n}`, type, customer: 'cus_7' });
  h.release('fixed', { on: { paid: book(1), new: book(1) }, repairs: { tenfold: { paid: book(-9) } } });
  return h;
}

it.each([
  'events list',
  'events list --tag cus_7',
  'events list --tenant acme --status failed',
  'events show paid1',
  'events erase --tenant acme --inbox --reason request --yes',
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

it("the cleanup keeps a parked event's body if the index returns an empty page", async () => {
  const h = await aHistory();
  await h.deliver('parked', 'broken', { text: noise(30_000) });
  h.clock.advance(days(40));
  returnShortPages(h.stage.client, ({ IndexName }) => IndexName === HISTORY.bodyIndex);

  await h.cleanUp();

  expect((await h.run('events show shop parked --body')).body).toContain('"parked"');
});
