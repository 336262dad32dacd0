/** A discard or erasure deletes every copy of its event's bodies, and costs no other event its body. */
import { expect, it } from 'vitest';
import { days, hours } from '../../../lambda/core/time.ts';
import { CONFIG } from '../../support/config.ts';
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

it('a move of the objects to a new bucket recovers an event and its large body after a rollback', async () => {
  const k = await aKeeper({ isOff: true });
  await k.deliver('e1', 'broken', LARGE).then(() => k.passDays(31));
  const old = new Map(k.kept);
  k.kept.clear();
  expect(await k.json('dlq list')).toEqual([]);

  for (const [key, bytes] of old) k.kept.set(key, bytes);
  k.deploy('broken');
  await k.run('dlq redrive --id e1 --process-expired --yes').then(() => k.pass(1));

  expect(Buffer.concat([...old.values()]).toString()).not.toContain(CONFIG.parkedBucket);
  expect(await k.stage.items('inbox')).toContainEqual(expect.objectContaining({ eventId: 'e1', status: 'processed' }));
});

type Keeper = Awaited<ReturnType<typeof aKeeper>>;

const ERASE = 'events erase shop e1';
const redrive = (k: Keeper) => k.run('dlq redrive --id e1').then(() => k.pass(1));
const removals = {
  'a redrive': redrive,
  'a resend': (k: Keeper) => k.deliver('e1', 'broken', { ...LARGE, n: 4 }).then(k.review),
};

async function parkRetries(isOff: boolean): Promise<Keeper> {
  const k = await aKeeper({ isOff, uniqueIds: true });
  for (const n of [1, 2, 3]) await k.deliver('e1', 'broken', { ...LARGE, n }).then(k.keep);
  return k;
}

it.each([
  [ERASE, 'a redrive'],
  [ERASE, 'a resend'],
  [`${ERASE} --complete`, 'a redrive'],
] as const)('%s deletes the copies of every retry after %s has removed the item', async (command, removal) => {
  const k = await parkRetries(false);
  k.deploy('broken');
  await removals[removal](k);

  const { code } = await k.run(`${command} --reason request --yes`);

  expect([code, [...k.kept.keys()]]).toEqual([0, []]);
});

it('a discard deletes the copies of the retries from before a redrive that failed', async () => {
  const k = await parkRetries(true);
  await redrive(k);

  const { code } = await k.run('dlq discard --id e1 --reason request --yes');

  expect([code, [...k.kept.keys()]]).toEqual([0, []]);
});

it('an erasure deletes the copy of each batch in which an entry has arrived', async () => {
  const k = await aKeeper();
  const entry = { id: 'e1', type: 'broken', text: noise(20_000) };
  for (const id of ['a', 'b', 'c']) {
    await k.deliverBatch([entry, { id, type: 'new' }]);
    await k.pass(1).then(k.keep);
  }
  k.deploy('broken');
  await redrive(k);

  const { code } = await k.run('events erase batch e1 --whole-batch --reason request --yes');

  expect([code, [...k.kept.keys()]]).toEqual([0, []]);
});

it("an erasure keeps another parked event's copy", async () => {
  const k = await parkRetries(false);
  await k.deliver('e2', 'broken', LARGE);

  const { code } = await k.run(`${ERASE} --complete --reason request --yes`);
  await k.passDays(40);

  expect([code, (await k.run('dlq show e2 --body')).body]).toEqual([0, expect.stringContaining('"e2"')]);
});

it('the keeper replaces a copy that a discard deleted before its dead letter was stored', async () => {
  const k = await parkRetries(true);
  const { put, list } = k.objects;
  const [isCopied, isDiscarded] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  let keeping = Promise.resolve();
  k.objects.list = async (bucket, prefix) => {
    if (prefix !== 'bodies/') return list(bucket, prefix);
    k.objects.list = list;
    await k.deliver('e2', 'broken', LARGE);
    k.objects.put = async (key, ...rest) => {
      if (key.startsWith('events/')) {
        isCopied.resolve();
        await isDiscarded.promise;
      }
      return put(key, ...rest);
    };
    keeping = k.keep();
    return isCopied.promise.then(() => list(bucket, prefix));
  };
  await k.run('dlq discard --id e1 --reason request --yes');
  expect(k.kept.size).toBe(0);
  isDiscarded.resolve();

  await keeping.then(k.review);
  await k.passDays(40);

  expect((await k.run('dlq show e2 --body')).body).toContain('"e2"');
});

it("the keeper deletes unused copies although it has missed the day's first run", async () => {
  const k = await parkRetries(true);
  k.deploy('broken');
  await redrive(k);
  k.clock.advance(days(2) - (k.clock.now() % days(1)) + hours(1));

  await k.review();

  expect([...k.kept.keys()]).toEqual([]);
});
