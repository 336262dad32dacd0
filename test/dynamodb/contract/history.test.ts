import { expect, it } from 'vitest';
import { dynamoStages } from '../../support/dynamodb-stage.ts';
import { createTestSystem, noise } from '../../support/history/test-system.ts';

it.each(dynamoStages)('every kind of history request works on %s', async (_, createStage) => {
  const h = await createTestSystem({ stage: await createStage(), effects: true });
  await h.deliver('applied');
  await h.deliver('ignored', 'new');
  await h.deliver('parked', 'broken', { text: noise(30_000) });
  await h.deliverBatch([{ id: 'entry', type: 'other' }]);
  expect(await h.json('events list --tag cus_7')).toMatchObject([
    { status: 'parked' },
    { status: 'ignored' },
    { status: 'processed' },
  ]);

  h.deploy('new', 'broken');
  await h.run('events backfill --yes');
  await h.workAll();
  await h.passDays(20);
  await h.run('events replay shop applied --reason test --yes');
  expect((await h.run('events erase batch entry --reason test --yes')).code).toBe(0);
  await h.workAll();
  expect((await h.json('events show shop applied --effects'))[0].effects).toHaveLength(2);
  await h.passDays(40);
  await h.run('dlq redrive --all');
  await h.workAll();
  await h.passDays(32);

  expect([await h.effects(), await h.items(), h.stored.size, h.warnings]).toEqual([4, [], 0, []]);
});
