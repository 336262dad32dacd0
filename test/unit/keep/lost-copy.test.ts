import { expect, it } from 'vitest';
import { aKeeper } from '../../support/history/a-keeper.ts';
import { noise } from '../../support/history/test-system.ts';
import { DEAD_LETTERS } from '../../support/receiver.ts';

it('the keeper replaces a copy that a discard deleted while another entry of the batch was being parked', async () => {
  const k = await aKeeper({ isOff: true });
  await k.deliverBatch([0, 1].map((n) => ({ id: `e${n}`, type: 'broken', text: noise(9000) })));
  await k.workAll();
  const late = k.queues.messages(DEAD_LETTERS)[1] ?? expect.fail();
  k.queues.delete(DEAD_LETTERS, late.id);
  const { delete: remove } = k.objects;
  k.objects.delete = async (at) => {
    if (at.key.startsWith('bodies/')) {
      k.objects.delete = remove;
      k.queues.put(DEAD_LETTERS, late.body);
      await k.keep();
    }
    return remove(at);
  };
  await k.run('dlq discard --all --reason unwanted --yes');

  await k.review();
  await k.passDays(40);
  // The worker caches the body, so only this command shows that the bucket has it.
  expect((await k.run('dlq show e1 --body')).body).toContain('"e1"');
  k.deploy('broken');
  await k.run('dlq redrive --all').then(() => k.pass(1));

  expect([await k.effects(), await k.json('dlq list')]).toEqual([1, []]);
});
