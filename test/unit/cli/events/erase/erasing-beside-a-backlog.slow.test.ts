import { expect, it } from 'vitest';
import { Permanent } from '../../../../../lambda/oncehook.ts';
import { countRounds } from '../../../../support/count-rounds.ts';
import { aKeeper } from '../../../../support/history/a-keeper.ts';
import { aStoppedBacklog } from '../../../../support/history/a-stopped-backlog.ts';
import { erase } from './an-erasure.ts';

async function parkedEvents(count: number) {
  const m = await aKeeper();
  m.release('broken', { on: { paid: () => Promise.reject(new Permanent('no such plan')) } });
  for (let n = 0; n < count; n += 1) await m.payAs(`cus_e${n}`, `e${n}`);
  await m.keep();
  return m;
}

it.each([
  ['events', () => parkedEvents(2000)],
  ['messages', () => aStoppedBacklog(2000, 'bucket')],
])('an erasure by tag takes under 228 rounds beside 2,000 parked %s', async (_name, create) => {
  const m = await create();
  m.release('fixed');
  await m.payAs('cus_ann', 'ann').then(m.consume);

  const { result, rounds } = await countRounds(() => m.run(erase('--tag cus_ann', '--complete')));

  expect([result.code, result.notes]).toEqual([0, expect.stringContaining('1 event erased')]);
  expect(rounds).toBeLessThan(228);
});
