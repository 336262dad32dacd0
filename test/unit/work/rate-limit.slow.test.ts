import { describe, expect, it } from 'vitest';
import { createOperatorInbox } from '../../../cli/aws/operator-inbox.ts';
import { encodeEnvelope } from '../../../lambda/core/queue/envelope-codec.ts';
import { hmac, hours, type RateLimit, RetryLater } from '../../../lambda/oncehook.ts';
import { TABLES } from '../../support/config.ts';
import { T0 } from '../../support/manual-clock.ts';
import { sdkError } from '../../support/protocol.ts';
import { DEAD_LETTERS, EVENTS } from '../../support/receiver.ts';
import { seededRandom } from '../../support/simulated-time.ts';
import { type Backlog, createBacklog, down } from './a-backlog.ts';

const limitedTo = (perSecond: number, key?: RateLimit<{ shop: string }>['key']): Promise<Backlog> =>
  createBacklog(() => ({ rateLimit: { perSecond, key } }));

async function deliver(backlog: Backlog, count: number, prefix = 'e', more?: object): Promise<void> {
  for (let n = 0; n < count; n += 1) await backlog.deliver(`${prefix}${n}`, more);
}

const times = ({ runs }: Backlog): readonly number[] => runs.map(({ at }) => at);
const inboxOf = ({ stage }: Backlog) =>
  createOperatorInbox({ client: stage.client, table: TABLES.inbox, isLocal: false });

/** Moves the waiting messages to another deployment of the source, which starts at the same time. */
function moveMessages(from: Backlog, to: Backlog): void {
  to.clock.set(from.clock.now());
  for (const { body } of from.queues.messages(EVENTS)) to.queues.put(EVENTS, body);
}

describe('rateLimit', () => {
  it.each([
    [3, [0, 0, 0, 1, 1, 1, 2]],
    [1, [0, 1, 2, 3, 4, 5, 6]],
    [2.5, [0, 0, 1, 1, 2, 2, 2]],
    [0.002, [0, 500, 1000, 1500, 2000, 2500, 3000]],
  ])('of %d a second runs a burst at the seconds %j, with one outcome each', async (perSecond, expected) => {
    const backlog = await limitedTo(perSecond);
    await deliver(backlog, 7);

    await backlog.runUntil(3000);

    expect(times(backlog)).toEqual(expected);
    expect(backlog.outcomes.slice(7)).toEqual(expected.map(() => ({ kind: 'processed', attempt: 1 })));
  });

  it('adds one request to an event, or two if it waits behind a known schedule', async () => {
    const backlog = await limitedTo(5);
    await deliver(backlog, 20);

    await backlog.runUntil(10);

    expect(backlog.stage.calls).toHaveLength(20 * 2 + 5 * 1 + 15 * 2 + 1);
  });

  it.each([0.5, 2, 18])(
    'of %d holds over any ten seconds, whenever events arrive and workers stall',
    async (perSecond) => {
      const backlog = await limitedTo(perSecond);
      const random = seededRandom(1);
      let sent = 0;
      for (let round = 0; round < 40; round += 1) {
        const count = Math.floor(random() * (2 * perSecond + 2));
        await deliver(backlog, count, `r${round}-`);
        sent += count;
        if (random() < 0.2) backlog.clock.advance(Math.floor(random() * 3000));
        await backlog.runUntil((backlog.clock.now() - T0 + Math.floor(random() * 1000)) / 1000);
      }

      await backlog.runUntil(1000);

      const inTenSeconds = (from: number): number => times(backlog).filter((at) => at >= from && at < from + 10).length;
      expect(backlog.runs).toHaveLength(sent);
      expect(Math.max(...times(backlog).map(inTenSeconds))).toBeLessThanOrEqual(11 * perSecond + 2);
    },
  );

  it('gives concurrent workers different tokens and slots', async () => {
    const backlog = await limitedTo(2);
    await deliver(backlog, 8);

    await Promise.all(Array.from({ length: 8 }, () => backlog.work()));

    expect(backlog.runs).toHaveLength(2);
    expect(
      backlog
        .queued()
        .map(({ wait }) => (wait.slot?.at ?? 0) - T0)
        .toSorted((a, b) => a - b),
    ).toEqual([500, 1000, 1500, 2000, 2500, 3000]);
  });

  it('causes no burst after a pause, although every slot has passed', async () => {
    const backlog = await limitedTo(2);
    await deliver(backlog, 8);
    await backlog.runUntil(0);

    backlog.clock.advance(100_000);
    await backlog.runUntil(200);

    expect(times(backlog)).toEqual([0, 0, 100, 100, 101, 101, 102, 102]);
  });

  it.each([
    [0.2, 3, [0, 8, 10, 15]],
    [1 / 60, 11, [0, 71, 120, 180]],
    [1 / 60, 12, [0, 72, 180, 240]],
  ])(
    'of %d a second, with a message that is %i seconds late, runs at the seconds %j',
    async (perSecond, late, expected) => {
      const backlog = await limitedTo(perSecond);
      await deliver(backlog, 4);
      await backlog.runUntil(0);

      backlog.clock.advance((1 / perSecond + late) * 1000);
      await backlog.runUntil(300);

      expect(times(backlog)).toEqual(expected);
    },
  );

  it('does not let a new event take the token of a waiting one', async () => {
    const backlog = await limitedTo(0.1);
    await deliver(backlog, 3);
    await backlog.runUntil(9);
    backlog.clock.advance(1000);
    const due = backlog.queues.receive(EVENTS, 500);

    await backlog.deliver('new');
    await backlog.runUntil(100);

    expect(due).toBeDefined();
    expect(backlog.runs.map(({ id }) => id)).toEqual(['e0', 'e1', 'e2', 'new']);
  });

  it('does not wait behind slots that no message holds any more', async () => {
    const backlog = await limitedTo(0.01);
    await deliver(backlog, 50);
    await backlog.runUntil(0);
    for (const { id } of [...backlog.queues.messages(EVENTS)]) backlog.queues.delete(EVENTS, id);
    await backlog.runUntil(160);

    await deliver(backlog, 2, 'new');
    await backlog.runUntil(260);

    expect(times(backlog)).toEqual([0, 160, 260]);
  });

  it.each([
    ['raised', { perSecond: 2 }, [10, 10, 11, 11]],
    ['removed', undefined, [10, 10, 10, 10]],
  ])('that is %s applies to the waiting events at their next hop', async (_, rateLimit, expected) => {
    const [before, after] = [await limitedTo(0.001), await createBacklog(() => ({ rateLimit }))];
    await deliver(before, 5);
    await before.runUntil(10);

    moveMessages(before, after);
    await after.runUntil(20);

    expect(times(after)).toEqual(expected);
  });

  it('that a rule gets for itself, with the same rate, applies to the waiting events at their next hop', async () => {
    const rateLimit = { perSecond: 0.001 };
    const before = await createBacklog(() => ({ rateLimit }));
    const after = await createBacklog((handle) => ({ rateLimit, on: { note: { handle, rateLimit } } }));
    await deliver(before, 3);
    await before.runUntil(10);

    moveMessages(before, after);
    await after.runUntil(1010);

    expect(times(after)).toEqual([10, 1010]);
  });

  it('keeps the message, and runs nothing, while DynamoDB is unavailable', async () => {
    const backlog = await limitedTo(1);
    await backlog.deliver('e1');
    backlog.stage.intercept(() => ({ before: sdkError('AccessDeniedException') }));

    expect(await backlog.work()).toBe('keep');
    expect(backlog.outcomes.at(-1)).toMatchObject({ kind: 'store-down' });
    expect(backlog.runs).toEqual([]);
  });

  it('is shared by the rules of a source, except one that has its own', async () => {
    const backlog = await createBacklog((note) => ({
      rateLimit: { perSecond: 0.1 },
      on: { note, other: note, own: { handle: note, rateLimit: { perSecond: 0.1 } } },
    }));
    for (const type of ['note', 'other', 'own']) await backlog.deliver(type, { type });

    await backlog.runUntil(20);

    expect(['note', 'other', 'own'].flatMap(backlog.timesOf)).toEqual([0, 10, 0]);
  });

  it("on a rule queues only that rule's events", async () => {
    const backlog = await createBacklog((note) => ({
      process: 'inline',
      on: { note, own: { handle: note, rateLimit: { perSecond: 1 } } },
    }));

    await backlog.deliver('e1');
    await backlog.deliver('e2', { type: 'own' });

    expect(backlog.outcomes.map(({ kind }) => kind)).toEqual(['processed', 'queued']);
  });

  it('is counted by the CLI apart from the rows', async () => {
    const backlog = await limitedTo(0.1, ({ body }) => body.shop);
    for (const shop of ['a', 'b']) await deliver(backlog, 4, shop, { shop });
    await backlog.runUntil(15);
    const inbox = inboxOf(backlog);

    expect(await inbox.slotWaits(backlog.clock.now())).toEqual([
      { source: 'shop', events: 4, lastSlotAt: T0 + 30_000 },
    ]);
    expect((await inbox.scanPage(undefined, 100)).rows.map(({ kind }) => kind)).toEqual(['row', 'row', 'row', 'row']);
    await backlog.runUntil(30);
    expect(await inbox.slotWaits(backlog.clock.now())).toEqual([]);
  });
});

describe('the key of rateLimit', () => {
  it('gives each tenant its own schedule, and a group for its slots, and is stored only as a hash', async () => {
    const backlog = await limitedTo(1, ({ body }) => body.shop);
    await deliver(backlog, 3, 'big', { shop: 'big.example' });
    await backlog.deliver('small', { shop: 'small.example' });
    const groups = () => backlog.queues.messages(EVENTS).map(({ groupId }) => groupId);
    expect(groups()).toEqual(['shop', 'shop', 'shop', 'shop']);

    await backlog.runUntil(0);

    expect(backlog.runs.map(({ id }) => id)).toEqual(['big0', 'small']);
    expect(groups()).toEqual(Array(2).fill(expect.stringMatching(/^shop#[0-9a-f]{16}$/)));
    expect(JSON.stringify([groups(), await backlog.stage.items('inbox')])).not.toContain('.example');
  });

  it('that is added applies to the waiting events at their next hop', async () => {
    const [before, after] = [await limitedTo(0.1), await limitedTo(0.1, ({ body }) => body.shop)];
    await deliver(before, 40, 'big', { shop: 'big' });
    await before.deliver('small', { shop: 'small' });
    await before.runUntil(10);

    moveMessages(before, after);
    await after.runUntil(10);

    expect(after.timesOf('small')).toEqual([10]);
  });

  it('that is added leaves the slot of an event for which it returns nothing', async () => {
    const [before, after] = [await limitedTo(0.001), await limitedTo(0.001, () => undefined)];
    await deliver(before, 3);
    await before.runUntil(10);

    moveMessages(before, after);
    await after.runUntil(2000);

    expect(times(after)).toEqual([1000, 2000]);
  });

  it("returns a message to its source's group once it has used its slot", async () => {
    const backlog = await limitedTo(1, ({ body }) => body.shop);
    backlog.failure = down;
    await deliver(backlog, 2, 'e', { shop: 'a' });

    await backlog.runUntil(1);

    expect(backlog.queues.messages(EVENTS).map(({ groupId }) => groupId)).toEqual(['shop', 'shop']);
  });

  it.each([
    [4, 1],
    [101, 3],
  ])('applies to each of the %i entries of a batch, which use %i groups', async (count, groups) => {
    const provider = hmac({ header: 'x-signature', id: '$.id', type: '$.type', redelivers: true, batch: '$' });
    const backlog = await createBacklog(() => ({
      provider,
      rateLimit: { perSecond: 1, key: ({ body }) => body.shop },
    }));
    const entries = Array.from({ length: count }, (_, n) => ({ id: `e${n}`, type: 'note', shop: n % 2 }));
    await backlog.sendSigned('shop', { body: JSON.stringify(entries) });
    if (count > 100) await backlog.work();
    expect(new Set(backlog.queues.messages(EVENTS).map(({ groupId }) => groupId)).size).toBe(groups);

    await backlog.runUntil(1);

    expect(times(backlog)).toEqual([0, 0, 1, 1]);
  });

  it.each([
    ['throws', () => JSON.parse('{'), 3],
    ['is async', () => Promise.reject(down()), 3],
    ['returns nothing', () => undefined, 1],
    ['returns an empty string', () => '', 1],
    ['misspells a header', ({ headers }: { headers: Record<string, string> }) => headers['X-Signature'], 1],
  ])('that %s uses a shared limit, with a warning', async (_, key, warnings) => {
    const backlog = await limitedTo(1, key as never);
    await deliver(backlog, 2);

    await backlog.runUntil(1);

    expect(times(backlog)).toEqual([0, 1]);
    expect(backlog.warnings).toHaveLength(warnings);
  });
});

describe('a wait for a slot', () => {
  it('uses none of retryFor', async () => {
    const backlog = await createBacklog(() => ({ rateLimit: { perSecond: 0.001 }, retryFor: hours(1 / 60) }));
    backlog.failure = down;
    await backlog.deliver('e1');

    await backlog.runUntil(5000);

    // The retry delays of 15, 30 and 15 seconds add up to the minute.
    expect(times(backlog)).toEqual([0, 1000, 2000, 3000]);
    expect(backlog.parked()).toMatchObject([{ parked: { reason: 'retry-period-ended' } }]);
    expect(backlog.queues.messages(DEAD_LETTERS)[0]?.body).not.toMatch(/"(slot|hop|lineage|tenant)"/);
  });

  it('uses none of the 24 hours of RetryLater', async () => {
    const backlog = await limitedTo(1 / 86_400);
    backlog.failure = () => (backlog.runs.length < 3 ? new RetryLater(60, 'not yet') : undefined);
    await backlog.deliver('e1');

    await backlog.runUntil(2 * 86_400);

    expect(backlog.finalOutcomes().map(({ kind }) => kind)).toEqual(['retry-later', 'retry-later', 'processed']);
  });

  it('ends after seven days by parking the event, unless it is a duplicate', async () => {
    const backlog = await limitedTo(1 / 86_400);
    await deliver(backlog, 9);
    await backlog.deliver('e0');
    await backlog.runUntil(0);

    backlog.clock.advance(7 * 86_400_000 - 1000);
    await backlog.workAll();
    expect(backlog.parked()).toEqual([]);
    backlog.clock.advance(300_000);
    await backlog.workAll();

    expect(backlog.parked().map(({ parked }) => parked?.reason)).toEqual(Array(7).fill('rate-limited'));
    expect(backlog.finalOutcomes()).toContainEqual({ eventId: 'e0', kind: 'duplicate' });
    expect(backlog.queued()).toEqual([]);
  });

  it('lets an early retry keep its turn', async () => {
    const backlog = await limitedTo(0.1);
    backlog.failure = down;
    await backlog.deliver('old');
    await backlog.runUntil(2185);
    await backlog.deliver('new');
    await backlog.runUntil(2186);
    backlog.failure = () => undefined;

    await backlog.runUntil(2300);

    expect(backlog.runs.slice(-2)).toEqual([
      { id: 'new', at: 2200 },
      { id: 'old', at: 2210 },
    ]);
  });

  it.each(['permanent', 'unconfirmed'] as const)(
    'applies to the redrive of an event that was parked as %s',
    async (reason) => {
      const backlog = await limitedTo(0.1);
      await backlog.deliver('e0');
      const body = { kind: 'inline', bytes: Buffer.from('{"id":"e1","type":"note"}') } as const;
      const event = { source: 'shop', eventId: 'e1', types: ['note'], receivedAt: T0, headers: {}, body } as const;
      backlog.queues.put(EVENTS, encodeEnvelope({ ...event, wait: { parked: { reason, lastError: undefined } } }));

      await backlog.runUntil(5);
      expect(backlog.queued()).toMatchObject([{ wait: { parked: { reason } } }]);
      await backlog.runUntil(10);

      expect(times(backlog)).toEqual([0, 10]);
    },
  );
});
