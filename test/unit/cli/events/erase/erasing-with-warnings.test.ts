import { expect, it } from 'vitest';
import type { Handler } from '../../../../../lambda/oncehook.ts';
import { TABLES } from '../../../../support/config.ts';
import { ANN, anUntaggedMailer, ERASE_ANN } from '../../../../support/history/a-buyer.ts';

it('counts an event as erased although its row keeps a warning', async () => {
  const m = await anUntaggedMailer();
  const paid: Handler = async (_, work) => {
    work.alsoOnce('payment:1');
    return { email: ANN };
  };
  m.release('warns', { on: { paid } });
  await m.buy('e1');

  const { code, notes } = await m.run(ERASE_ANN);

  expect(JSON.stringify(await m.items(TABLES.inbox))).toContain('"warnings"');
  expect([code, await m.placesOf(ANN)], notes).toEqual([0, []]);
});
