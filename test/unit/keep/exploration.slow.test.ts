/**
 * Two operators, the keeper, and the consumer or the worker act on parked work, in seeded orders of their requests. Each
 * request in turn is the one at which its sender crashes.
 */
import { AsyncLocalStorage } from 'node:async_hooks';
import { describe, expect, it } from 'vitest';
import { OncehookError } from '../../../lambda/core/errors.ts';
import { sha256Hex } from '../../../lambda/core/inbox/inbox-key.ts';
import { seconds } from '../../../lambda/core/time.ts';
import { NO_MESSAGE, readDeadLetter } from '../../../lambda/keep/dead-letter.ts';
import { defineSources, type Handler, Permanent } from '../../../lambda/oncehook.ts';
import { shopPreset } from '../../support/flows/a-receiver.ts';
import { aKeeper } from '../../support/history/a-keeper.ts';
import { noise } from '../../support/history/test-system.ts';
import { addTo } from '../../support/releases/two-releases.ts';

type Keeper = Awaited<ReturnType<typeof aKeeper>>;

/** One run. `hasCrashed` says whether there was a request to crash at. */
type Explore = (
  seed: number,
  crashAt: number,
  deletesFirst: boolean,
) => Promise<{ readonly hasCrashed: boolean; readonly violations: readonly string[] }>;

const PAYLOADS = ['first', 'second'];

const crash = () => new OncehookError('QUEUE_UNAVAILABLE', 'crashed', { retryable: true });

const processes = new AsyncLocalStorage<{ isDead: boolean }>();

/** Runs a command or an invocation. Once it has crashed, none of its requests arrives, so it cannot clean up. */
function asProcess(work: () => Promise<unknown>): Promise<unknown> {
  const own = { isDead: false };
  return processes.run(own, work).catch((error: unknown) => {
    if (!own.isDead) throw error;
  });
}

/** Counts a request, and says whether its sender crashes at it, or has crashed. */
function isCrashing(race: { requests: number; isOn: boolean }, crashAt: number): boolean {
  const own = processes.getStore() ?? { isDead: false };
  own.isDead ||= race.isOn && ++race.requests === crashAt;
  return own.isDead;
}

/** Puts the requests to S3, and any that `request` wraps, in a seeded order. */
function interleave(k: Keeper, seed: number, crashAt: number) {
  const race = { state: seed, requests: 0, isOn: true };
  /** Lets a seeded number of other actors go first. A crash comes before or after the request, by the seed. */
  async function request<T>(send: () => Promise<T>): Promise<T> {
    race.state = (race.state * 48_271 + 11) % 2_147_483_647;
    for (let turns = race.isOn ? race.state % 5 : 0; turns > 0; turns -= 1) await new Promise(setImmediate);
    if (processes.getStore()?.isDead === true) throw crash();
    if (!isCrashing(race, crashAt)) return send();
    if (seed % 2 === 0) await send();
    throw crash();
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

/** Two operators redrive a message with two payloads. With most seeds, the consumer parks it again. */
const exploreMessages: Explore = async (seed, crashAt, deletesFirst) => {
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
  return { hasCrashed: race.requests >= crashAt, violations };
};

/**
 * Also puts the requests to DynamoDB and SQS in the order, and starts the worker and the keeper after each redrive's send.
 *
 * @returns a function that runs these commands concurrently, and says whether there was a request to crash at.
 */
async function interleaveEvents(k: Keeper, seed: number, crashAt: number, deletesFirst: boolean) {
  const { race, request } = interleave(k, seed, crashAt);
  for (const client of [k.stage.client, k.queues.client]) {
    const send: (...args: unknown[]) => Promise<unknown> = client.send.bind(client) as never;
    Object.assign(client, { send: (...args: unknown[]) => request(() => send(...args)) });
  }
  const { delete: acknowledge } = k.queues;
  k.queues.delete = (...args) => {
    if (isCrashing(race, crashAt)) throw crash();
    return acknowledge(...args);
  };
  const events = await k.deployment.queue('events');
  const { send } = events;
  let working: Promise<unknown> = Promise.resolve();
  events.send = async (message) => {
    if (deletesFirst) {
      const item = `events/${sha256Hex(readDeadLetter('events', { ...NO_MESSAGE, body: message.body }).identity)}`;
      for (const key of k.kept.keys()) if (key.startsWith(item)) k.kept.delete(key);
    }
    await request(() => send(message));
    k.clock.advance(1000);
    working = working.then(() => asProcess(() => k.workAll())).then(() => asProcess(k.keep));
    if (!race.isOn || race.state % 2 === 0) await working;
  };

  return async (...commands: readonly string[]): Promise<boolean> => {
    await Promise.all([...commands.map((command) => asProcess(() => k.run(command))), asProcess(k.keep)]);
    await working;
    race.isOn = false;
    // Whatever a crashed process had received becomes visible again.
    k.clock.advance(seconds(900));
    await k.pass(6);
    return race.requests >= crashAt;
  };
}

/** Two operators redrive an event with two payloads. With most seeds, the worker parks it again. */
const exploreEvents: Explore = async (seed, crashAt, deletesFirst) => {
  const k = await aKeeper({ isOff: true });
  for (const payload of PAYLOADS) await k.deliver('e1', 'broken', { payload }).then(() => k.workAll());
  let isBroken = seed % 3 !== 0;
  const broken: Handler = async ({ body }, work) => {
    if (isBroken) throw new Permanent('no such plan');
    work.write(addTo(Object(body).payload, 1));
  };
  k.deploySources(defineSources({ shop: { provider: shopPreset({ uniqueIds: false }), on: { broken } } }));
  const raceWith = await interleaveEvents(k, seed, crashAt, deletesFirst);

  const hasCrashed = await raceWith('dlq redrive --all', 'dlq redrive --id e1');
  isBroken = false;
  for (const _ of [1, 2]) await k.run('dlq redrive --all').then(() => k.pass(1));
  await k.review();

  const applied = (await k.stage.items('accounts')).flatMap(({ accountId, balance }) => Array(balance).fill(accountId));
  const kept: string[] = [];
  const store = await k.deployment.parked();
  for await (const page of store.loadPages(await store.list('events')))
    for (const each of page) if (each.kind === 'event') kept.push(`${Buffer.from((await store.readBody(each)) ?? [])}`);
  const isLost = (payload: string): boolean => !applied.includes(payload) && !kept.join().includes(payload);
  const violations = PAYLOADS.filter(isLost).map((payload) => `${payload} was lost`);
  return { hasCrashed, violations: applied.length === 1 ? violations : [...violations, `applied: ${applied}`] };
};

/** One operator discards an entry of a batch while another redrives the second entry, which shares its body. */
const exploreEntries: Explore = async (seed, crashAt, deletesFirst) => {
  const k = await aKeeper({ isOff: true });
  await k.deliverBatch([0, 1].map((n) => ({ id: `e${n}`, type: 'broken', text: noise(9000) })));
  await k.workAll();
  k.deploy('broken');
  const raceWith = await interleaveEvents(k, seed, crashAt, deletesFirst);
  const discarding = 'dlq discard --id e0 --reason unwanted --yes';

  const hasCrashed = await raceWith(discarding, 'dlq redrive --id e1');
  await k.run(discarding);
  await k.review();
  await k.passDays(40);
  await k.run('dlq redrive --all').then(() => k.pass(1));

  const [effects, { length }] = [await k.effects(), await k.json('dlq list')];
  const violations = effects === 1 ? [] : [effects === 0 ? 'e1 was lost' : `applied ${effects} times`];
  return { hasCrashed, violations: length === 0 ? violations : [...violations, `${length} still parked`] };
};

async function exploreAll(explore: Explore, seeds: number, deletesFirst: boolean): Promise<readonly string[]> {
  const found: string[] = [];
  for (let seed = 1; seed <= seeds; seed += 1) {
    for (let crashAt = 1; ; crashAt += 1) {
      const { hasCrashed, violations } = await explore(seed, crashAt, deletesFirst);
      found.push(...violations.map((each) => `seed ${seed}, request ${crashAt}: ${each}`));
      if (!hasCrashed) break;
    }
  }
  return found;
}

describe.each([
  ['a message with two payloads', exploreMessages, 12],
  ['an event with two payloads', exploreEvents, 6],
  ['two entries of a batch', exploreEntries, 4],
])('%s', (_what, explore, seeds) => {
  it('loses nothing and doubles nothing', async () => {
    expect(await exploreAll(explore, seeds, false)).toEqual([]);
  });

  it('finds a loss if an item is deleted before it is sent', async () => {
    expect(await exploreAll(explore, 1, true)).toContainEqual(expect.stringContaining('was lost'));
  });
});
