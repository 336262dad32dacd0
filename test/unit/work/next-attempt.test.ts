import { describe, expect, it } from 'vitest';
import { createInboxStore } from '../../../lambda/adapters/dynamodb/inbox-store.ts';
import { epochMs, plus, seconds } from '../../../lambda/core/time.ts';
import { RetryLater } from '../../../lambda/oncehook.ts';
import { retryDelay } from '../../../lambda/process/retry-delay.ts';
import { TABLES } from '../../support/config.ts';
import { createMemoryStage } from '../../support/dynamodb-stage.ts';
import { anEvent } from '../../support/events.ts';
import { createProtocol } from '../../support/protocol.ts';
import { EVENTS, type Receiver } from '../../support/receiver.ts';
import { boom, event, make, send } from './a-worker.ts';

const nextAttemptOf = async ({ stage }: Receiver, key: string) =>
  (await createInboxStore(stage.client, TABLES).read(key))?.nextAttemptAt;
const dueAt = ({ queues }: Receiver) => queues.messages(EVENTS)[0]?.visibleAt;

describe("the next attempt's time on the inbox row", () => {
  it.each([
    ['a failure', boom],
    ['RetryLater', () => new RetryLater(90, 'not yet')],
  ])("is the time at which the worker's message becomes visible again after %s", async (_, error) => {
    const receiver = await make(error);
    await send(receiver);

    await receiver.work();

    expect(dueAt(receiver)).toBeGreaterThan(receiver.clock.now());
    expect(await nextAttemptOf(receiver, 'queued#e1')).toBe(dueAt(receiver));
  });

  it('is when the queued message is due after an inline failure', async () => {
    const receiver = await make(boom);

    await receiver.sendSigned('inline', { body: event('e1') });

    expect(dueAt(receiver)).toBeGreaterThan(receiver.clock.now());
    expect(await nextAttemptOf(receiver, 'inline#e1')).toBe(dueAt(receiver));
  });
});

describe('the retry delay for a response with Retry-After', () => {
  const now = epochMs(1_700_000_000_000);
  const delays = (asked: number, more = {}): number[] =>
    Array.from({ length: 120 }, (_, n) =>
      retryDelay(
        { clock: { now: () => now }, chance: { random: () => (n + 0.25) / 120 }, retryAfterSeconds: 0 },
        { rule: undefined, caller: { kind: 'worker', receives: 1 } },
        { kind: 'failed', attempt: 1, error: { name: 'Error', message: '' }, retryAfter: seconds(asked), ...more },
      ),
    );

  it.each([
    [1, 10],
    [600, 150],
    [3600, 300],
  ])('of %i seconds adds jitter that spreads the retries over the following %i seconds', (asked, spread) => {
    const late = delays(asked).map((delay) => delay / 1000 - asked);

    expect(Math.min(...late)).toBeGreaterThanOrEqual(0);
    expect(Math.max(...late)).toBeCloseTo(spread, -1);
    expect(late.filter((each) => each < spread / 4)).toHaveLength(30);
  });

  it('adds no delay if the header is missing', () => {
    expect(new Set(delays(0))).toEqual(new Set([0]));
  });

  it('never extends past the retry period', () => {
    expect(new Set(delays(600, { retryUntil: plus(now, 5000) }))).toEqual(new Set([5000]));
  });
});

describe('the delay after RetryLater', () => {
  it.each([
    [1, 0, 3],
    [10, 0.25, 20],
    [60, 0, 135],
    [30, 0.5, 30],
    [3600, 0.999, 3720],
    [86_400, 0, 86_520],
  ])('of %i seconds, with a draw of %d, is %i seconds and does not park the event', async (asked, draw, expected) => {
    const protocol = createProtocol(await createMemoryStage(), { random: () => draw });
    const later = () => Promise.reject(new RetryLater(asked, 'not yet'));

    const outcome = await protocol.process(anEvent(), later, { caller: { kind: 'worker', receives: 1 } });

    expect(outcome).toMatchObject({ kind: 'retry-later', retryAfterSeconds: expected });
  });
});
