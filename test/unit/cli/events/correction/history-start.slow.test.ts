import { DeleteItemCommand, UpdateItemCommand } from '@aws-sdk/client-dynamodb';
import { describe, expect, it } from 'vitest';
import type { Metrics } from '../../../../../cli/aws/metrics.ts';
import { days, hours, plus, seconds, toIso } from '../../../../../lambda/core/time.ts';
import { UserError } from '../../../../../lambda/core/user-error.ts';
import { withExpiry } from '../../../../../lambda/extensions/history/records/history-record.ts';
import { TABLES } from '../../../../support/config.ts';
import { aBadRelease, aLedger, credit, TENFOLD } from '../../../../support/history/a-bad-release.ts';

const REPAIR = 'events repair tenfold --source ledger --release bad --accept-warnings --yes';
const REPLAY = 'events replay --source ledger --release bad --reason again --yes';
const GAP = 'Not checked: events from before history began';

type Ledger = Awaited<ReturnType<typeof aLedger>>;

/** History's table was created an hour ago, and the inbox `olderByMs` before that. Returns when history begins. */
function enableHistoryLate(h: Ledger, olderByMs: number = days(1), kept: number | 'forever' = 30): string {
  const history = plus(h.clock.now(), -hours(1));
  const inbox = plus(history, -olderByMs);
  h.inspection.historySpan = async () => ({ inboxCreatedAt: inbox, createdAt: history, days: kept });
  return toIso(history);
}

describe.each([REPAIR, REPLAY])('%s', (line) => {
  it('does not report success for a release that ran before history was enabled', async () => {
    const h = await aLedger();
    h.release('fixed', TENFOLD);
    await h.pay('after');
    const start = enableHistoryLate(h);

    const { code, notes } = await h.run(line);

    expect([code, notes]).toEqual([2, expect.stringContaining(GAP)]);
    expect(notes).toContain(`History begins at ${start}, and lacks any period in which a source had history: false.`);
  });

  it('queues what history still has, with exit code 2, if --from is before its retention', async () => {
    const h = await aLedger();
    const createdAt = h.clock.now();
    h.inspection.historySpan = async () => ({ inboxCreatedAt: createdAt, createdAt, days: 30 });
    h.release('bad', { on: { paid: credit(10) } });
    await h.pay('lost');
    await h.passDays(40);
    await h.pay('kept');
    h.release('fixed', TENFOLD);

    const { code, notes, printed } = await h.run(`${line} --from ${toIso(createdAt)}`);

    expect([code, printed.length, notes]).toEqual([2, 1, expect.stringContaining(GAP)]);
    expect(notes).toContain(`History begins at ${toIso(plus(h.clock.now(), -days(30)))}`);
  });
});

describe('the time before history began', () => {
  it.each([
    [seconds(300), 0],
    [seconds(300) + 1, 2],
  ])('with an inbox that is %i ms older gives exit code %i', async (olderByMs, code) => {
    const h = await aLedger();
    h.release('bad', TENFOLD);
    await h.pay('first');
    enableHistoryLate(h, olderByMs, 'forever');

    expect((await h.run(REPAIR)).code).toBe(code);
  });

  it.each(['--from', '--applied-after'])('is outside a selection whose %s is not before it', async (flag) => {
    const h = await aLedger();
    h.release('bad', TENFOLD);
    await h.pay('first');
    const start = enableHistoryLate(h);
    const earlier = new Date(Date.parse(start) - 1).toISOString();

    expect((await h.run(`${REPAIR} ${flag} ${start}`)).code).toBe(0);
    expect((await h.run(`${REPAIR} ${flag} ${earlier}`)).code).toBe(2);
  });

  it('is outside a release that followed another, even if the period reaches further back', async () => {
    const h = await aBadRelease();
    enableHistoryLate(h);

    expect((await h.run(`${REPAIR} --last 30d`)).code).toBe(0);
  });

  it('is outside a release that followed another, even if the filters exclude the events of that one', async () => {
    const h = await aBadRelease();
    h.release('bad');
    await h.deliver('b3', 'paid', { customer: 'cus_8' }, 'ledger');
    h.release('fixed', TENFOLD);
    enableHistoryLate(h);

    expect((await h.run(`${REPAIR} --tag cus_8`)).code).toBe(0);
    expect((await h.run('events repair tenfold --release good --yes')).code).toBe(2);
  });

  it('is outside a release that followed another, also after a replay has replaced all its applications', async () => {
    const h = await aBadRelease();
    enableHistoryLate(h);
    expect((await h.run(REPLAY)).code).toBe(0);
    await h.workAll();

    expect(await h.run(REPLAY)).toMatchObject({ code: 0, printed: [] });
    expect((await h.run(REPLAY.replace('bad', 'ba'))).code).toBe(2);
  });

  it('includes a release whose applications were all replayed by 0.4.0, which does not record whose they were', async () => {
    const h = await aBadRelease();
    const start = enableHistoryLate(h);
    await h.run(REPLAY);
    await h.workAll();
    for (const S of ['ledger#b1', 'ledger#b2']) {
      const names = { '#history': 'history', '#release': 'release' };
      const removal = { UpdateExpression: 'REMOVE #history[0].#release', ExpressionAttributeNames: names };
      await h.stage.client.send(new UpdateItemCommand({ TableName: TABLES.inbox, Key: { id: { S } }, ...removal }));
    }

    expect(await h.run(REPLAY)).toMatchObject({ code: 2, printed: [], notes: expect.stringContaining(GAP) });
    expect(await h.run(`${REPLAY} --applied-after ${start}`)).toMatchObject({ code: 0, printed: [] });
  });

  it("includes the first release that history shows, also after a replay of that release's oldest event", async () => {
    const h = await aLedger();
    h.release('bad');
    await h.pay('first');
    h.release('other');
    await h.pay('between');
    h.release('bad');
    await h.pay('last');
    h.release('fixed');
    enableHistoryLate(h);
    await h.run(`${REPLAY} --limit 1`);
    await h.workAll();

    expect((await h.run(REPLAY)).code).toBe(2);
  });

  it('includes a release whose predecessor shows only through a duplicate of an older event', async () => {
    const h = await aLedger();
    async function process(release: string, ...ids: readonly string[]): Promise<void> {
      h.release(release, { process: 'queued' });
      await h.pay(...ids);
      await h.workAll();
    }
    await process('good', 'old');
    await process('bad', 'unrecorded');
    // History was off until now.
    for (const { id = { S: '' } } of await h.items())
      await h.stage.client.send(new DeleteItemCommand({ TableName: 'history', Key: { id } }));
    h.clock.advance(hours(2));
    await process('bad', 'old', 'recorded');
    h.release('fixed', TENFOLD);
    enableHistoryLate(h);

    const { code, notes } = await h.run(REPAIR);

    expect([code, notes]).toEqual([2, expect.stringContaining(GAP)]);
  });

  it('is outside a release that followed another, while DynamoDB has not yet deleted 1,000 expired records', async () => {
    const h = await aLedger();
    const createdAt = h.clock.now();
    h.inspection.historySpan = async () => ({ inboxCreatedAt: createdAt, createdAt, days: 30 });
    for (let n = 0; n < 1000; n += 1) await h.deliver(`expired${n}`, 'unhandled');
    h.clock.advance(days(31));
    for (const release of ['good', 'bad']) {
      h.release(release);
      await h.pay(release);
    }
    h.release('fixed', TENFOLD);

    expect(await h.run(REPAIR)).toMatchObject({ code: 0, printed: ['ledger bad  repair queued'] });
  });

  it('is left out by the suggested option, which keeps an event that was received before the fault began', async () => {
    const h = await aLedger();
    h.release('good', { process: 'queued' });
    await h.pay('waiting');
    h.clock.advance(seconds(60));
    const deployedAt = toIso(h.clock.now());
    h.release('bad', { process: 'queued' });
    await h.workAll();
    h.release('fixed', TENFOLD);
    enableHistoryLate(h);
    const [, option] = /give that time with (--[\w-]+)/.exec((await h.run(`${REPAIR} --type other`)).notes) ?? [];

    const { code, printed } = await h.run(`${REPAIR} ${option} ${deployedAt}`);

    expect([code, printed]).toEqual([0, ['ledger waiting  repair queued']]);
  });

  it('is unknown if the policy does not allow reading it, and the command continues', async () => {
    const h = await aBadRelease();
    h.inspection.historySpan = () => Promise.reject(new UserError('Access denied: dynamodb:DescribeTable'));

    const { code, notes, printed } = await h.run(REPAIR);

    expect([code, printed.length, notes]).toEqual([0, 2, expect.stringContaining('The start of history is unknown')]);
  });
});

describe('after history.days was raised from 30 to 90', () => {
  /** The release `bad` has applied one event, on the day of the stack's creation unless it is `isQuiet`. */
  async function aRaisedRetention(isQuiet = false) {
    const h = await aLedger();
    const createdAt = h.clock.now();
    h.inspection.historySpan = async () => ({ inboxCreatedAt: createdAt, createdAt, days: 90 });
    h.release('bad', TENFOLD);
    const processedAt: number[] = [];
    const read: Metrics['read'] = async (_queries, source, { from, to }) => [
      processedAt.filter((at) => source === 'ledger' && at >= from && at < to).map(() => 1),
    ];
    Object.assign(h.deployment, { metrics: async () => ({ read }) });
    async function pay(id: string, kept: number): Promise<string> {
      await h.pay(id);
      processedAt.push(h.clock.now());
      const record = await h.services.history?.read(`ledger#${id}`);
      if (record !== undefined) await h.services.history?.save(withExpiry({ ...record, days: kept }, h.clock.now()));
      return toIso(h.clock.now());
    }
    if (!isQuiet) await pay('lost', 30);
    return { ...h, pay, createdAt };
  }

  it('begins with the retention of the oldest records', async () => {
    const h = await aRaisedRetention();
    await h.passDays(35);
    await h.pay('kept', 30);
    await h.passDays(5);
    await h.pay('new', 90);
    const start = toIso(plus(h.clock.now(), -days(30)));

    const { code, notes } = await h.run(REPAIR);

    expect([code, notes]).toEqual([2, expect.stringContaining(GAP)]);
    expect(notes).toContain(`History begins at ${start}`);
  });

  it.each([true, false])(
    'begins with the first longer record once the others expire (deleted: %s)',
    async (isDeleted) => {
      const h = await aRaisedRetention();
      h.clock.advance(days(5));
      const start = await h.pay('new', 90);
      h.clock.advance(days(35));
      if (isDeleted)
        await h.stage.client.send(new DeleteItemCommand({ TableName: 'history', Key: { id: { S: 'ledger#lost' } } }));

      const { code, notes } = await h.run(REPAIR);

      expect([code, notes]).toEqual([2, expect.stringContaining(`History begins at ${start}`)]);
      expect((await h.run(`${REPAIR} --applied-after ${start}`)).code).toBe(0);
    },
  );

  it('does not report success if every record has expired', async () => {
    const h = await aRaisedRetention();
    await h.passDays(40);

    expect(await h.run(REPAIR)).toMatchObject({ code: 2, notes: expect.stringContaining(GAP) });
  });

  it.each([30, 90])(
    'begins with the stack if nothing can have expired, and the oldest record has %i days',
    async (kept) => {
      const h = await aRaisedRetention(true);
      await h.passDays(5);
      await h.pay('first', kept);
      await h.passDays(5);

      const { code, notes } = await h.run(REPAIR);

      expect([code, notes]).toEqual([0, expect.stringContaining(`History begins at ${toIso(h.createdAt)}`)]);
    },
  );

  it('begins with the oldest record if the metrics cannot be read', async () => {
    const h = await aRaisedRetention(true);
    await h.passDays(5);
    const start = await h.pay('first', 90);
    Object.assign(h.deployment, { metrics: () => Promise.reject(new UserError('Access denied')) });

    expect(await h.run(REPAIR)).toMatchObject({
      code: 2,
      notes: expect.stringContaining(`History begins at ${start}`),
    });
  });
});
