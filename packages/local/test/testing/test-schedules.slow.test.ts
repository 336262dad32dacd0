import { beforeEach, describe, expect, it, vi } from 'vitest';
import {
  defineSources,
  type EventRule,
  onceConsumer,
  standardWebhooks,
  type Work,
} from '../../../../lambda/oncehook.ts';
import { type TestReceiver, type TestSchedulesOptions, testReceiver, testSchedules } from '../../testing.ts';

interface Body {
  readonly type: string;
  readonly version: number;
  readonly plan: string;
}

const provider = { plan: 'none' };
const changes = (...plans: readonly string[]) =>
  plans.map((plan, version) => ({
    source: 'shop',
    body: { type: version === 0 ? 'created' : 'updated', version, plan },
    occur: () => Object.assign(provider, { plan }),
  }));

const save = async (work: Pick<Work, 'write'>, plan: string) =>
  work.write({ Put: { TableName: 'plans', Item: { id: 'a', plan } } });
const planOf = (receiver: TestReceiver) => receiver.get('plans', { id: 'a' })?.['plan'];
const order = { resource: () => 'a', sequence: ({ body }: { body: Body }) => body.version };
const fetchAndSave: EventRule<Body> = { handle: (_event, work) => save(work, provider.plan) };
const serialized = { ...fetchAndSave, serialize: () => 'a' };

beforeEach(() => {
  const warn = vi.spyOn(console, 'warn').mockReturnValue();
  return () => warn.mockRestore();
});

describe.each(['inline', 'queued'] as const)('testSchedules with %s events', (process) => {
  const run = (rule: EventRule<Body>, more: Partial<TestSchedulesOptions> = {}, consumer?: { handle: unknown }) =>
    testSchedules({
      receiver: () =>
        testReceiver({
          sources: defineSources({ shop: { provider: standardWebhooks(), process, on: { '*': rule } } }),
          consumer,
          tables: { plans: { partitionKey: 'id' } },
        }) as Promise<TestReceiver>,
      events: changes('pro', 'canceled'),
      check: (receiver) => expect(planOf(receiver)).toBe('canceled'),
      ...more,
    });

  it('rejects a handler that fetches the current state and saves it, unless its rule has serialize', async () => {
    await expect(run(fetchAndSave)).rejects.toThrow(
      /event-1 is held before its transaction opens.*event-2 \(updated\): processed.*event-1 \(created\): processed.*'pro' to be 'canceled'/s,
    );
    expect(await run(serialized)).toEqual({ schedules: 14, isSample: false });
  });

  it('finds that race under a rate limit, because a slow attempt still overlaps the next one', async () => {
    await expect(run({ ...fetchAndSave, rateLimit: { perSecond: 1 } })).rejects.toThrow("'pro' to be 'canceled'");
  });

  it('rejects a handler that fetches the current state inside a step, even with serialize', async () => {
    const handle = async (_event: unknown, work: Work) =>
      save(work, await work.step('fetch', async () => provider.plan));

    await expect(run({ ...serialized, handle })).rejects.toThrow('event-1 crashes just before its commit');
  });

  it('rejects a rule with order unless every handler writes the whole state', async () => {
    const more = { events: changes('pro', 'pro'), check: (receiver: TestReceiver) => planOf(receiver) === 'pro' };
    const partial: EventRule<Body> = {
      order,
      handle: async ({ body }, work) => (body.type === 'created' ? save(work, body.plan) : undefined),
    };

    await expect(run(partial, more)).rejects.toThrow(
      /event-2 \(updated\): processed.*event-1 \(created\): superseded/s,
    );
    await expect(run({ order, handle: ({ body }, work) => save(work, body.plan) }, more)).resolves.toBeDefined();
  });

  it("rejects a consumer's effect outside a step", async () => {
    const sent: string[] = [];
    const rule: EventRule<Body> = { handle: async (_event, work) => work.emit('mail', {}) };
    const more = { check: () => sent.splice(0).length === 2 };
    const mail = async () => void sent.push('mail');

    await expect(run(rule, more, onceConsumer(mail))).rejects.toThrow(
      'The consumer of shop#event-1#1 crashes just before',
    );
  });

  it('rejects a step that ignores its idempotency key, and accepts one that passes it', async () => {
    const refunds = new Set<unknown>();
    const refund = async (key: unknown = Symbol()) => void refunds.add(key);
    const check = () => {
      const count = refunds.size;
      refunds.clear();
      return count === 2;
    };

    const ignoresKey: Parameters<typeof run>[0] = { handle: (_event, work) => work.step('refund', () => refund()) };
    expect((await run(ignoresKey, { check, strictSteps: false })).warnings).toEqual([
      expect.stringContaining('after its step "refund"'),
    ]);
    await expect(run(ignoresKey, { check })).rejects.toThrow(
      /event-1 crashes after its step "refund" has made its call, before the result is recorded.*idempotency key/s,
    );
    expect(await run({ handle: (_event, work) => work.step('refund', refund) }, { check, calls: 'ignore' })).toEqual({
      schedules: 20,
      isSample: false,
    });
  });

  it('runs the finally block of a handler that crashes in a step, but starts no further step', async () => {
    let [open, compensations] = [0, 0];
    const handle = async (_event: unknown, work: Work) => {
      open += 1;
      try {
        await work.step('call', async () => {});
      } catch {
        await work.step('compensate', async () => ++compensations);
      } finally {
        open -= 1;
      }
    };

    await run({ handle }, { check: () => expect([open, compensations]).toEqual([0, 0]) });
  });

  it('rejects steps that read a remote value and write it back', async () => {
    let remote = 0;
    const handle = async (_event: unknown, work: Work) => {
      const seen = await work.step('read', async () => remote);
      await work.step('write', async () => {
        remote = seen + 1;
      });
    };
    const check = () => {
      const total = remote;
      remote = 0;
      return total === 2;
    };

    await expect(run({ handle }, { check })).rejects.toThrow('event-1 is held after its step "read" has made its call');
  });

  it('runs a reproducible sample and warns when there are more than maxSchedules', async () => {
    const sample = async (seed: number) => {
      const seen: string[] = [];
      const check = ({ outcomes }: TestReceiver) => seen.push(JSON.stringify(outcomes));
      const result = await run(fetchAndSave, { events: changes(...'abcd'), check, maxSchedules: 8, seed });
      expect([result, seen.length]).toEqual([{ schedules: 8, isSample: true }, 8]);
      return seen;
    };

    const first = await sample(1);

    expect(await sample(1)).toEqual(first);
    expect(await sample(2)).not.toEqual(first);
    expect(console.warn).toHaveBeenCalledWith(expect.stringContaining('a sample of 8 of more than'));
  });

  it.each([
    [{ events: [] }, 'at least one event'],
    [{ events: [{ source: 'shopp', body: {} }] }, 'Unknown source "shopp"'],
    [{ events: [{ source: 'shop', body: '{' }] }, 'events[0] was rejected'],
    [{ receiver: () => ({}) }, 'result of testReceiver()'],
    [{ maxSchedule: 5 }, 'Unknown option'],
  ])('explains the invalid options %j', (more, message) =>
    expect(run(serialized, more as never)).rejects.toThrow(message),
  );
});
