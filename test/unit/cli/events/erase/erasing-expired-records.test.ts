/** DynamoDB can take days to delete an expired item, so an erasure also reaches the records that other commands hide. */
import { expect, it } from 'vitest';
import { days, hours } from '../../../../../lambda/core/time.ts';
import { ANN } from '../../../../support/history/a-buyer.ts';
import { anAddressee, PAID } from '../../../../support/history/an-addressee.ts';
import { createTestSystem, noise } from '../../../../support/history/test-system.ts';
import { erase } from './an-erasure.ts';

const BOB = 'bob@example.com';

/** The records of Ann's and Bob's payments expired an hour ago, and are still stored. */
async function expired() {
  const h = await anAddressee();
  await h.current.deliver('ledger', PAID);
  await h.current.deliver('ledger', { ...PAID, id: 'e2', email: BOB, customer: 'cus_bob' });
  await h.current.pass(hours(0.1));
  await h.passDays(29);
  h.clock.advance(days(1) + hours(1));
  expect([await h.json('events list'), await h.placesOf(ANN)]).toEqual([[], ['history']]);
  return h;
}

it.each([
  [`--payload-value ${ANN}`, '--complete'],
  [`--payload-value ${ANN}`, ''],
  ['--tag cus_ann', '--complete'],
  ['ledger e1', '--complete'],
])('an erasure of %s %s erases an expired record that is still stored', async (selection, flags) => {
  const h = await expired();

  const { code, notes } = await h.run(erase(selection, flags));

  expect([code, await h.placesOf(ANN), await h.placesOf(BOB)], notes).toEqual([0, [], ['history']]);
  expect(notes).toContain('1 event erased');
});

it('an erasure by value deletes the separately stored body of an expired record', async () => {
  const h = await createTestSystem();
  await h.deliver('e1', 'paid', { email: ANN, note: noise(50_000) });
  await h.passDays(29);
  h.clock.advance(days(1) + hours(1));
  expect(h.stored.size).toBeGreaterThan(0);

  const { code, notes } = await h.run(erase(`--payload-value ${ANN}`));

  expect([code, h.stored.size, notes]).toEqual([0, 0, expect.stringContaining('1 event erased')]);
});
