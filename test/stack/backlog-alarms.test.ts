/** Runs backlogs through the functions, and evaluates the synthesized alarms on the metrics that SQS would report. */
import { describe, expect, it } from 'vitest';
import { createTelemetry } from '../../lambda/adapters/telemetry/telemetry.ts';
import { days, hours, seconds } from '../../lambda/core/time.ts';
import { defineSources, hmac } from '../../lambda/oncehook.ts';
import type { Metric, MetricValue } from '../../packages/local/services/monitoring/metric.ts';
import { measureQueue } from '../../packages/local/services/sqs/queue-metrics.ts';
import { firesAt, resolvedAlarms } from '../support/alarm-over-time.ts';
import { createTestSystem, HISTORY_QUEUE } from '../support/history/test-system.ts';
import { createReceiver, DEAD_LETTERS, EVENTS, type Receiver } from '../support/receiver.ts';
import { valuesIn } from '../support/shown-metrics.ts';
import { aStack } from '../support/stack/a-stack.ts';
import { collectWrittenLines } from '../support/written-lines.ts';

const built = aStack({ context: { history: true } });
const { stack } = built;
const alarms = resolvedAlarms(built);
const [MINUTE, HALF_HOUR] = [seconds(60), seconds(1800)];
/** The queues, by a part of their names. */
const QUEUES = {
  History: HISTORY_QUEUE,
  DeadLetters: DEAD_LETTERS,
  outbox: 'https://sqs.test/1/outbox',
  events: EVENTS,
};
const written = collectWrittenLines();

/** Samples a receiver's queues and log lines while its clock advances. */
function watch({ clock, queues }: Pick<Receiver, 'clock' | 'queues'>) {
  const sample = () => ({
    atMs: clock.now(),
    lines: written.splice(0).map((line) => JSON.parse(line)),
    messages: new Map(Object.values(QUEUES).map((url) => [url, queues.messages(url)])),
  });
  const samples: ReturnType<typeof sample>[] = [];

  const valuesOf = (metric: Metric): readonly MetricValue[] =>
    samples.flatMap(({ atMs, lines, messages }, n) => {
      const { QueueName: name } = metric.dimensions;
      if (name === undefined) return valuesIn(lines, metric).map(({ value }) => ({ atMs, value }));
      const [, url = EVENTS] = Object.entries(QUEUES).find(([part]) => name.includes(part)) ?? [];
      const [before = [], now = []] = [samples[n - 1]?.messages.get(url), messages.get(url)];
      if (metric.name === 'NumberOfMessagesDeleted')
        return [{ atMs, value: before.filter(({ id }) => !now.some((each) => each.id === id)).length }];
      const measured = now.map(({ sentAt, visibleAt, receives }) => ({
        sentAtMs: sentAt,
        visibleAtMs: visibleAt,
        receives,
      }));
      return [{ atMs, value: measureQueue(metric.name, measured, atMs) ?? Number.NaN }];
    });

  return {
    async pass(duration: number, step: number, act: () => unknown = () => {}): Promise<void> {
      for (let elapsed = 0; elapsed < duration; elapsed += step) {
        clock.advance(step);
        await act();
        samples.push(sample());
      }
    },
    fires(name: string): boolean {
      const alarm = alarms.get(name);
      if (alarm === undefined) throw new Error(`there is no alarm ${name}`);
      return firesAt(alarm, valuesOf, clock.now());
    },
  };
}

describe('EventsDlqAge', () => {
  it('fires after a week, although the DLQ was listed three times, and clears once it is empty', async () => {
    const h = await createTestSystem({ isOff: true });
    const { pass, fires } = watch(h);
    await h.deliver('e1', 'broken');
    for (let n = 0; n < 3; n += 1) h.queues.receive(DEAD_LETTERS, 0);

    await pass(days(7) - hours(1), HALF_HOUR);
    expect(fires('EventsDlqAge')).toBe(false);
    await pass(hours(1), HALF_HOUR);
    expect(fires('EventsDlqAge')).toBe(true);
    h.redrive();
    await pass(hours(1), HALF_HOUR);
    expect(fires('EventsDlqAge')).toBe(false);
  });
});

describe('EventsQueueRetention', () => {
  it('fires a week into a pause that began after three receives of a message', async () => {
    const h = await createTestSystem({ isOff: true });
    const { pass, fires } = watch(h);
    await h.deliver('e1', 'paid', {}, 'queued');
    for (let n = 0; n < 3; n += 1) h.queues.receive(EVENTS, 0);

    await pass(days(7) - hours(1), HALF_HOUR);
    expect(fires('EventsQueueRetention')).toBe(false);
    await pass(hours(1), HALF_HOUR);
    expect(fires('EventsQueueRetention')).toBe(true);
  });

  it('stays quiet for a queue that has messages in every hour and is drained in between', async () => {
    const { queues, clock } = await createTestSystem({ isOff: true });
    const { pass, fires } = watch({ queues, clock });

    await pass(days(8), HALF_HOUR, () => {
      const [message] = queues.messages(EVENTS);
      return message === undefined ? queues.put(EVENTS, '{}') : queues.delete(EVENTS, message.id);
    });

    expect(fires('EventsQueueRetention')).toBe(false);
  });
});

describe('OutboxUnread', () => {
  /** Whether it fires after `minutes`. Each metric of the outbox queue has one value for each minute, or no data. */
  function firesAfter(minutes: number, metrics: Readonly<Record<string, (minute: number) => number | undefined>>) {
    const valuesOf = ({ name, dimensions }: Metric): readonly MetricValue[] =>
      Array.from({ length: minutes }, (_, n) => n + 1).flatMap((minute) => {
        const value = dimensions['QueueName']?.includes('outbox') ? metrics[name]?.(minute) : undefined;
        return value === undefined ? [] : [{ atMs: minute * MINUTE, value }];
      });
    return firesAt(alarms.get('OutboxUnread') ?? expect.fail('there is no alarm'), valuesOf, minutes * MINUTE);
  }
  const waiting = { ApproximateNumberOfMessagesVisible: (): number => 3 };

  it('fires when messages have waited for an hour without a reader, and clears when one starts', () => {
    const withReader = { ...waiting, NumberOfMessagesReceived: (minute: number) => (minute > 60 ? 1 : 0) };

    expect([firesAfter(55, waiting), firesAfter(60, waiting)]).toEqual([false, true]);
    expect([firesAfter(60, withReader), firesAfter(61, withReader)]).toEqual([true, false]);
  });

  it.each([
    ['a queue without a reader or messages', { ApproximateNumberOfMessagesVisible: (): number => 0 }],
    ['a FIFO group behind a message that is retried', { ...waiting, NumberOfEmptyReceives: () => 15 }],
    ['a backlog behind a rate limit', { ...waiting, NumberOfMessagesReceived: () => 60 }],
    [
      'a reader that runs every half hour',
      { ...waiting, NumberOfMessagesReceived: (n: number) => Number(n % 30 === 0) },
    ],
  ])('stays quiet for 20 hours for %s', (_case, metrics) => {
    for (const hour of [1, 2, 20]) expect(firesAfter(hour * 60, metrics)).toBe(false);
  });

  it("stays quiet while a paused worker's events wait", async () => {
    const { queues, clock } = await createTestSystem({ isOff: true });
    const { pass, fires } = watch({ queues, clock });
    queues.put(EVENTS, '{}');

    await pass(hours(2), MINUTE);

    expect([fires('EventsQueueAge'), fires('OutboxUnread')]).toEqual([true, false]);
  });
});

describe('OutboxQueueRetention', () => {
  it('fires when a message has not been read for a week, and clears once it is', async () => {
    const { queues, clock } = await createTestSystem({ isOff: true });
    const { pass, fires } = watch({ queues, clock });
    queues.put(QUEUES.outbox, '{}');

    await pass(days(7) - hours(1), HALF_HOUR);
    expect(fires('OutboxQueueRetention')).toBe(false);
    await pass(hours(1), HALF_HOUR);
    expect(fires('OutboxQueueRetention')).toBe(true);
    queues.receive(QUEUES.outbox, hours(1));
    await pass(HALF_HOUR, HALF_HOUR);
    expect(fires('OutboxQueueRetention')).toBe(false);
  });
});

describe('EventsQueueAge', () => {
  it('fires throughout an outage that lasts over an hour, and clears after it', async () => {
    let isDown = true;
    const paid = async (): Promise<void> => {
      if (isDown) throw new Error('the API is down');
    };
    const provider = hmac({ header: 'x-signature', id: '$.id', type: '$.type', redelivers: true });
    const sources = defineSources({ shop: { provider, retryFor: hours(20), on: { paid } } });
    const telemetry = createTelemetry(`Oncehook/${stack.stackName}`, 'events-queue');
    const receiver = await createReceiver(sources, { shop: ['s'] }, undefined, undefined, { telemetry });
    const { pass, fires } = watch(receiver);
    await receiver.sendSigned('shop', { body: JSON.stringify({ id: 'e1', type: 'paid' }) });

    await pass(59 * MINUTE, MINUTE, receiver.workAll);
    expect(fires('EventsQueueAge')).toBe(false);
    for (let n = 0; n < 12; n += 1) {
      await pass(7 * MINUTE, MINUTE, receiver.workAll);
      expect(fires('EventsQueueAge')).toBe(true);
    }
    isDown = false;
    await pass(90 * MINUTE, MINUTE, receiver.workAll);
    expect(fires('EventsQueueAge')).toBe(false);
  });

  it('fires an hour into a pause, when the worker reports nothing', async () => {
    const h = await createTestSystem({ isOff: true });
    const { pass, fires } = watch(h);
    await h.deliver('e1', 'paid', {}, 'queued');

    await pass(59 * MINUTE, MINUTE);
    expect(fires('EventsQueueAge')).toBe(false);
    await pass(MINUTE, MINUTE);
    expect(fires('EventsQueueAge')).toBe(true);
  });
});

describe('HistoryBacklog', () => {
  it('fires once history writes have failed for 15 minutes, and clears when they succeed', async () => {
    const h = await createTestSystem();
    const { pass, fires } = watch(h);
    const work = () => h.workAll(HISTORY_QUEUE);
    h.setOutage(true);
    await h.deliver('e1');

    await pass(10 * MINUTE, MINUTE, work);
    expect(fires('HistoryBacklog')).toBe(false);
    await pass(5 * MINUTE, MINUTE, work);
    expect(fires('HistoryBacklog')).toBe(true);
    h.setOutage(false);
    await pass(hours(1), MINUTE, work);
    expect(fires('HistoryBacklog')).toBe(false);
  });

  it('fires once a backlog has drained slowly for 15 minutes', async () => {
    const { queues, clock } = await createTestSystem();
    const { pass, fires } = watch({ queues, clock });
    const ids = Array.from({ length: 40 }, () => queues.put(HISTORY_QUEUE, '{}'));
    const finishOne = () => queues.delete(HISTORY_QUEUE, ids.shift() ?? '');

    await pass(10 * MINUTE, MINUTE, finishOne);
    expect(fires('HistoryBacklog')).toBe(false);
    await pass(5 * MINUTE, MINUTE, finishOne);
    expect(fires('HistoryBacklog')).toBe(true);
  });

  it('fires while a throttled table accepts one of 400 retried writes a minute', async () => {
    const { queues, clock } = await createTestSystem();
    const { pass, fires } = watch({ queues, clock });
    const ids = Array.from({ length: 400 }, () => queues.put(HISTORY_QUEUE, '{}'));

    await pass(HALF_HOUR, MINUTE, () => {
      for (const _ of ids) queues.receive(HISTORY_QUEUE, MINUTE);
      queues.delete(HISTORY_QUEUE, ids.shift() ?? '');
    });

    expect(fires('HistoryBacklog')).toBe(true);
  });

  it('stays quiet while large batches keep passing through the history queue', async () => {
    const { queues, clock } = await createTestSystem();
    const { pass, fires } = watch({ queues, clock });

    await pass(20 * MINUTE, MINUTE, () => {
      for (const { id } of queues.messages(HISTORY_QUEUE)) queues.delete(HISTORY_QUEUE, id);
      queues.put(HISTORY_QUEUE, '{}');
    });

    expect(fires('HistoryBacklog')).toBe(false);
  });
});
