import { expect, it } from 'vitest';
import { Permanent } from '../../../../../lambda/oncehook.ts';
import { countRounds } from '../../../../support/count-rounds.ts';
import { aKeeper } from '../../../../support/history/a-keeper.ts';
import { erase } from './an-erasure.ts';

it('an erasure by tag takes under 228 rounds beside 2,000 parked events', async () => {
  const m = await aKeeper();
  m.release('broken', { on: { paid: () => Promise.reject(new Permanent('no such plan')) } });
  for (let n = 0; n < 2000; n += 1) await m.payAs(`cus_${n}`, `e${n}`);
  await m.keep();

  const { result, rounds } = await countRounds(() => m.run(erase('--tag cus_1000', '--complete')));

  expect([result.code, result.printed]).toEqual([0, ['ledger e1000  discarded']]);
  console.log('ROUNDS', rounds);
  expect(rounds).toBeLessThan(228);
});
