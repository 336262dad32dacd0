/**
 * Two operators, the keeper and the consumer act on a message with two payloads, in seeded orders of their requests to S3
 * and SQS. The consumer parks it again meanwhile, and each request in turn is the one at which its sender crashes.
 */
import { expect, it } from 'vitest';
import { OncehookError } from '../../../lambda/core/errors.ts';
import { Permanent } from '../../../lambda/oncehook.ts';
import { aKeeper } from '../../support/history/a-keeper.ts';
import { noise } from '../../support/history/test-system.ts';

const SEEDS = 12;

/** Puts the requests to S3, and any that `request` wraps, in a seeded order. */
function interleave(k: Awaited<ReturnType<typeof aKeeper>>, seed: number, crashAt: number) {
  const race = { state: seed, requests: 0, isOn: true };
  /** Lets a seeded number of other actors go first. A crash comes before or after the request, by the seed. */
  async function request<T>(send: () => Promise<T>): Promise<T> {
    race.state = (race.state * 48_271 + 11) % 2_147_483_647;
    for (let turns = race.isOn ? race.state % 5 : 0; turns > 0; turns -= 1) await new Promise(setImmediate);
    if (!race.isOn || ++race.requests !== crashAt) return send();
    if (seed % 2 === 0) await send();
    throw new OncehookError('QUEUE_UNAVAILABLE', 'crashed', { retryable: true });
  }
  const { get, put, list, delete: remove } = k.objects;
  Object.assign(k.objects, {
    get: (...args: Parameters<typeof get>) => request(() => get(...args)),
    put: (...args: Parameters<typeof put>) => request(() => put(...args)),
    list: (...args: Parameters<typeof list>) => request(() => list(...args)),
    delete: (...args: Parameters<typeof remove>) => request(() => remove(...args)),
  });
  return { race, request };
}

/** @returns the violations, and whether there was a request to crash at. */
async function explore(seed: number, crashAt: number, deletesFirst = false) {
  const k = await aKeeper({ isOff: true });
  k.api.fail(() => new Permanent('no such template'));
  await k.payAs('ann', 'm1').then(k.consume);
  const { attributes } = k.queues.messages(k.dlqs.outbox)[0] ?? expect.fail();
  k.queues.put(k.dlqs.outbox, '{"to":"other"}', attributes);

  if (seed % 3 === 0) k.api.recover();

  const { race, request } = interleave(k, seed, crashAt);
  const outbox = await k.deployment.queue('outbox');
  const { send } = outbox;
  let consuming = Promise.resolve();
  outbox.send = async (message) => {
    if (deletesFirst)
      for (const [key, bytes] of k.kept) if (`${bytes}`.includes(JSON.stringify(message.body))) k.kept.delete(key);
    await request(() => send(message));
    k.clock.advance(1000);
    consuming = consuming.then(k.consume).then(k.keep);
    if (!race.isOn || race.state % 2 === 0) await consuming;
  };

  await Promise.all([k.run('dlq redrive --all'), k.run('dlq redrive --id m1'), k.keep()]);
  await consuming;
  race.isOn = false;
  await k.pass(6);
  k.api.recover();
  for (const _ of [1, 2]) await k.run('dlq redrive --all').then(() => k.pass(1));
  await k.review();

  const kept = [...k.kept.values()].join();
  const isLost = (to: string): boolean => !k.api.mailed.includes(to) && !kept.includes(to);
  const violations = [
    ...['ann@example.com', 'other'].filter(isLost).map((to) => `${to} was lost`),
    ...(k.api.mailed.length === 1 ? [] : [`mailed ${k.api.mailed.length} times`]),
  ];
  return {
    hasCrashed: race.requests >= crashAt,
    violations: violations.map((each) => `seed ${seed}, request ${crashAt}: ${each}`),
  };
}

async function exploreAll(seeds: number, deletesFirst: boolean): Promise<readonly string[]> {
  const found: string[] = [];
  for (let seed = 1; seed <= seeds; seed += 1) {
    for (let crashAt = 1; ; crashAt += 1) {
      const { hasCrashed, violations } = await explore(seed, crashAt, deletesFirst);
      found.push(...violations);
      if (!hasCrashed) break;
    }
  }
  return found;
}

it('loses nothing and doubles nothing', async () => {
  expect(await exploreAll(SEEDS, false)).toEqual([]);
});

it('finds a loss if an item is deleted before it is sent', async () => {
  expect(await exploreAll(1, true)).toContainEqual(expect.stringContaining('was lost'));
});

/** One operator discards an entry of a batch while another redrives the second entry, which shares its body. */
async function exploreEntries(seed: number, crashAt: number) {
  const k = await aKeeper({ isOff: true });
  await k.deliverBatch([0, 1].map((n) => ({ id: `e${n}`, type: 'broken', text: noise(9000) })));
  await k.workAll();
  k.deploy('broken');
  const { race, request } = interleave(k, seed, crashAt);
  const [events, inbox] = [await k.deployment.queue('events'), await k.deployment.inbox()];
  const [{ send }, { discard, noteRedrive }] = [events, inbox];
  events.send = (message) => request(() => send(message));
  inbox.discard = (...args) => request(() => discard(...args));
  inbox.noteRedrive = (...args) => request(() => noteRedrive(...args));
  k.deployment.inbox = async () => inbox;
  const discarding = 'dlq discard --id e0 --reason unwanted --yes';

  await Promise.allSettled([k.run(discarding), k.run('dlq redrive --id e1'), k.keep()]);
  race.isOn = false;
  await k.pass(6);
  await k.run(discarding);
  await k.review();
  await k.passDays(40);
  await k.run('dlq redrive --all').then(() => k.pass(1));

  return { hasCrashed: race.requests >= crashAt, result: [await k.effects(), await k.json('dlq list')] };
}

it.each([1, 2, 3, 4])('applies only the redriven entry of a batch, and only once (seed %i)', async (seed) => {
  for (let crashAt = 1; ; crashAt += 1) {
    const { hasCrashed, result } = await exploreEntries(seed, crashAt);
    expect(result, `request ${crashAt}`).toEqual([1, []]);
    if (!hasCrashed) break;
  }
});
