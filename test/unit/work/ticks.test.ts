import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { createTelemetry } from '../../../lambda/adapters/telemetry/telemetry.ts';
import { hours, toIso } from '../../../lambda/core/time.ts';
import { definePreset, defineSources, Permanent, schedule } from '../../../lambda/oncehook.ts';
import { aClock, clockEvery, ruleMessage } from '../../support/history/a-clock.ts';
import { createReceiver, DEAD_LETTERS, EVENTS } from '../../support/receiver.ts';
import { collectWrittenLines } from '../../support/written-lines.ts';

const MIDNIGHT = '2026-12-01T00:00:00.000Z';

const broken = () => Promise.reject(new Permanent('broken'));

describe("a rule's message", () => {
  it('of version 1 is applied under its time, rounded down to the interval', async () => {
    const system = await aClock();

    system.queues.put(EVENTS, readFileSync('test/golden/messages/tick-v1.json', 'utf8'));
    await system.workAll();

    expect(await system.counts()).toEqual({ [MIDNIGHT]: 1 });
    expect(await system.json('events list')).toMatchObject([{ eventId: MIDNIGHT, type: 'tick', status: 'processed' }]);
  });

  it('is applied once if the rule fires twice, or late', async () => {
    const system = await aClock();

    for (const time of ['00:00:00', '00:00:00', '00:59:59']) system.fire(`2026-12-01T${time}Z`);
    await system.workAll();

    expect(await system.counts()).toEqual({ [MIDNIGHT]: 1 });
    expect(system.finalOutcomes().map(({ kind }) => kind)).toEqual(['processed', 'duplicate', 'duplicate']);
  });

  it('stays in the queue until its envelope is queued', async () => {
    const system = await aClock();
    system.fire(MIDNIGHT);
    system.queues.before = (_url, command) => {
      if (command === 'SendMessageCommand') throw new Error('unavailable');
    };
    expect(await system.work()).toBe('keep');

    system.queues.before = () => {};
    system.clock.advance(hours(1));
    await system.workAll();

    expect(await system.counts()).toEqual({ [MIDNIGHT]: 1 });
  });

  it('is applied once if the worker is killed after it has queued the envelope', async () => {
    const system = await aClock();
    system.fire(MIDNIGHT);
    const remove = system.queues.delete;
    system.queues.delete = () => {};
    await system.work();

    system.queues.delete = remove;
    system.clock.advance(hours(1));
    await system.workAll();

    expect(await system.counts()).toEqual({ [MIDNIGHT]: 1 });
    expect(system.finalOutcomes().map(({ kind }) => kind)).toEqual(['processed', 'duplicate']);
  });

  it('keeps its own time through a pause in which the interval changes', async () => {
    const system = await aClock();
    expect((await system.run('pause --reason test --yes')).code).toBe(0);
    for (const minute of ['00', '05', '10']) system.fire(`2026-12-01T00:${minute}:07Z`, 5);

    system.clock.advance(hours(30));
    system.deploySources(clockEvery(1440));
    expect((await system.run('resume')).code).toBe(0);
    await system.workAll();

    const times = ['00', '05', '10'].map((minute) => [`2026-12-01T00:${minute}:00.000Z`, 1]);
    expect(await system.counts()).toEqual(Object.fromEntries(times));
  });
});

describe("a tick's metrics", () => {
  const lines = collectWrittenLines();

  it('count one received event, which is what Quiet watches', async () => {
    const telemetry = createTelemetry('Test', 'events-queue');
    const receiver = await createReceiver(clockEvery(60), {}, undefined, undefined, { telemetry });

    receiver.queues.put(EVENTS, ruleMessage(MIDNIGHT));
    await receiver.workAll();

    const received = lines.map((line) => JSON.parse(line)).filter((line) => 'Received' in line);
    expect(received).toMatchObject([{ source: 'clock', Received: 1 }]);
  });
});

describe('a message that is sent by hand', () => {
  it('has the time at which it was sent, and does not replace the scheduled tick', async () => {
    const system = await aClock();
    system.clock.advance(1234);

    system.queues.put(EVENTS, '{ "source": "clock", "tick": 1 }');
    system.fire(MIDNIGHT);
    system.clock.advance(hours(1));
    await system.workAll();

    expect(await system.counts()).toEqual({ [MIDNIGHT]: 1, '2026-12-01T00:00:01.234Z': 1 });
  });

  it('applies a cleared tick, as `inbox clear` advises', async () => {
    const system = await aClock();
    system.deploySources(defineSources({ clock: { provider: schedule({ everyMinutes: 60 }), on: { tick: broken } } }));
    system.fire(MIDNIGHT);
    await system.workAll();
    await system.run(`dlq discard --id ${MIDNIGHT} --reason mistake --yes`);
    system.deploySources(clockEvery(60));

    const { printed, notes } = await system.run(`inbox clear clock ${MIDNIGHT} --reason mistake --yes`);
    system.queues.put(EVENTS, /\{"tick".*\}/.exec([...printed, notes].join('\n'))?.[0] ?? '');
    await system.workAll();

    expect(await system.counts()).toEqual({ [MIDNIGHT]: 1 });
  });

  it.each(['clokc', 'shop'])('is parked if it names %s, which is no schedule', async (source) => {
    const system = await aClock();

    system.queues.put(EVENTS, JSON.stringify({ tick: 1, source }));
    await system.workAll();

    expect(system.parked()).toMatchObject([{ source, parked: { reason: 'unknown-source' } }]);
  });

  it.each([
    ['{"tick":2,"source":"clock"}', 'an unknown version'],
    ['{"tick":1}', 'no string in source'],
    ['{"tick":1,"source":"clock/acme"}', 'an invalid source'],
    ['{"tick":1,"source":"clock","body":[]}', 'no object in body'],
    ['{"tick":1,"source":"clock","body":{"time":"2026-12-01 06:00"}}', 'no time such as'],
    ['{"tick":1,"source":"clock","firedAt":"2026-12-01T00:00:00Z"}', 'no whole number in everyMinutes'],
    ['{"tick":1,"source":"clock","firedAt":"2026-12-01T00:00:00Z","everyMinutes":0}', 'no interval'],
    ['{"tick":1,', 'no JSON'],
  ])('%s is kept, and the log says that it has %s', async (body, problem) => {
    const system = await aClock();

    system.queues.put(EVENTS, body);

    expect(await system.work()).toBe('keep');
    expect(system.logged).toMatchObject([{ reason: expect.stringContaining(problem) }]);
  });
});

describe('messages that SQS dead-letters while the worker cannot load', () => {
  async function anOutage() {
    const system = await aClock();
    const times: string[] = [];
    for (let n = 0; n < 59; n += 1) {
      times.push(toIso(system.clock.now()));
      system.queues.put(DEAD_LETTERS, ruleMessage(new Date(system.clock.now() + 9000).toISOString(), 5));
      system.clock.advance(300_000);
    }
    system.clock.advance(17);
    times.push(toIso(system.clock.now()));
    system.queues.put(DEAD_LETTERS, '{"tick":1,"source":"clock","body":{"hours":240}}');
    system.clock.advance(hours(24));
    return { system, times };
  }

  it('are listed as ticks, and one redrive applies each once under its original time', async () => {
    const { system, times } = await anOutage();

    const listed = await system.json('dlq list --limit 100');
    const { code } = await system.run('dlq redrive --all --yes');
    const envelopes = system.queued();
    await system.workAll();

    expect(listed).toMatchObject(times.map((eventId) => ({ source: 'clock', eventId, kind: 'event' })));
    expect([code, envelopes.map(({ eventId }) => eventId).toSorted()]).toEqual([0, times]);
    expect(await system.counts()).toEqual(Object.fromEntries(times.map((time) => [time, 1])));
    expect(await system.json('dlq list')).toEqual([]);
  });

  it('stay parked if their schedule is gone', async () => {
    const { system, times } = await anOutage();
    system.removeSource('clock');

    expect(await system.run('dlq redrive --all --yes')).toMatchObject({ code: 0 });
    await system.workAll();

    const listed = await system.json('dlq list --limit 100');
    expect(listed.map(({ eventId, reason }) => `${eventId} ${reason}`).toSorted()).toEqual(
      times.map((time) => `${time} unknown-source`),
    );
  });
});

it('runs an event of a hand-built clock that was queued before its source became a schedule', async () => {
  const system = await aClock();
  const ran: string[] = [];
  const on = { 'catch-up': async ({ id }: { id: string }) => void ran.push(id) };
  const provider = definePreset({
    name: 'clock',
    scheme: { kind: 'token', header: 'x-clock-token', secret: { encoding: 'utf8', minKeyBytes: 16 } },
    id: [{ json: ['id'] }],
    type: [[{ json: ['type'] }]],
    eventTime: { from: { json: ['time'] }, unit: 'iso8601' },
    deadlineSeconds: 5,
    retryHorizonHours: 24,
    redelivers: true,
  });
  system.deploySources(defineSources({ clock: { provider, on } }));
  await system.deliver('check-1', 'catch-up', { time: MIDNIGHT }, 'clock');

  const converted = { provider: schedule({ everyMinutes: 60 }), on: { ...on, tick: on['catch-up'] } };
  system.deploySources(defineSources({ clock: converted }));
  await system.workAll();

  expect(ran).toEqual(['check-1']);
});
