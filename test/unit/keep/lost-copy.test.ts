import { describe, expect, it } from 'vitest';
import { encodeEnvelope } from '../../../lambda/core/queue/envelope-codec.ts';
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

describe('a redrive of a dead letter whose body and copy are both gone', () => {
  type Keeper = Awaited<ReturnType<typeof aKeeper>>;

  const park = (k: Keeper, n: number) => k.deliver('e1', 'broken', { n, text: noise(1_500_000) }).then(k.keep);

  async function parkAndLose(k: Keeper): Promise<void> {
    const others = new Set([...k.stored.keys(), ...k.kept.keys()]);
    await park(k, 0);
    for (const bucket of [k.stored, k.kept])
      for (const key of bucket.keys()) if (!others.has(key) && !key.startsWith('events/')) bucket.delete(key);
  }

  /** @returns How often the event has been applied after each of two redrives. */
  async function redriveTwice(k: Keeper): Promise<readonly unknown[]> {
    k.deploy('broken');
    // A redrive excludes another payload for five minutes.
    const redrive = () =>
      k
        .run('dlq redrive --all')
        .then(() => k.pass(6))
        .then(k.effects);
    return [await redrive(), await redrive()];
  }

  it('keeps an earlier retry in its item', async () => {
    const k = await aKeeper({ isOff: true, uniqueIds: true });
    await park(k, 1);
    await parkAndLose(k);

    expect(await redriveTwice(k)).toEqual([0, 1]);
  });

  it('keeps a retry that SQS has moved, which is a separate item', async () => {
    const k = await aKeeper({ isOff: true, uniqueIds: true });
    await parkAndLose(k);
    const body = { kind: 'inline', bytes: Buffer.from('{"id":"e1","type":"broken"}') } as const;
    const event = { source: 'shop', eventId: 'e1', types: ['broken'], receivedAt: k.clock.now(), headers: {} } as const;
    k.queues.put(DEAD_LETTERS, encodeEnvelope({ ...event, occurredAt: undefined, body }));

    expect(await redriveTwice(k)).toEqual([0, 1]);
  });
});
