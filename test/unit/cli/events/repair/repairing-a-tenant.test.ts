import { describe, expect, it } from 'vitest';
import { TABLES } from '../../../../support/config.ts';
import { aTenantLedger, book, paid } from '../../../../support/history/a-tenant-ledger.ts';

const REPAIR = 'events repair tenfold --release bad --yes';
const REPAIRS = { tenfold: { paid: book(-9) }, undo: { paid: book(9) } };

/** The release `bad` has credited the event `1001` of both tenants tenfold. */
async function aBadRelease() {
  const h = await aTenantLedger();
  h.release('bad', { on: { paid: book(10) } });
  await h.postBoth(paid('1001'));
  h.release('fixed', { repairs: REPAIRS });
  return h;
}

describe('events repair', () => {
  it.each([
    '--release bad --tenant acme',
    '--release bad --source ledger/acme',
    '1001 --tenant acme',
    'ledger/acme 1001',
    '1001 --source ledger/acme',
  ])('%s repairs one tenant, and leaves the other untouched', async (selection) => {
    const h = await aBadRelease();
    const other = await h.itemsOf('acme2');

    const { code, printed, notes } = await h.run(`events repair tenfold ${selection} --yes`);
    await h.workAll();

    expect([code, printed]).toEqual([0, ['ledger/acme 1001  repair queued']]);
    expect(notes).toContain('To stop them for every tenant');
    expect([await h.balances(), await h.itemsOf('acme2')]).toEqual([{ acme: 1, acme2: 10 }, other]);
  });

  it('repairs all tenants once, and records no tenant in the list of repairs', async () => {
    const h = await aBadRelease();
    await h.run(`${REPAIR} --tenant acme`);
    await h.workAll();

    const { notes } = await h.run(`${REPAIR} --source ledger`);
    await h.workAll();

    expect([notes, await h.balances()]).toEqual([
      expect.stringContaining('1 done, 1 unfinished'),
      { acme: 1, acme2: 1 },
    ]);
    const list = JSON.stringify(await h.items(TABLES.sequences));
    expect([list.includes('repair:tenfold:ledger#oldest'), list.includes('acme')]).toEqual([true, false]);
  });

  it("shows a repair only with its own tenant's event, and does not keep the other from a replay", async () => {
    const h = await aBadRelease();
    await h.run(`${REPAIR} --tenant acme`);
    await h.workAll();

    const [[repaired], [other]] = [
      await h.json('events show ledger/acme 1001'),
      await h.json('events show ledger/acme2 1001'),
    ];
    const { printed } = await h.run('events replay --release bad --reason x --yes');

    const repair = { source: 'repair:tenfold:ledger', tenant: 'acme', repair: { name: 'tenfold', source: 'ledger' } };
    expect([repaired.repairs, other.repairs]).toMatchObject([[repair], undefined]);
    expect(printed).toEqual(['ledger/acme2 1001  queued for replay']);
    expect((await h.run('events show repair:tenfold:ledger 1001')).notes).toContain('repair:tenfold:ledger/acme 1001');
  });

  it('does not report a source without tenants as not checked for one tenant', async () => {
    const h = await aBadRelease();

    const { code, notes } = await h.run('events replay --release bad --tenant acme --reason x --yes');

    expect([code, notes]).toEqual([0, expect.stringContaining('Tenant: only acme.')]);
  });

  it.each([
    ['--source repair:tenfold:ledger --tenant acme', { acme: 10, acme2: 1 }],
    ['--source repair:tenfold:ledger/acme', { acme: 10, acme2: 1 }],
    ['--source repair:tenfold:ledger/acme 1001', { acme: 10, acme2: 1 }],
    ['--source repair:tenfold:ledger', { acme: 10, acme2: 10 }],
  ])('undoes a repair with %s', async (selection, balances) => {
    const h = await aBadRelease();
    await h.run(REPAIR);
    await h.workAll();

    const { code } = await h.run(`events repair undo ${selection} --yes`);
    await h.workAll();

    expect([code, await h.balances()]).toEqual([0, balances]);
  });

  it("lets only a tenant's own unfinished repairs delay its undo", async () => {
    const h = await aBadRelease();
    await h.run(`${REPAIR} --tenant acme`);
    await h.workAll();
    await h.run(`${REPAIR} --tenant acme2`);
    const undo = (flags: string) => h.run(`events repair undo --source repair:tenfold:ledger${flags} --yes`);

    const runs = [await undo(''), await undo('/acme2'), await undo('/acme')];

    expect(runs.map(({ code }) => code)).toEqual([2, 2, 0]);
    expect(runs[1]?.notes).toContain('First stop it for every tenant');
  });
});

describe('events repair --stop --tenant', () => {
  it("says that it stopped every tenant's repairs, and suggests undoing only that tenant's", async () => {
    const h = await aBadRelease();
    await h.run(REPAIR);
    await h.work();

    const { printed, notes } = await h.run('events repair tenfold --tenant acme --stop');
    await h.workAll();

    expect(printed).toEqual([
      'The repair tenfold is stopped for every tenant.',
      '1 applied, with 1 outbox message; 0 running; 1 waiting; 0 parked.',
    ]);
    expect(notes).toContain('events repair NAME --source repair:tenfold:ledger/acme ');
    expect(await h.balances()).toEqual({ acme: 1, acme2: 10 });
  });

  it.each(['--tenant acme', '--source ledger/acme', 'ledger/acme 1001'])(
    'suggests only the sources of that tenant for %s',
    async (selection) => {
      const h = await aBadRelease();
      await h.run(REPAIR);
      await h.workAll();
      await (await h.deployment.sequences()).addRepairSources(['repair:tenfold:shop'], h.clock.now());

      const { printed, notes } = await h.run(`events repair tenfold ${selection} --stop`);

      expect(printed[0]).toBe('The repair tenfold is stopped for every tenant.');
      expect(notes.match(/--source \S+/g)).toEqual(Array(2).fill('--source repair:tenfold:ledger/acme'));
    },
  );

  it('cannot be resumed for one tenant, and a later run suggests the redrive for only its tenant', async () => {
    const h = await aBadRelease();
    await h.run(REPAIR);
    await h.run('events repair tenfold --stop');
    await h.workAll();

    const refused = await h.run('events repair tenfold --resume --tenant acme --yes');
    await h.run('events repair tenfold --resume --yes');

    expect(refused.code).toBe(1);
    expect((await h.run(REPAIR)).notes).toMatch(/Skipping 2 events: .*--source repair:tenfold:ledger --because/);
    expect((await h.run('events repair tenfold ledger/acme 1001')).notes).toContain('ledger/acme --because');
  });
});
