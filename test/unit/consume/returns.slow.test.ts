import { describe, expect, it } from 'vitest';
import type { ConsumerOptions } from '../../../lambda/authoring/once-consumer.ts';
import { hours } from '../../../lambda/core/time.ts';
import { RetryLater } from '../../../lambda/oncehook.ts';
import { aConsumer } from '../../support/flows/a-consumer.ts';
import { T0 } from '../../support/manual-clock.ts';
import { sdkError } from '../../support/protocol.ts';

const MINUTE = 60_000;
const HOUR = 60 * MINUTE;

/** A consumer whose API throws `api.error` for the messages that `api.fails` selects. */
async function anOutage(options: ConsumerOptions = { retryFor: hours(20) }, isFifo = false) {
  const api = { error: new Error('down'), fails: (_id: string) => true };
  const runs: { readonly id: string; readonly atMs: number }[] = [];
  const hooks: string[] = [];
  const c = await aConsumer(
    async ({ id }) => {
      runs.push({ id, atMs: c.clock.now() - T0 });
      if (api.fails(id)) throw api.error;
    },
    { isFifo, options: { ...options, onOutcome: (_event, { kind }) => void hooks.push(kind) } },
  );
  const runsOf = (id: string): number[] => runs.filter((run) => run.id === id).map(({ atMs }) => atMs);
  return { ...c, api, runs, runsOf, hooks };
}

/** The seconds at which a message that keeps failing is attempted, with the jitter of these tests. */
const SCHEDULE_MS = [0, 15, 45, 105, 225, 465, 945, 1905, 3705, 5505].map((seconds) => seconds * 1000);

describe('a waiting message', () => {
  it('returns every five minutes, and is attempted only on its schedule', async () => {
    const { put, runFor, queue, runsOf, kinds, hooks } = await anOutage();
    put({ id: 'a' });

    await runFor(100 * MINUTE);

    expect(Math.max(...queue.hides.map(({ ms }) => ms))).toBe(5 * MINUTE);
    expect(runsOf('a')).toEqual(SCHEDULE_MS);
    expect([kinds(), hooks]).toEqual([SCHEDULE_MS.map(() => 'failed'), SCHEDULE_MS.map(() => 'failed')]);
  });

  it('costs one read, besides that of the paused topics, when it returns before it is due', async () => {
    const { put, runFor, stage } = await anOutage();
    put();
    await runFor(32 * MINUTE);
    const before = stage.calls.length;

    await runFor(5 * MINUTE);

    expect(stage.calls.slice(before).map(({ name }) => name)).toEqual(['GetItemCommand', 'GetItemCommand']);
  });

  it('shares one schedule with its copy', async () => {
    const { put, runFor, runs } = await anOutage();
    put();
    put();

    await runFor(2 * HOUR);

    expect(runs.filter(({ atMs }) => atMs > HOUR)).toHaveLength(2);
  });

  it('keeps its schedule if DynamoDB fails during a return', async () => {
    const { put, runFor, stage, runsOf } = await anOutage();
    put({ id: 'a' });
    await runFor(32 * MINUTE);
    stage.intercept(() => ({ before: sdkError('InternalServerError') }));
    await runFor(6 * MINUTE);
    stage.intercept(undefined);

    await runFor(62 * MINUTE);

    expect(runsOf('a').map((ms) => ms - (ms % 1000))).toEqual(SCHEDULE_MS);
  });

  it('stays within the receive limit through the longest postponement and the longest retryFor', async () => {
    const { put, runFor, api, queue } = await anOutage({ retryFor: hours(72) });
    put();
    api.error = new RetryLater(750, 'not yet');
    await runFor(71 * HOUR);
    api.error = new Error('down');

    await runFor(74 * HOUR);

    expect(queue.deadLetters).toMatchObject([{ by: 'consumer', attributes: { reason: 'retry-period-ended' } }]);
  });

  it('does not use up the receives of the messages that share its FIFO batch', async () => {
    const { put, runFor, queue } = await anOutage({ retryFor: hours(20) }, true);
    for (const id of ['a', 'b', 'c', 'd', 'e']) put({ id, group: 'acct-1' });

    await runFor(101 * HOUR);

    expect(queue.deadLetters.map(({ by, attributes }) => [attributes['id'], by])).toEqual(
      ['a', 'b', 'c', 'd', 'e'].map((id) => [id, 'consumer']),
    );
  });
});

describe('an early retry', () => {
  /** The message `old` is next due after 61:45. At 33 minutes, `new` fails once and then succeeds. */
  async function aRecovery(topic: string, stillFails: (id: string) => boolean = () => false) {
    const c = await anOutage();
    c.put({ id: 'old', topic: 'mail' });
    await c.runFor(33 * MINUTE);
    c.put({ id: 'new', topic });
    await c.runFor(1000);
    c.api.fails = stillFails;
    return c;
  }

  it.each([
    ['follows the recovery of its topic', 'mail', [SCHEDULE_MS[7], 1905_000 + 5 * MINUTE]],
    ['does not follow the recovery of another topic', 'sms', [SCHEDULE_MS[6], SCHEDULE_MS[7]]],
  ])('%s', async (_, topic, expected) => {
    const { runFor, runsOf } = await aRecovery(topic);

    await runFor(6 * MINUTE);

    expect(runsOf('old').slice(-2)).toEqual(expected);
  });

  it('is followed by a scheduled attempt if it fails, although other messages keep recovering', async () => {
    const { put, runFor, runsOf, runs } = await aRecovery(
      'mail',
      (id) => id === 'old' || runs.filter((run) => run.id === id).length === 1,
    );

    for (let n = 0; n < 6; n += 1) {
      await runFor(5 * MINUTE);
      put({ id: `flaky-${n}`, topic: 'mail' });
    }

    expect(runsOf('old').slice(8)).toEqual([1905_000 + 5 * MINUTE]);
  });

  it('does not cut RetryLater short', async () => {
    const { put, runFor, api, runsOf } = await anOutage();
    api.error = new RetryLater(1800, 'not yet');
    put({ id: 'old' });
    await runFor(1000);
    api.error = new Error('down');
    put({ id: 'new' });
    await runFor(1000);
    api.fails = () => false;

    await runFor(HOUR);

    expect(runsOf('old')).toEqual([0, 30 * MINUTE]);
  });
});
