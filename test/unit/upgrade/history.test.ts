import { expect, it } from 'vitest';
import { epochMs } from '../../../lambda/core/time.ts';
import { recordsUnderEarlierIds } from '../../../lambda/identity/earlier-rows.ts';
import { isPartlyErased } from '../../../lambda/upgrade/history.ts';
import { anEvent } from '../../support/events.ts';

it.each([
  ['responses', [{ status: 500 }], [], true],
  ['effects', undefined, [{ at: 1 }], true],
  ['neither responses nor effects', undefined, [], false],
])('an erased record is checked for leftovers if it has %s', async (_title, responses, effects, expected) => {
  const readEffects = async (key: string) => (key === 'shop#e1' ? effects : []);

  expect(await isPartlyErased({ key: 'shop#e1', responses }, readEffects)).toBe(expected);
});

it("finds a batch entry's record under an earlier ID, but not that of another entry or delivery", async () => {
  const own = { receivedAt: epochMs(5), itemIndex: 1 };
  const records = new Map([
    ['shop#other-entry', { ...own, itemIndex: 0 }],
    ['shop#other-delivery', { ...own, receivedAt: epochMs(4) }],
    ['shop#own', own],
  ]);
  const earlierIds = ['none', 'other-entry', 'other-delivery', 'own'].map(
    (eventId) => ({ eventId, idRule: 1, onOtherBody: 'ambiguous' }) as const,
  );

  const found: object[] = [];
  const entry = anEvent({ source: 'shop', ...own, earlierIds });
  for await (const record of recordsUnderEarlierIds(async (key) => records.get(key), entry)) found.push(record);

  expect(found).toEqual([own]);
});
