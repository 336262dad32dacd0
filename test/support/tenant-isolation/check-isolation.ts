/**
 * The property that each tenant ends exactly as it would alone.
 *
 * There are three senders: two tenants, and the sources without tenants. In each round of a script, all three deliver the
 * same payload, or a variant that imitates another sender's keys. The script runs once with all of them and once with each
 * alone, and everything that a sender can observe must be equal. That includes the time of each outcome, so a lock that
 * delays another sender is a difference too.
 */
import { AsyncLocalStorage } from 'node:async_hooks';
import * as fc from 'fast-check';
import { expect } from 'vitest';
import type { Checkpoint } from '../../../lambda/core/ports.ts';
import { epochMs } from '../../../lambda/core/time.ts';
import type { TestOutcome } from '../../../packages/local/testing/api.ts';
import type { TestClock } from '../../../packages/local/testing/clock.ts';
import { QUEUES } from '../../../packages/local/testing/config.ts';
import type { Interference } from '../../../packages/local/testing/control.ts';
import { buildRequest, withoutVerification } from '../../../packages/local/testing/delivery.ts';
import { createPipeline } from '../../../packages/local/testing/pipeline.ts';
import { createQueues } from '../../../packages/local/testing/queues.ts';
import { createRecorder } from '../../../packages/local/testing/recorder.ts';
import { createTestTargets } from '../../../packages/local/testing/targets.ts';
import { T0 } from '../manual-clock.ts';
import { defineApplication, type JournalStore, NO_TENANT, type OuterKey } from './application.ts';
import { DISGUISES, EVERY_KEY, type Round, SCRIPTS, type Script } from './scripts.ts';

const TARGETS = { bus: 'bus', fifo: 'fifo' } as const;

const POINTS: Readonly<Record<Round['fault'], Checkpoint | undefined>> = {
  none: undefined,
  hold: 'before-transaction',
  'hold-in-transaction': 'before-commit',
  overlap: 'before-transaction',
  crash: 'before-commit',
  'crash-after-step': 'after-step',
};

/** A clock on which a sleep delays only its own invocation, as in Lambda. That of `testReceiver` would delay all. */
function createClock(): TestClock {
  const invocations = new AsyncLocalStorage<{ sleptMs: number }>();
  let nowMs: number = T0;
  return {
    now: () => epochMs(nowMs + (invocations.getStore()?.sleptMs ?? 0)),
    track: (invoke) => invocations.run({ sleptMs: 0 }, invoke),
    reach(atMs) {
      nowMs = Math.max(nowMs, Math.ceil(atMs));
    },
    async sleep(duration) {
      (invocations.getStore() ?? expect.fail('a sleep outside an invocation')).sleptMs += duration;
    },
  };
}

/** Runs a script with only the deliveries of `present`, and returns what each of them observed. */
async function play(store: JournalStore, { tenants, rounds }: Script, present: readonly string[]) {
  await store.reset();
  const keys: OuterKey[] = [];
  const owners = [...tenants, NO_TENANT];
  const responses: (readonly [owner: string, status: number, body: unknown])[] = [];
  const outcomes: (TestOutcome & { readonly atMs: number })[] = [];
  const messages: Readonly<Record<string, string | undefined>>[] = [];
  let pending: { readonly point: Checkpoint | undefined; run(): Promise<'continue' | 'crash'> } | undefined;
  const interference: Interference = {
    interleave: async () => undefined,
    warn() {},
    async at(point) {
      const due = pending?.point === point ? pending : undefined;
      if (due === undefined) return 'continue';
      pending = undefined;
      return due.run();
    },
  };
  const { sources: defined, consumer } = defineApplication(store, keys);
  const sources = new Map([...defined].map(([name, source]) => [name, withoutVerification(source)]));
  const options = { sources, tables: { journal: { partitionKey: 'owner' } }, targets: TARGETS };
  const clock = createClock();
  const queues = createQueues(clock, ({ queue, body, attributes }) => {
    if (queue === QUEUES.outbox.name) messages.push({ ...attributes, body });
  });
  const { targets, published } = createTestTargets(TARGETS, clock);
  const pipeline = createPipeline(options, { sources, consumer, clock, queues, targets, control: { interference } });
  const recorder = createRecorder((outcome) => outcomes.push({ ...outcome, atMs: clock.now() }), interference.warn);
  // A delivery during a hold must not run in the held handler's async context.
  const inTestContext = AsyncLocalStorage.snapshot();

  async function deliver(owner: string, delivery: Round['next'], rename = (name: string) => name): Promise<void> {
    if (delivery === undefined || !present.includes(owner)) return;
    const entries = delivery.entries.map((each) => ({ ...each, id: rename(each.id), name: rename(each.name) }));
    const isRelayed = /published/i.test(entries[0]?.type ?? '');
    const isBatch = delivery.isBatch && !isRelayed;
    const source = `${owner === NO_TENANT ? 'own' : 'shop'}${isRelayed ? '-relay' : ''}${isBatch ? '-batches' : ''}`;
    const payload = isBatch ? entries : Object(entries[0]);
    const address = owner === NO_TENANT ? {} : { tenant: owner };
    const request = buildRequest(sources.get(source) ?? expect.fail(source), payload, address, clock.now());
    const { statusCode, body } = await inTestContext(() => pipeline.receive(request, recorder));
    responses.push([owner, statusCode, body]);
  }

  for (const { delivery, next, senders, disguise = -1, fault, seconds } of rounds) {
    const [first = '', second = '', third = ''] = senders.map((index) => owners[index]);
    const victim = first === NO_TENANT ? third : first;
    const rename = (name: string): string => DISGUISES[disguise]?.(victim, name) ?? name;
    const waiting = [
      ...(fault === 'overlap' ? [() => deliver(first, next ?? delivery)] : []),
      () => deliver(second, delivery, rename),
      () => deliver(third, delivery),
    ];
    const deliverWaiting = async (): Promise<'continue'> => {
      for (const each of waiting.splice(0)) await each();
      return 'continue';
    };
    pending = { point: POINTS[fault], run: fault.startsWith('crash') ? async () => 'crash' : deliverWaiting };
    await deliver(first, delivery);
    pending = undefined;
    await deliverWaiting();
    for (const owner of [third, second, first]) await deliver(owner, next);
    const untilMs = clock.now() + seconds * 1000;
    if (seconds > 0) await pipeline.runQueues(untilMs, recorder);
    clock.reach(untilMs);
  }
  await pipeline.runQueues(Number.POSITIVE_INFINITY, recorder);

  for (const { tenant = NO_TENANT, target, key, group } of published) {
    keys.push([tenant, `${target} key`, key]);
    if (group !== undefined) keys.push([tenant, 'published group', group]);
  }
  const observedBy = async (owner: string) => {
    const isOwn = ({ tenant = NO_TENANT }: { readonly tenant?: string | undefined }): boolean => tenant === owner;
    return {
      responses: responses.filter(([each]) => each === owner),
      outcomes: outcomes.filter(isOwn),
      journal: await store.read(owner, pipeline.store),
      keys: keys.filter(([each]) => each === owner),
      messages: messages.filter(isOwn),
      published: published.filter(isOwn),
    };
  };
  return { keys, outcomes, observed: await Promise.all(present.map(observedBy)) };
}

/** Checks the property for `numRuns` scripts, or as many as the variable `RUNS` asks for. */
export async function checkIsolation(store: JournalStore, numRuns: number): Promise<void> {
  const seen = new Set<string>();
  await fc.assert(
    fc.asyncProperty(SCRIPTS, async (script) => {
      const owners = [...script.tenants, NO_TENANT];
      const together = await play(store, script, owners);
      for (const [n, owner] of owners.entries()) {
        expect(together.observed[n]).toEqual((await play(store, script, [owner])).observed[0]);
      }
      const shared = together.keys.filter(([owner, kind, key]) =>
        together.keys.some((other) => other[0] !== owner && other[1] === kind && other[2] === key),
      );
      expect(shared).toEqual([]);
      for (const { outcome } of together.outcomes) seen.add(outcome);
    }),
    { numRuns: Number(process.env['RUNS'] ?? numRuns), examples: [[EVERY_KEY]], endOnFailure: true },
  );
  expect([...seen]).toEqual(expect.arrayContaining(['processed', 'duplicate', 'superseded', 'queued', 'parked']));
}
