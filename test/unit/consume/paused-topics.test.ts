import { describe, expect, it } from 'vitest';
import type { MessageHandler } from '../../../lambda/authoring/once-consumer.ts';
import { days, hours, seconds, toIso } from '../../../lambda/core/time.ts';
import { onceConsumer, RetryLater } from '../../../lambda/oncehook.ts';
import { aConsumer } from '../../support/flows/a-consumer.ts';
import { sdkError } from '../../support/protocol.ts';

const minutes = (count: number) => seconds(60 * count);

/** A consumer of the topics `ship` and `mail`. `calls` has the ID of each message whose handler ran. */
async function aShop(setup: Parameters<typeof aConsumer>[1] & { readonly perSecond?: number } = {}) {
  const calls: string[] = [];
  const api = { error: undefined as Error | undefined };
  const handle: MessageHandler = async ({ id }) => {
    calls.push(id);
    if (api.error !== undefined) throw api.error;
  };
  const ship = setup.perSecond === undefined ? handle : { handle, rateLimit: { perSecond: setup.perSecond } };
  const c = await aConsumer(onceConsumer({ ship, mail: handle }).handle, setup);
  return {
    ...c,
    calls,
    api,
    pause: (topic = 'ship') => c.inbox.savePause(topic, { by: 'ada', reason: 'outage', at: toIso(c.clock.now()) }),
    resume: (topic = 'ship') => c.inbox.savePause(topic, c.clock.now()),
    ship: (id: string, group?: string) => c.put({ id, topic: 'ship', ...(group !== undefined && { group }) }),
    parkedAs: () => c.ended.flatMap(({ outcome }) => (outcome.kind === 'parked' ? outcome : [])),
  };
}

it.each([
  ['ship', ['mail']],
  ['*', []],
])('a pause of %s runs only %j, and reports no outcome for the others', async (topic, ran) => {
  const c = await aShop();
  await c.pause(topic);
  c.ship('ship');
  c.put({ id: 'mail', topic: 'mail' });

  await c.runFor(hours(30));
  expect([c.calls, c.ended.length]).toEqual([ran, ran.length]);
  await c.resume(topic);
  await c.runFor(minutes(15));

  expect([c.calls.toSorted(), c.queue.waiting, c.queue.deadLetters]).toEqual([['mail', 'ship'], [], []]);
});

it('keeps the order of a FIFO group', async () => {
  const c = await aShop({ isFifo: true });
  await c.pause();
  for (const id of ['1', '2', '3']) await c.runFor(hours(1)).then(() => c.ship(id, 'customer'));

  await c.resume();
  await c.runFor(minutes(6));

  expect(c.calls).toEqual(['1', '2', '3']);
});

it('runs a message within a minute after a pause of a minute', async () => {
  const c = await aShop();
  await c.pause();
  c.ship('1');
  await c.runFor(minutes(1));

  await c.resume();
  await c.runFor(minutes(1));

  expect(c.calls).toEqual(['1']);
});

it('reads the pauses once in 15 seconds', async () => {
  const c = await aShop();
  c.ship('first');
  await c.round();
  await c.pause();

  for (const [id, ms] of [
    ['in time', 14_999],
    ['too late', 1],
  ] as const) {
    c.clock.advance(ms);
    c.ship(id);
    await c.round();
  }

  expect(c.calls).toEqual(['first', 'in time']);
});

it('makes no call while it cannot read the pauses', async () => {
  const c = await aShop();
  c.stage.intercept(({ input }) =>
    JSON.stringify(input).includes('#pauses') ? { before: sdkError('InternalServerError') } : undefined,
  );
  c.ship('1');

  await c.round();
  expect([c.calls, c.kinds()]).toEqual([[], ['store-down']]);
  c.stage.intercept(undefined);
  await c.runFor(minutes(1));

  expect(c.calls).toEqual(['1']);
});

it('parks a message after seven days, before its receives run out, and names the pause', async () => {
  const c = await aShop();
  await c.pause();
  c.ship('1');

  await c.runFor(days(7) - 1000);
  expect(c.queue.deadLetters).toEqual([]);
  await c.runFor(minutes(1));

  expect([c.calls, c.queue.deadLetters.length]).toEqual([[], 1]);
  expect(c.parkedAs()).toMatchObject([
    {
      reason: 'rate-limited',
      error: { name: 'TopicPaused', message: expect.stringMatching(/ada paused.*ship.*outage/) },
    },
  ]);
});

it("keeps a message's slot of a rate limit through a short pause", async () => {
  const c = await aShop({ perSecond: 1 / 3600 });
  for (const id of ['1', '2', '3']) c.ship(id);
  await c.runFor(minutes(1));

  await c.pause();
  await c.runFor(minutes(20));
  await c.resume();
  await c.runFor(hours(2));

  expect(c.calls).toEqual(['1', '2', '3']);
});

it.each([
  [1, 0],
  [13 * 60, 1],
])('after a long pause, slots that are %i minutes apart report %i backlogs of over a day', async (apart, count) => {
  const c = await aShop({ perSecond: 1 / (60 * apart) });
  await c.pause();
  for (const id of ['1', '2', '3']) c.ship(id);
  await c.runFor(hours(30));

  await c.resume();
  await c.runFor(minutes(30));

  expect(c.ended.filter(({ outcome }) => outcome.isLasting === true)).toHaveLength(count);
});

it.each([
  [23, 'processed'],
  [24, 'parked'],
])('a message that crashed before a pause of %i hours is %s, because its call may have acted', async (count, kind) => {
  const started = Promise.withResolvers<void>();
  let calls = 0;
  const c = await aConsumer(async () => {
    if (++calls === 1) await new Promise(() => started.resolve());
  });
  c.put();
  void c.round();
  await started.promise;
  await c.inbox.savePause('*', { by: 'ada', reason: 'outage', at: toIso(c.clock.now()) });
  await c.runFor(hours(count));

  await c.inbox.savePause('*', c.clock.now());
  await c.runFor(minutes(15));

  expect([c.kinds(), calls]).toEqual([[kind], kind === 'parked' ? 1 : 2]);
});

describe('a message that failed before the pause', () => {
  async function aFailedMessage(pausedFor: number, retryFor = hours(1), error: Error = new Error('503')) {
    const c = await aShop({ options: { retryFor } });
    c.api.error = error;
    c.ship('1');
    await c.runFor(minutes(1));
    await c.pause();
    await c.runFor(seconds(15));
    const before = c.calls.length;
    await c.runFor(pausedFor);
    expect(c.calls).toHaveLength(before);
    await c.resume();
    return c;
  }

  it('has the rest of its retry period afterward, and no more', async () => {
    const c = await aFailedMessage(hours(5));

    await c.runFor(minutes(55));
    expect(c.parkedAs()).toEqual([]);
    await c.runFor(minutes(12));

    expect(c.parkedAs()).toMatchObject([{ reason: 'retry-period-ended', error: { message: '503' } }]);
  });

  it('does not count the pause as a lasting failure', async () => {
    const c = await aFailedMessage(hours(5));
    const hasLasted = () => c.ended.some(({ outcome }) => outcome.isLasting === true);

    await c.runFor(minutes(25));
    expect(hasLasted()).toBe(false);
    await c.runFor(minutes(35));

    expect(hasLasted()).toBe(true);
  });

  it.each([
    [23, 'processed'],
    [24, 'parked'],
  ])('after a pause of %i hours is %s, because its call may have had an idempotency key', async (count, kind) => {
    const c = await aFailedMessage(hours(count), hours(20));
    const before = c.calls.length;
    c.api.error = undefined;

    await c.runFor(minutes(15));

    expect([c.kinds().at(-1), c.calls.length - before]).toEqual([kind, kind === 'parked' ? 0 : 1]);
  });

  it('uses none of its 24 hours of RetryLater', async () => {
    const c = await aFailedMessage(hours(30), hours(20), new RetryLater(600, 'not ready'));

    await c.runFor(hours(23));

    expect([c.parkedAs(), c.kinds().at(-1)]).toEqual([[], 'retry-later']);
  });
});
