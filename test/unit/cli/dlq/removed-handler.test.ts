import { expect, it } from 'vitest';
import { createTestSystem } from '../../../support/history/test-system.ts';

it('parks an unfinished event whose retry finds no handler', async () => {
  const h = await createTestSystem();
  h.deployFailing('refunded');
  await h.deliver('evt_1', 'refunded', {}, 'asking');
  h.deploy();

  await h.deliver('evt_1', 'refunded', {}, 'asking');
  await h.workAll();
  expect((await h.run('dlq list')).printed.join()).toContain('no-handler');

  h.deploy('refunded');
  await h.run('dlq redrive --all --yes');
  await h.workAll();
  expect(await h.effects()).toBe(1);
});

it('ignores the retry of a finished event that has no handler any more', async () => {
  const h = await createTestSystem();
  h.deploy('refunded');
  await h.deliver('evt_1', 'refunded');
  h.deploy();

  await h.deliver('evt_1', 'refunded');
  await h.workAll();

  expect((await h.run('dlq list')).printed.join()).not.toContain('evt_1');
});
