/** A discard or erasure deletes every copy of its event's bodies, and costs no other event its body. */
import { expect, it } from 'vitest';
import { aKeeper } from '../../support/history/a-keeper.ts';
import { noise } from '../../support/history/test-system.ts';

const LARGE = { text: noise(1_500_000) };

it.each([
  ['dlq discard --id e1', { isOff: true, isApplied: false }],
  ['events erase shop e1 --complete', { isOff: false, isApplied: false }],
  ['events erase shop e1', { isOff: false, isApplied: true }],
])('%s deletes the copies of three retries that differ', async (command, { isOff, isApplied }) => {
  const k = await aKeeper({ isOff, uniqueIds: true });
  for (const n of [1, 2, 3]) await k.deliver('e1', 'broken', { ...LARGE, n }).then(k.keep);
  k.deploy('broken');
  if (isApplied) await k.deliver('e1', 'broken', { ...LARGE, n: 4 });

  const { code } = await k.run(`${command} --reason request --yes`);

  expect([code, [...k.kept.keys()]]).toEqual([0, []]);
});
