import { describe, expect, it } from 'vitest';
import { encodeEnvelope } from '../../../lambda/core/queue/envelope-codec.ts';
import { Permanent, RetryLater } from '../../../lambda/oncehook.ts';
import { T0 } from '../../support/manual-clock.ts';
import { DEAD_LETTERS, EVENTS } from '../../support/receiver.ts';
import { type Backlog, createBacklog, down } from './a-backlog.ts';

/** The attempts of an event that keeps failing, in seconds. The waits from the sixth on are over five minutes. */
const SCHEDULE = [0, 15, 45, 105, 225, 465, 945, 1905, 3705, 5505];

async function failing(...ids: readonly string[]): Promise<Backlog> {
  const backlog = await createBacklog();
  backlog.failure = down;
  for (const id of ids) await backlog.deliver(id);
  return backlog;
}

const inFlight = ({ queues }: Backlog): number => queues.messages(EVENTS).filter(({ receives }) => receives > 0).length;

/** Copies every message, as a crash between sending a hop and deleting its predecessor does. */
function copyMessages({ queues }: Backlog): void {
  for (const { body } of [...queues.messages(EVENTS)]) queues.put(EVENTS, body);
}

describe('a long wait', () => {
  it('keeps the times of the attempts, and reports no other outcome', async () => {
    const backlog = await failing('e1');

    await backlog.runUntil(5505);

    expect(backlog.timesOf('e1')).toEqual(SCHEDULE);
    expect(backlog.finalOutcomes().map(({ kind }) => kind)).toEqual(SCHEDULE.map(() => 'failed'));
  });

  it('is hidden up to five minutes, and beyond that is never in flight, even on its last leg', async () => {
    const backlog = await failing('e1');
    const counts = [];

    for (const at of [400, 466, 944, 1000, 1900]) {
      await backlog.runUntil(at);
      counts.push(inFlight(backlog));
      expect(backlog.queues.messages(EVENTS)[0]?.visibleAt).toBeLessThanOrEqual(backlog.clock.now() + 300_000);
    }

    expect(counts).toEqual([1, 0, 0, 0, 0]);
  });

  it('makes no DynamoDB request between attempts', async () => {
    const backlog = await failing('e1');
    await backlog.runUntil(1905);
    const before = backlog.stage.calls.length;

    await backlog.runUntil(3704);

    expect(backlog.stage.calls).toHaveLength(before);
  });

  it('hops for RetryLater too, and ends at the requested time', async () => {
    const backlog = await failing('e1');
    backlog.failure = () => new RetryLater(7200, 'not yet');

    await backlog.runUntil(3000);
    expect(inFlight(backlog)).toBe(0);
    await backlog.runUntil(7200);

    expect(backlog.timesOf('e1')).toEqual([0, 7200]);
  });

  it('stays hidden if SQS does not accept the hop', async () => {
    const backlog = await failing('e1');
    await backlog.runUntil(464);
    backlog.queues.before = (_url, command) => {
      if (command === 'SendMessageCommand') throw Object.assign(new Error('denied'), { name: 'AccessDenied' });
    };

    await backlog.runUntil(950);

    expect(inFlight(backlog)).toBe(1);
    expect(backlog.runs).toHaveLength(7);
  });

  it('reports the time since the event was first queued', async () => {
    const backlog = await failing('e1');
    await backlog.runUntil(944);
    backlog.failure = () => new RetryLater(600, 'not yet');

    await backlog.runUntil(1545);

    expect(backlog.ended.at(-1)?.queuedFor).toBe(1_545_000);
  });

  it('leaves nothing in the dead letter', async () => {
    const backlog = await failing('e1');
    await backlog.runUntil(944);
    backlog.failure = () => new Permanent('never');

    await backlog.runUntil(945);

    expect(backlog.queues.messages(DEAD_LETTERS)[0]?.body).not.toMatch(/"(hop|lineage|early|notBeforeMs)"/);
  });

  it('does not restart an event that was parked while its message was hopping', async () => {
    const backlog = await failing('e1');
    await backlog.runUntil(1905);
    backlog.failure = () => new Permanent('never');
    await backlog.deliver('e1');

    await backlog.runUntil(4000);

    expect(
      backlog
        .finalOutcomes()
        .slice(-2)
        .map(({ kind }) => kind),
    ).toEqual(['parked', 'already-parked']);
  });
});

describe('the first hop of a wait', () => {
  /** The seconds until each of the next returns of the only message. */
  async function nextHops(backlog: Backlog, count: number): Promise<readonly number[]> {
    const hops = [];
    while (hops.length < count) {
      await backlog.workAll();
      const delayMs = (backlog.queues.messages(EVENTS)[0]?.visibleAt ?? 0) - backlog.clock.now();
      hops.push(delayMs / 1000);
      backlog.clock.advance(delayMs);
    }
    return hops;
  }

  async function slotted(waitSeconds: number, random: number): Promise<Backlog> {
    const backlog = await createBacklog(() => ({ rateLimit: { perSecond: 1 / waitSeconds } }));
    backlog.chance.random = () => random;
    for (const id of ['e1', 'e2']) await backlog.deliver(id);
    return backlog;
  }

  it.each([
    [1000, 0.5, [300, 300, 300, 100]],
    [1000, 0.25, [150, 300, 300, 250]],
    [1000, 0.875, [75, 300, 300, 300, 25]],
    [300, 0.25, [300]],
    [301, 0.25, [150, 151]],
  ])('of %i seconds for a slot, with a draw of %d, begins the hops %j', async (waitSeconds, random, hops) => {
    expect(await nextHops(await slotted(waitSeconds, random), hops.length)).toEqual(hops);
  });

  it('for a retry is shortened too', async () => {
    const backlog = await failing('e1');
    await backlog.runUntil(1904);
    backlog.clock.advance(1000);
    backlog.chance.random = () => 0.25;

    expect(await nextHops(backlog, 4)).toEqual([150, 300, 300, 150]);
  });

  it.each([
    [60, 300],
    [61, 150],
  ])('after a pause that delayed the message by %i seconds takes %i', async (lateSeconds, expected) => {
    const backlog = await slotted(2000, 0.25);
    await nextHops(backlog, 2);

    backlog.clock.advance(lateSeconds * 1000);

    expect(await nextHops(backlog, 2)).toEqual([expected, 300]);
  });
});

describe('a redrive that fails for long', () => {
  async function redriven(reason: 'permanent' | 'unconfirmed'): Promise<Backlog> {
    const backlog = await failing();
    const body = { kind: 'inline', bytes: Buffer.from('{"id":"e1","type":"note"}') } as const;
    const event = { source: 'shop', eventId: 'e1', types: ['note'], receivedAt: T0, headers: {}, body } as const;
    backlog.queues.put(
      EVENTS,
      encodeEnvelope({ ...event, wait: { accepted: ['age'], parked: { reason, lastError: undefined } } }),
    );
    await backlog.runUntil(1000);
    return backlog;
  }

  it.each(['permanent', 'unconfirmed'] as const)('hops as an ordinary message after a park as %s', async (reason) => {
    const backlog = await redriven(reason);

    expect(backlog.queued()).toMatchObject([{ wait: { parked: undefined, accepted: ['age'], hop: { sentAt: T0 } } }]);
  });
});

describe('copies of a message', () => {
  it('do not multiply attempts, and are kept until the event is finished', async () => {
    const backlog = await failing('e1');
    await backlog.runUntil(500);
    copyMessages(backlog);
    copyMessages(backlog);

    await backlog.runUntil(5505);

    expect(backlog.timesOf('e1')).toEqual(SCHEDULE);
    expect(backlog.finalOutcomes()).toHaveLength(SCHEDULE.length);
    expect(backlog.queued()).toHaveLength(4);
  });

  it('share one schedule across postponements', async () => {
    const backlog = await failing('e1');
    backlog.failure = () => new RetryLater(600, 'not yet');
    await backlog.runUntil(1);
    copyMessages(backlog);

    await backlog.runUntil(1800);

    expect(backlog.timesOf('e1')).toEqual([0, 600, 1200, 1800]);
  });

  it('do not include another delivery, which is attempted at once', async () => {
    const backlog = await failing('e1');
    await backlog.runUntil(1000);

    await backlog.deliver('e1');
    await backlog.runUntil(1000);

    expect(backlog.timesOf('e1').at(-1)).toBe(1000);
  });
});

describe('early retry', () => {
  /** `old` waits from 1905 until 3705. `new` fails at 2000 and succeeds at 2015, as does every event but `poison`. */
  async function recovered(backlog: Backlog, poison?: string): Promise<void> {
    await backlog.runUntil(2000);
    await backlog.deliver('new');
    await backlog.runUntil(2001);
    backlog.failure = (id) => (id === poison ? down() : undefined);
  }

  it('attempts a waiting event at its next hop once an event that had failed succeeds', async () => {
    const backlog = await failing('old');
    await recovered(backlog);

    await backlog.runUntil(2205);

    expect(backlog.timesOf('old').at(-1)).toBe(2205);
    expect(backlog.queued()).toEqual([]);
  });

  it('is not caused by an event that succeeds at once', async () => {
    const backlog = await failing('old');
    await backlog.runUntil(2000);
    backlog.failure = () => undefined;
    await backlog.deliver('new');

    await backlog.runUntil(3705);

    expect(backlog.timesOf('old').slice(-2)).toEqual([1905, 3705]);
  });

  it('is not caused by another rule', async () => {
    const backlog = await createBacklog((note) => ({ on: { note, other: note } }));
    backlog.failure = down;
    await backlog.deliver('old', { type: 'other' });
    await recovered(backlog);

    await backlog.runUntil(3705);

    expect(backlog.timesOf('old').slice(-2)).toEqual([1905, 3705]);
  });

  it('is followed by a scheduled attempt if it fails, even with copies and further recoveries', async () => {
    const backlog = await failing('old');
    await recovered(backlog, 'old');
    copyMessages(backlog);
    await backlog.runUntil(2300);
    backlog.failure = (id) => (id === 'old' || backlog.timesOf(id).length === 1 ? down() : undefined);
    await backlog.deliver('newer');

    await backlog.runUntil(4005);

    expect(backlog.timesOf('old').slice(-3)).toEqual([1905, 2205, 4005]);
  });

  it('does not shorten RetryLater', async () => {
    const backlog = await failing('old');
    backlog.failure = (id) => (id === 'old' ? new RetryLater(3600, 'not yet') : down());
    await recovered(backlog);

    await backlog.runUntil(3600);

    expect(backlog.timesOf('old')).toEqual([0, 3600]);
  });
});
