import { describe, expect, it } from 'vitest';
import { readBacklog } from '../../../../../cli/records/waiting.ts';
import { newRecord } from '../../../../../lambda/extensions/history/records/history-record.ts';
import { aTenantLedger, book, failing, paid } from '../../../../support/history/a-tenant-ledger.ts';
import { createTestSystem } from '../../../../support/history/test-system.ts';
import { EVENTS } from '../../../../support/receiver.ts';

/** Both tenants have the event `1001`, with the same payload and tag. */
async function twins(handler = book(1)) {
  const h = await aTenantLedger();
  h.release('first', { on: { paid: handler } });
  await h.postBoth(paid('1001'));
  return h;
}

describe('events list', () => {
  it.each([
    ['--tenant acme', ['ledger/acme#1001']],
    ['--source ledger/acme', ['ledger/acme#1001']],
    ['--source ledger --tenant acme2 --tag cus_7', ['ledger/acme2#1001']],
    ['--source ledger', ['ledger/acme#1001', 'ledger/acme2#1001']],
    ['--source shop --tenant acme', []],
  ])('%s lists %j, although other events have the tenant as their tag', async (flags, keys) => {
    const h = await twins();
    await h.deliver('1001', 'paid', { customer: 'acme' });

    expect((await h.json(`events list ${flags}`)).map(({ key }) => key).sort()).toEqual(keys);
  });

  it('shows the tenant beside the ID, and as a JSON field that other events lack', async () => {
    const h = await aTenantLedger();
    await h.payFor('acme', '1001');
    await h.deliver('1001');

    const [plain, ofTenant] = await h.json('events list');

    expect((await h.run('events list')).printed[2]).toContain('ledger/acme 1001 (paid)');
    expect([ofTenant.source, ofTenant.tenant, plain.source, 'tenant' in plain]).toEqual([
      'ledger',
      'acme',
      'shop',
      false,
    ]);
  });

  it('says that a mistyped tenant matches nothing, and lists ten tenants with the closest first', async () => {
    const h = await aTenantLedger();
    for (const tenant of ['zeta', ...'abcdefghijk']) await h.payFor(tenant, '1');

    const { code, notes } = await h.run('events list --tenant Zeta');

    expect([code, notes]).toEqual([
      0,
      expect.stringMatching(/Nothing matches this tenant.*\n +tenant: zeta .*and 2 more/),
    ]);
  });
});

describe('an event ID', () => {
  it.each(['events show 1001', 'events show ledger 1001 --json', 'events export 1001'])(
    'without its tenant prints the table of its matches on standard error: %s',
    async (line) => {
      const h = await twins();
      const table = (await h.run('events list')).printed;

      const { code, printed, notes } = await h.run(line);

      expect([code, printed, table.length]).toEqual([1, [], 3]);
      expect(notes.split('\n').slice(1).sort()).toEqual(
        [...table, 'oncehook: This ID needs its tenant. Pass one of these, or add --tenant.'].sort(),
      );
    },
  );

  it.each([
    'events erase ledger 1001 --reason x --yes',
    'events replay 1001 --reason x --yes',
    'events retry 1001 --yes',
    'events park --messages ledger 1001 --yes',
    'events repair fix 1001 --yes',
  ])('without its tenant selects nothing, and names the tenants: %s', async (line) => {
    const h = await twins();
    h.release('second', { repairs: { fix: { paid: book(1) } } });

    const { code, notes } = await h.run(line);

    expect([code, notes]).toEqual([1, expect.stringContaining('It matches: ledger/acme 1001, ledger/acme2 1001.')]);
  });

  it('does not select an event without a tenant instead, if the definitions are unavailable', async () => {
    const h = await aTenantLedger();
    await h.payFor('acme', '1001');
    await h.deliver('1001');
    h.deployment.sources = async () => undefined;

    const { code, notes } = await h.run('events erase 1001 --reason x --yes');

    expect([code, notes]).toEqual([1, expect.stringContaining('It matches: shop 1001, ledger/acme 1001.')]);
  });

  it('needs no definitions on a stack without tenants', async () => {
    const h = await createTestSystem();
    await h.deliver('1001');
    h.deployment.sources = () => expect.unreachable();

    expect((await h.run('events show 1001')).code).toBe(0);
  });

  it('needs its tenant even if only one tenant has it', async () => {
    const h = await aTenantLedger();
    await h.payFor('acme2', '1001');

    expect((await h.run('events erase ledger 1001 --reason x --yes')).notes).toContain(
      'It matches: ledger/acme2 1001.',
    );
    expect((await h.run('events erase 1001 --tenant acme --reason x --yes')).notes).toContain('was not found');
    expect((await h.run('events show ledger 1002')).notes).toContain('ledger has tenants, so add --tenant');
  });

  it('selects the event of a source without tenants only if no tenant has that ID', async () => {
    const h = await twins();
    await h.deliver('1001');
    await h.deliver('1002');

    expect((await h.run('events show 1001')).notes).toMatch(/ shop 1001 .*needs its tenant/s);
    expect((await h.run('events show shop 1001')).printed[0]).toBe('shop 1001');
    expect((await h.run('events show 1002')).printed[0]).toBe('shop 1002');
  });

  it.each(['ledger/acme 1001', 'ledger 1001 --tenant acme', '1001 --tenant acme'])('is found as %s', async (name) => {
    const h = await twins();

    expect(await h.json(`events show ${name}`)).toMatchObject([{ source: 'ledger', tenant: 'acme', eventId: '1001' }]);
  });

  it("does not erase the remaining repair of another source's event in place of a tenant's event", async () => {
    const h = await aTenantLedger();
    await h.payFor('acme', '1001');
    await (await h.deployment.sequences()).addRepairSources(['repair:fix:shop'], h.clock.now());
    await h.services.history?.save(
      newRecord('repair:fix:shop#1001', { types: ['paid'], receivedAt: h.clock.now() }, 30),
    );

    const { code, notes } = await h.run('events erase 1001 --reason x --yes');

    expect([code, notes]).toEqual([1, expect.stringContaining('It matches: repair:fix:shop 1001, ledger/acme 1001.')]);
  });

  it('is not mistaken for a source because it starts with the name of one', async () => {
    const h = await twins();

    expect((await h.run('events show shop/1')).notes).toContain('"shop/1" was not found');
  });

  it('is refused with two different tenants', async () => {
    const h = await twins();

    const { code, notes } = await h.run('events erase ledger/acme 1001 --tenant acme2 --reason x --yes');

    expect([code, notes]).toEqual([1, expect.stringContaining('different tenant')]);
  });
});

describe('a changing command', () => {
  it.each([
    ['events erase --reason x', book(1), 'event'],
    ['events replay --release first --reason x', book(1), 'event'],
    ['events repair fix --release first', book(1), 'event'],
    ['events park --messages', book(1), 'message'],
    ['events park', failing, 'event'],
    ['events retry', failing, 'event'],
  ])('%s --tag counts each tenant, also with --yes', async (line, handler, noun) => {
    const h = await twins(handler);
    h.release('second', { repairs: { fix: { paid: book(1) } } });

    const { notes } = await h.run(`${line} --tag cus_7 --yes`);

    expect(notes).toContain(`covers 2 tenants. To select one, add --tenant.\n  acme: 1 ${noun}\n  acme2: 1 ${noun}\n`);
  });

  it("retries one tenant's events, in the queue group of the source", async () => {
    const h = await twins(failing);
    h.release('second');

    const lines = await h.json('events retry --tenant acme --yes');
    const group = h.queues.messages(EVENTS).at(-1)?.groupId;
    await h.workAll();

    expect(lines).toMatchObject([{ kind: 'queued', source: 'ledger', tenant: 'acme', eventId: '1001' }]);
    expect([group, await h.balances()]).toEqual(['ledger', { acme: 1 }]);
  });

  it("parks one tenant's events", async () => {
    const h = await twins(failing);

    await h.run('events park --tenant acme --yes');

    expect(h.parked().map(({ source }) => source)).toEqual(['ledger/acme']);
  });

  it("parks one tenant's messages, and keeps the tenant in the next command", async () => {
    const h = await twins();

    const { notes } = await h.run('events park --messages --source ledger/acme --yes');
    await h.consume();

    expect([h.api.sent, notes]).toEqual([['ledger/acme2#1001#1'], expect.stringContaining('outbox --tenant acme ')]);
  });

  it("retries one tenant's messages", async () => {
    const h = await twins();
    h.api.fail();
    await h.consume();

    const lines = await h.json('events retry --messages --tenant acme --yes');

    expect(lines).toMatchObject([{ id: 'ledger/acme#1001#1', tenant: 'acme' }]);
  });

  it.each(['--tenant acme --release first', '1001 --tenant acme'])('replays one tenant with %s', async (selection) => {
    const h = await twins();
    h.release('second');

    const lines = await h.json(`events replay ${selection} --reason x --yes`);
    await h.workAll();

    expect(lines).toMatchObject([{ source: 'ledger', tenant: 'acme' }]);
    expect(await h.balances()).toEqual({ acme: 2, acme2: 1 });
  });

  it('backfills one tenant', async () => {
    const h = await aTenantLedger();
    await h.postBoth(paid('1001', { type: 'refunded' }));
    h.release('second', { on: { refunded: book(-1) } });

    await h.run('events backfill --tenant acme --yes');
    await h.workAll();

    expect(await h.balances()).toEqual({ acme: -1 });
  });
});

it("exports each tenant's event to a file of its own, which names the tenant", async () => {
  const h = await twins();

  const { notes } = await h.run('events export ledger/acme 1001');
  await h.run('events export 1001 --tenant acme2');

  expect([...h.files].map(([name, bytes]) => [name, JSON.parse(Buffer.from(bytes).toString())])).toMatchObject([
    ['.oncehook/ledger-acme-1001.json', { source: 'ledger', tenant: 'acme' }],
    ['.oncehook/ledger-acme2-1001.json', { source: 'ledger', tenant: 'acme2' }],
  ]);
  expect(notes).toContain('send ledger --tenant NAME --file .oncehook/ledger-acme-1001.json');
});

it("counts the waiting events of a source's tenants together", async () => {
  const h = await twins(failing);

  const { backlog } = await readBacklog(h.services, 'ledger');

  expect(backlog.sources).toMatchObject([{ source: 'ledger', count: 2, latestError: { tenant: expect.any(String) } }]);
});
