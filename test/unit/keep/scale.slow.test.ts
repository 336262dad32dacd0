import { type ListObjectsV2Command, S3Client } from '@aws-sdk/client-s3';
import { expect, it } from 'vitest';
import { listKeys } from '../../../lambda/adapters/s3/s3-client.ts';
import { encodeEnvelope } from '../../../lambda/core/queue/envelope-codec.ts';
import { hours, milliseconds } from '../../../lambda/core/time.ts';
import { NO_MESSAGE, readDeadLetter } from '../../../lambda/keep/dead-letter.ts';
import { aKeeper } from '../../support/history/a-keeper.ts';
import { noise } from '../../support/history/test-system.ts';

it.each([300, 3000])('dlq list reads each of %i items once, and at most 40 at a time', async (count) => {
  const k = await aKeeper();
  const parked = await k.deployment.parked();
  const body = { kind: 'inline', bytes: Buffer.alloc(4000, 'x') } as const;
  for (let n = 0; n < count; n += 1) {
    const envelope = { source: 'shop', eventId: `e${n}`, receivedAt: k.clock.now(), headers: {}, body };
    const message = { ...NO_MESSAGE, messageId: `m${n}`, body: encodeEnvelope({ ...envelope, types: ['paid'] }) };
    await parked.put(readDeadLetter('events', message));
  }
  const { get } = k.objects;
  let [reads, running, most] = [0, 0, 0];
  k.objects.get = (at) => {
    [reads, running, most] = [reads + 1, running + 1, Math.max(most, running + 1)];
    return get(at).finally(() => {
      running -= 1;
    });
  };

  const { printed } = await k.run('dlq list --json');

  expect([printed.length, reads, most]).toEqual([count, count, 40]);
});

/** Makes each page of a listing take 300 ms, as S3's pages of 1,000 keys may. */
function listSlowly(k: Awaited<ReturnType<typeof aKeeper>>): void {
  k.objects.list = (Bucket, Prefix, isLate) => {
    const keys = [...k.kept.keys()].filter((key) => key.startsWith(Prefix)).sort();
    const client = Object.assign(new S3Client({}), {
      async send({ input }: ListObjectsV2Command) {
        const from = Number(input.ContinuationToken ?? 0);
        k.clock.advance(milliseconds(300));
        const Contents = keys.slice(from, from + 1000).map((Key) => ({ Key }));
        return { Contents, ...(from + 1000 < keys.length && { NextContinuationToken: `${from + 1000}` }) };
      },
    });
    return listKeys(client, Bucket, Prefix, isLate);
  };
}

it.each([
  [50_000, 50_000],
  [200_000, 65_000],
])('with %i items, the keeper reports %i within its time limit', async (count, reported) => {
  const k = await aKeeper();
  for (let n = 0; n < count; n += 1) k.kept.set(`events/${n}/payload/${n}-m`, Buffer.from('{}'));
  listSlowly(k);
  const startedAt = k.clock.now();

  expect(await k.review()).toMatchObject({ ParkedEvents: reported });
  expect(k.clock.now() - startedAt).toBeLessThan(25_000);
});

it('the keeper deletes no copy if it runs out of time before it has read every item', async () => {
  const k = await aKeeper();
  const copy = 'bodies/2020-01-01/hash';
  k.kept.set(copy, Buffer.from('body'));
  for (let n = 0; n < 500; n += 1)
    k.kept.set(`events/${n}/payload/${n}-m`, Buffer.from(JSON.stringify(n === 499 ? { copy } : {})));
  const { get } = k.objects;
  k.objects.get = (at) => get(at).finally(() => k.clock.advance(milliseconds(100)));
  const startedAt = k.clock.now();
  expect(startedAt % hours(1)).toBe(0);

  await k.review();

  expect([k.kept.has(copy), k.clock.now() - startedAt < 50_000]).toEqual([true, true]);
});

it.each(['discard --reason test --yes --id', 'redrive --yes --id', 'show'])(
  'dlq %s evt_1 makes at most 100 requests with 3,000 items parked',
  async (command) => {
    const k = await aKeeper();
    await k.deliver('evt_1', 'broken');
    await k.deliver('large', 'broken', { text: noise(1_500_000) }).then(k.keep);
    const parked = await k.deployment.parked();
    const body = { kind: 'inline', bytes: Buffer.from('{}') } as const;
    for (let n = 0; n < 2998; n += 1) {
      const envelope = { source: 'shop', eventId: `e${n}`, receivedAt: k.clock.now(), headers: {}, body };
      const message = { ...NO_MESSAGE, messageId: `m${n}`, body: encodeEnvelope({ ...envelope, types: ['paid'] }) };
      await parked.put(readDeadLetter('events', message));
    }
    const { get, list } = k.objects;
    let requests = -k.stage.calls.length;
    k.objects.get = (at) => get(at).finally(() => requests++);
    k.objects.list = async (...where) => {
      const keys = await list(...where);
      requests += Math.max(1, Math.ceil(keys.length / 1000));
      return keys;
    };

    const { code, printed } = await k.run(`dlq ${command} evt_1`);

    expect([code, printed.join()]).toEqual([0, expect.stringContaining('evt_1')]);
    expect(requests + k.stage.calls.length).toBeLessThanOrEqual(100);
  },
);
