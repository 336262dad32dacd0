import { UpdateItemCommand } from '@aws-sdk/client-dynamodb';
import { describe, expect, it } from 'vitest';
import { days, epochMs, hours, toIso } from '../../../../../lambda/core/time.ts';
import { type Handler, Permanent } from '../../../../../lambda/oncehook.ts';
import { TABLES } from '../../../../support/config.ts';
import { aBadRelease, credit } from '../../../../support/history/a-bad-release.ts';

const REPAIR = 'events repair tenfold --source ledger --release bad --yes';
const STOP = 'events repair tenfold --stop';
const UNDO = 'events repair undo --source repair:tenfold:ledger --yes';
const UNREPAIRED = { before: 1, b1: 10, b2: 10, after: 1 };

const repairsWith = (paid: Handler) => ({
  repairs: { tenfold: { paid }, undo: { paid: credit(90) }, 'tenfold-2': { paid: credit(-9) } },
});

/** The repair `tenfold` is queued for `b1` and `b2`, and has taken 90 from `b1`. */
async function aWrongRepair(paid: Handler = credit(-90)) {
  const h = await aBadRelease(repairsWith(paid));
  await h.run(REPAIR);
  await h.work();
  return h;
}

describe('events repair with event IDs', () => {
  it.each(['b1 b2 b1', 'ledger b1 b2', 'b1 b2 --source ledger'])('%s repairs each event once', async (ids) => {
    const h = await aBadRelease();
    h.inspection.historySpan = async () => ({ createdAt: h.clock.now(), inboxCreatedAt: epochMs(0), days: 30 });

    const { code, printed } = await h.run(`events repair tenfold ${ids} --yes`);
    await h.run(REPAIR);
    await h.workAll();

    expect([code, printed]).toEqual([0, ['ledger b1  repair queued', 'ledger b2  repair queued']]);
    expect(await h.balances()).toEqual({ before: 1, b1: 1, b2: 1, after: 1 });
  });

  it.each([
    ['an unknown ID', 'b1 nope', 1, '"nope" was not found'],
    ['an event that the filters exclude', 'after --release bad', 2, 'excluded by the filters'],
    ['a failed event', 'failed', 2, 'not processed yet'],
    ['an event of another source', 'elsewhere', 2, 'the repair has no handler for the event type'],
  ])('queues nothing for %s, and does not succeed', async (_name, args, exit, message) => {
    const h = await aBadRelease();
    await h.deliver('elsewhere');
    h.release('down', { ...repairsWith(credit(-9)), on: { paid: () => Promise.reject(new Error('down')) } });
    await h.pay('failed');

    const { code, notes, printed } = await h.run(`events repair tenfold ${args} --yes`);

    expect([code, notes, printed]).toEqual([exit, expect.stringContaining(message), []]);
  });
});

describe('events repair --source repair:OLD:SOURCE', () => {
  it('undoes the applied repairs once, after which a new name corrects every event', async () => {
    const h = await aWrongRepair();
    await h.run(STOP);

    const { code, printed, notes } = await h.run(UNDO);
    await h.workAll();
    const again = await h.run(UNDO);
    const byId = await h.run('events repair undo b1 --yes');
    const undone = await h.balances();
    await h.run(REPAIR.replace('tenfold', 'tenfold-2'));
    await h.workAll();

    expect([code, printed, notes.includes('Warning')]).toEqual([0, ['ledger b1  repair queued'], false]);
    expect([again.code, again.printed, byId.printed, undone]).toEqual([0, [], [], UNREPAIRED]);
    expect(await h.balances()).toEqual({ before: 1, b1: 1, b2: 1, after: 1 });
    expect((await h.json('events show b1'))[0].repairs).toHaveLength(3);
  });

  it("selects by the repair's release, its period or event IDs", async () => {
    const h = await aWrongRepair();
    h.clock.advance(hours(1));
    h.release('later', repairsWith(credit(-90)));
    await h.workAll();
    const since = toIso(h.clock.now());
    const selected = async (options: string) =>
      (await h.run(`${UNDO.replace(' --yes', '')} ${options}`)).notes.match(/(?<=repair:tenfold:ledger )b\d/g);

    expect([
      await selected('--release fixed'),
      await selected('--release bad'),
      await selected(`--applied-after ${since}`),
      await selected('b2'),
    ]).toEqual([['b1'], null, ['b2'], ['b2']]);
  });

  it("narrows the selection by the events' time of receipt, although every repair was queued later", async () => {
    const h = await aWrongRepair();
    await h.workAll();
    const [{ receivedAt }] = await h.json('events show ledger b2');

    const named = await h.run(`${UNDO} b1 --from ${receivedAt}`);
    const { printed } = await h.run(`${UNDO} --from ${receivedAt}`);

    expect([named.code, named.printed, printed]).toEqual([2, [], ['ledger b2  repair queued']]);
  });

  it('undoes a repair that was queued again after a replay had replaced its first message', async () => {
    const h = await aBadRelease(repairsWith(credit(-90)));
    await h.run(`${REPAIR} --limit 1`);
    await h.run('events replay ledger b1 --reason again --yes');
    await h.workAll();
    await h.run('dlq discard --all --reason replaced --yes');
    await h.run('inbox clear repair:tenfold:ledger b1 --reason needed --yes');
    h.clock.advance(1000);
    await h.run('events repair tenfold b1 --yes');
    await h.workAll();
    const repaired = await h.balances();

    await h.run(UNDO);
    await h.workAll();

    expect([repaired, await h.balances(), h.parked()]).toMatchObject([{ b1: -79 }, { b1: 11 }, []]);
  });

  it('is suggested before another repair runs on all events of the release', async () => {
    const h = await aWrongRepair();

    const { notes } = await h.run('events repair undo --source ledger --release bad');

    expect(notes).toMatch(/other repairs.*\n {2}repair:tenfold:ledger: 1 applied, 1 unfinished\n.*as --source/);
    for (const line of [REPAIR, 'events repair undo after'])
      expect((await h.run(line)).notes).not.toContain('other repairs');
  });

  it('does not count the stopped repairs of another name as unfinished', async () => {
    const h = await aWrongRepair();
    await h.run(STOP);
    await h.workAll();

    const { notes } = await h.run('events repair tenfold-2 --source ledger --release bad');

    expect(notes).toContain('repair:tenfold:ledger: 1 applied, 0 unfinished, 1 parked as stopped\n');
  });

  it('shows that an applied repair is deduplicated forever, although its history expires', async () => {
    const h = await aWrongRepair();

    const { printed } = await h.run('events show repair:tenfold:ledger b1');

    expect(printed.join('\n')).toMatch(/dedup ends {2}never\n {2}expires +20/);
  });

  it("says why the events' own release matches nothing", async () => {
    const h = await aWrongRepair();
    await h.run(STOP);

    expect((await h.run(`${UNDO} --release bad`)).notes).toContain('--release refers to the earlier repair');
  });

  it('gives the form of the source if its last part is missing', async () => {
    const { code, notes } = await (await aWrongRepair()).run('events repair undo --source repair:tenfold --yes');

    expect([code, notes]).toEqual([1, expect.stringContaining('repair:NAME:SOURCE')]);
  });

  it('does not delete the dead letter of a repair as a duplicate of one that a replay had replaced', async () => {
    const h = await aBadRelease(repairsWith(() => Promise.reject(new Permanent('not yet'))));
    await h.run(`${REPAIR} --limit 1`);
    await h.run('events replay ledger b1 --reason again --yes');
    await h.workAll();
    await h.run('inbox clear repair:tenfold:ledger b1 --reason needed --yes');
    h.clock.advance(1000);
    await h.run('events repair tenfold b1 --yes');
    await h.workAll();
    h.clock.advance(1000);
    const before = h.parked().length;

    await h.run('dlq redrive --source repair:tenfold:ledger');

    expect([before, h.parked().length]).toEqual([2, 1]);
  });

  it('changes nothing while a repair is unfinished and not stopped', async () => {
    const h = await aWrongRepair();

    const { code, notes, printed } = await h.run(UNDO);

    expect([code, notes, printed]).toEqual([2, expect.stringContaining('events repair tenfold --stop'), []]);
  });

  it('changes nothing while a repair is claimed, even if it is stopped', async () => {
    const runs: unknown[] = [];
    const h = await aBadRelease(
      repairsWith(async (event, work) => {
        if (event.id === 'b2') runs.push((await h.run(STOP)).code, await h.run(UNDO));
        return credit(-90)(event, work);
      }),
    );
    await h.run(REPAIR);

    await h.workAll();

    expect(runs).toMatchObject([0, { code: 2, printed: [], notes: expect.stringContaining('1 running') }]);
    expect((await h.run(UNDO)).printed).toHaveLength(2);
  });

  it("changes nothing while a repair's SQL transaction may have committed", async () => {
    const h = await aWrongRepair(() => Promise.reject(new Error('the connection was lost')));
    await h.stage.client.send(
      new UpdateItemCommand({
        TableName: TABLES.inbox,
        Key: { id: { S: 'repair:tenfold:ledger#b1' } },
        UpdateExpression: 'SET #store = :store',
        ExpressionAttributeNames: { '#store': 'store' },
        ExpressionAttributeValues: { ':store': { S: 'postgres' } },
      }),
    );
    await h.run(STOP);

    expect(await h.run(UNDO)).toMatchObject({ code: 2, notes: expect.stringContaining('1 possibly applied') });
  });

  it('names an unapplied repair with a recorded step as not checked', async () => {
    const h = await aWrongRepair(async (_event, work) => {
      await work.step('revoke', async () => 90);
      throw new Error('down');
    });
    await h.run(STOP);

    const { code, notes, printed } = await h.run(UNDO);

    expect([code, notes, printed]).toEqual([2, expect.stringContaining('Not checked: repair:tenfold:ledger b1'), []]);
  });

  it('skips an event that was replayed after the repair', async () => {
    const h = await aWrongRepair();
    await h.run(STOP);
    h.clock.advance(1000);
    await h.run('events replay b1 --reason again --yes');
    await h.workAll();

    const { code, notes, printed } = await h.run(UNDO);

    expect([code, notes, printed]).toEqual([2, expect.stringContaining('replayed after that repair'), []]);
  });

  it("warns if an event's row has expired, and leaves the decision to a redrive", async () => {
    const h = await aWrongRepair();
    await h.workAll();
    await h.passDays(15);

    const { notes } = await h.run(UNDO);
    await h.workAll();
    await h.run('dlq redrive --all --process-expired --yes');
    await h.workAll();

    expect([notes, await h.balances()]).toEqual([expect.stringMatching(/Warning: .*2 events.*expired/), UNREPAIRED]);
  });

  it.each(['--source ledger --release bad', 'b1'])(
    'is suggested for an undone event whose row has expired, and corrects it (%s)',
    async (selection) => {
      const h = await aWrongRepair();
      await h.run(STOP);
      h.clock.advance(1000);
      await h.run(UNDO);
      await h.workAll();
      await h.passDays(15);

      let { notes } = await h.run(`events repair tenfold-2 ${selection} --yes`);
      for (const command of [/events repair tenfold-2 .*/, /dlq redrive .*/]) {
        expect(notes).toMatch(command);
        ({ notes } = await h.run(`${notes.match(command)?.[0]} --yes`));
        await h.workAll();
      }

      expect(await h.balances()).toEqual({ ...UNREPAIRED, b1: 1 });
    },
  );

  it.each([
    ['after', days(1), 0],
    ['before', -days(1), 2],
  ])('on an old stack, knows that the repair began %s history did', async (_name, age, exit) => {
    const h = await aWrongRepair();
    await h.workAll();
    const createdAt = epochMs(h.clock.now() - age);
    h.inspection.historySpan = async () => ({ createdAt, inboxCreatedAt: epochMs(0), days: 'forever' });

    expect((await h.run(UNDO)).code).toBe(exit);
  });

  it.each([
    ['a repair that has never run', UNDO.replace('tenfold', 'tenfol'), 'have been run: repair:tenfold:ledger'],
    ['its own name', UNDO.replace('undo', 'tenfold'), 'needs a new name'],
    ['a replay', 'events replay --source repair:tenfold:ledger --release fixed --reason x --yes', 'not repairs'],
  ])('refuses %s', async (_name, line, message) => {
    const h = await aWrongRepair();

    expect(await h.run(line)).toMatchObject({ code: 1, notes: expect.stringContaining(message) });
  });
});
