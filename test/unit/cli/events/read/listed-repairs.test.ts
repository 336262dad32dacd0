import { describe, expect, it } from 'vitest';
import { days, hours, toIso } from '../../../../../lambda/core/time.ts';
import { timeOf } from '../../../../../lambda/extensions/history/records/timeline.ts';
import { type Handler, Permanent } from '../../../../../lambda/oncehook.ts';
import { aBadRelease } from '../../../../support/history/a-bad-release.ts';

const REPAIRS = 'repair:tenfold:ledger';

/** Two events were repaired a day after they arrived. */
async function aLateRepair(paid: Handler = async () => {}) {
  const h = await aBadRelease({ repairs: { tenfold: { paid } } });
  const lastReceivedAt = toIso(h.clock.now());
  h.clock.advance(days(1));
  const queuedAt = toIso(h.clock.now());
  await h.run('events repair tenfold --release bad --limit 1 --yes');
  h.clock.advance(40);
  await h.run('events repair tenfold --release bad --yes');
  const lastQueuedAt = toIso(h.clock.now());
  await h.workAll();
  return { ...h, lastReceivedAt, queuedAt, lastQueuedAt };
}

describe("a repair's own time", () => {
  it("is a field beside the event's time, and selects the repairs that just ran", async () => {
    const h = await aLateRepair();
    const events = await h.json('events list --source ledger --release bad');

    expect(await h.json(`events list --source ${REPAIRS} --last 5m`)).toMatchObject(
      events.map(({ eventId, receivedAt }, n) => ({ eventId, receivedAt, queuedAt: [h.lastQueuedAt, h.queuedAt][n] })),
    );
    expect(events.map((event) => 'queuedAt' in event)).toEqual([false, false]);
    h.clock.advance(hours(1));
    expect(await h.json(`events list --source ${REPAIRS} --last 5m`)).toEqual([]);
  });

  it('is searched without reading the history before the oldest repaired event', async () => {
    const h = await aBadRelease();
    const [{ receivedAt }] = await h.json('events show ledger b1');
    h.clock.advance(days(1));
    for (const id of ['b2', 'b1', 'after']) await h.run(`events repair tenfold ${id} --yes`);
    const starts = new Set<number>();
    h.stage.intercept(({ name, input }) => {
      if (name === 'QueryCommand') starts.add(timeOf(Object(input).ExpressionAttributeValues[':from'].S));
      return undefined;
    });

    const listed = await h.json(`events list --source ${REPAIRS} --last 5m`);

    expect([listed.length, [...starts]]).toEqual([3, [Date.parse(receivedAt)]]);
  });

  it('does not stop the period of the events from selecting their repairs', async () => {
    const h = await aLateRepair();

    expect(await h.json(`events list --source ${REPAIRS} --to ${h.lastReceivedAt}`)).toHaveLength(2);
  });

  it("is shown and sorted by in a customer's list, where the repair is marked", async () => {
    const h = await aLateRepair();

    const { printed } = await h.run('events list --tag cus_7');

    expect(printed.slice(1, 4)).toEqual([
      expect.stringContaining(`${h.lastQueuedAt}  ${REPAIRS} b2 (repair of paid)`),
      expect.stringContaining(`${h.queuedAt}  ${REPAIRS} b1 (repair of paid)`),
      expect.stringContaining(`${h.lastReceivedAt}  ledger after (paid)`),
    ]);
    expect((await h.run(`events show ${REPAIRS} b1`)).printed).toContain(`  queued      ${h.queuedAt}`);
  });

  it('is named in the header of a list that has a repair', async () => {
    const { run } = await aLateRepair();

    expect((await run('events list --tag cus_7')).printed[0]).toBe('status      received / repair queued  event');
    expect((await run('events list --source ledger')).printed[0]).toBe('status      received                  event');
  });

  it('selects the repairs that a command changes, and stays when they are redriven', async () => {
    const h = await aLateRepair(() => Promise.reject(new Error('down')));

    const { printed } = await h.run(`events park --source ${REPAIRS} --last 5m --reason wrong --yes`);
    h.clock.advance(hours(1));
    await h.workAll();
    await h.run('dlq redrive --because operator --yes');

    expect(printed).toHaveLength(2);
    expect(await h.json(`events list --source ${REPAIRS}`)).toMatchObject(
      [h.lastQueuedAt, h.queuedAt].map((queuedAt) => ({ status: 'queued', queuedAt })),
    );
  });

  it('is the time of the last queueing for a repair that release 0.4.0 queued', async () => {
    const h = await aLateRepair();
    const record = await h.services.history?.read(`${REPAIRS}#b1`);
    if (record !== undefined) await h.services.history?.save({ ...record, queuedAt: undefined });

    expect(await h.json(`events list --source ${REPAIRS} --last 5m`)).toHaveLength(2);
  });

  it("does not make an erasure of recent events erase an older event's repair", async () => {
    const h = await aLateRepair();

    const { code, printed } = await h.run('events erase --source ledger --last 5m --reason asked --yes');

    expect([code, printed]).toEqual([0, []]);
  });
});

it.each(['stats', 'dlq list --queue outbox'])(
  '%s says that its count of parked events includes repairs',
  async (line) => {
    const { run } = await aLateRepair(() => Promise.reject(new Permanent('no')));

    const { printed, notes } = await run(line);

    expect([...printed, notes].join('\n')).toContain('Parked now: about 2 events (including any repairs). See:');
  },
);
