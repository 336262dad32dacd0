import { describe, expect, it } from 'vitest';
import type { InvocationResult } from '../../functions/invocation.ts';
import type { Timers } from '../../functions/timers.ts';
import { startSchedule } from '../../mappings/schedule.ts';
import { A_LOCATION } from '../fixtures/a-template.ts';

const RULE = 'arn:aws:events:us-east-1:000000000000:rule/Oncehook-dev-EveryMinute';

/** Fake timers that advance only when `pass` is called. */
function manualTimers(): Timers & { pass(ms: number): Promise<void>; now: () => number } {
  let now = 0;
  let waiting: { readonly at: number; readonly run: () => void }[] = [];
  return {
    now: () => now,
    after(ms, run) {
      const wait = { at: now + ms, run };
      waiting.push(wait);
      return () => {
        waiting = waiting.filter((each) => each !== wait);
      };
    },
    async pass(ms) {
      now += ms;
      const due = waiting.filter(({ at }) => at <= now);
      waiting = waiting.filter(({ at }) => at > now);
      for (const { run } of due) run();
      await new Promise((resolve) => setImmediate(resolve));
    },
  };
}

function start({ isAutomatic = true, maxRetries = 0, input = undefined as string | undefined, fails = false } = {}) {
  const timers = manualTimers();
  const payloads: string[] = [];
  const result: InvocationResult = fails ? { kind: 'timed-out' } : { kind: 'returned', payload: 'null' };
  const schedule = startSchedule(
    {
      logicalId: 'EveryMinute',
      ruleArn: RULE,
      functionKey: 'sweep',
      functionName: 'Oncehook-dev-Sweep',
      everyMs: 60_000,
      input,
      maxRetries,
    },
    {
      location: A_LOCATION,
      invoke: async (_, payload) => {
        payloads.push(payload);
        return result;
      },
      sendToQueue: () => Promise.reject(new Error('this rule has no queue')),
      isAutomatic,
      now: timers.now,
      timers,
    },
  );
  return { schedule, timers, payloads };
}

describe('a schedule', () => {
  it('invokes the function with EventBridge’s scheduled event', async () => {
    const { schedule, payloads } = start();

    expect(await schedule.fire()).toEqual({ kind: 'returned', payload: 'null' });

    expect(payloads.map((payload) => JSON.parse(payload))).toEqual([
      {
        version: '0',
        id: expect.any(String),
        'detail-type': 'Scheduled Event',
        source: 'aws.events',
        account: '000000000000',
        time: '1970-01-01T00:00:00Z',
        region: 'us-east-1',
        resources: [RULE],
        detail: {},
      },
    ]);
  });

  it('passes the target’s constant input instead of the event', async () => {
    const { schedule, payloads } = start({ input: '{"a":1}' });

    await schedule.fire();

    expect(payloads).toEqual(['{"a":1}']);
  });

  it('runs once per interval until it is stopped', async () => {
    const { schedule, timers, payloads } = start();

    await timers.pass(59_999);
    expect(payloads).toHaveLength(0);
    await timers.pass(1);
    await timers.pass(60_000);
    expect(payloads).toHaveLength(2);
    schedule.stop();
    await timers.pass(60_000);
    expect(payloads).toHaveLength(2);
  });

  it("queues a source's tick a second after each multiple of its interval", async () => {
    const timers = manualTimers();
    await timers.pass(45_000);
    const sent: string[] = [];
    const rule = { logicalId: 'Clock', ruleArn: RULE, functionKey: '', functionName: '', maxRetries: 0 };
    startSchedule(
      { ...rule, queueName: 'events', everyMs: 60_000, input: '{"firedAt":<time>}' },
      {
        location: A_LOCATION,
        invoke: () => Promise.reject(new Error('a tick invokes no function')),
        sendToQueue: async (queue, body) => void sent.push(`${queue} ${body}`),
        isAutomatic: true,
        now: timers.now,
        timers,
      },
    );

    for (let second = 0; second < 120; second += 1) await timers.pass(1000);

    expect(sent).toEqual(['events {"firedAt":"1970-01-01T00:01:01Z"}', 'events {"firedAt":"1970-01-01T00:02:01Z"}']);
  });

  it('does not run on a timer when automatic runs are disabled', async () => {
    const { timers, payloads } = start({ isAutomatic: false });

    await timers.pass(600_000);

    expect(payloads).toEqual([]);
  });

  it('retries a failed run with the same event, up to maxRetries', async () => {
    const { schedule, timers, payloads } = start({ fails: true, maxRetries: 1 });

    await timers.pass(60_000);
    expect(payloads).toHaveLength(1);
    await timers.pass(60_000);
    expect(payloads).toHaveLength(3);
    expect(payloads.filter((payload) => payload === payloads[0])).toHaveLength(2);
    schedule.stop();
  });
});
