import { DeleteItemCommand } from '@aws-sdk/client-dynamodb';
import { describe, expect, it } from 'vitest';
import { hmac, Permanent } from '../../../../../lambda/oncehook.ts';
import { TABLES } from '../../../../support/config.ts';
import { SHOP } from '../../../../support/flows/a-receiver.ts';
import { aTenantLedger, book, failing, paid } from '../../../../support/history/a-tenant-ledger.ts';
import { noise } from '../../../../support/history/test-system.ts';
import { HISTORY_CONFIG } from '../../../../support/history-table.ts';

const ERASE = 'events erase --tenant acme --reason closed';

describe('events erase --tenant', () => {
  const large = { note: noise(400_000) };

  it.each([
    ['a small body', paid('1001'), {}],
    ['a body in S3', paid('1001', large), {}],
    ['a batch', [paid('1001'), paid('1002')], { batch: '$' } as const],
    ['a batch in S3', [paid('1001', large), paid('1002')], { batch: '$' } as const],
  ])('erases one tenant and its repairs, and leaves the other with the same payload: %s', async (_name, body, more) => {
    const h = await aTenantLedger();
    h.release('first', { provider: hmac({ ...SHOP, ...more }), repairs: { fix: { paid: book(1) } } });
    await h.postBoth(body);
    await h.workAll();
    await h.run('events repair fix --release first --accept-warnings --yes');
    await h.pass(1);
    const other = await h.itemsOf('acme2');

    const { code } = await h.run(`${ERASE} --yes`);

    const payloads = (await h.json('events list --tenant acme')).map(({ payload }) => payload);
    expect([code, payloads]).toEqual([0, Array(Array.isArray(body) ? 4 : 2).fill('erased')]);
    expect(JSON.stringify(await h.itemsOf('acme'))).not.toContain('cus_7');
    expect(await h.itemsOf('acme2')).toEqual(other);
    for (const source of ['ledger/acme2', 'repair:fix:ledger/acme2'])
      expect((await h.run(`events show ${source} 1001 --body`)).body === JSON.stringify(body)).toBe(true);
  });

  it("erases one event's repairs with it, and not the other tenant's", async () => {
    const h = await aTenantLedger();
    h.release('first', { repairs: { fix: { paid: book(1) } } });
    await h.postBoth(paid('1001'));
    await h.run('events repair fix --release first --accept-warnings --yes');

    const { printed } = await h.run('events erase 1001 --tenant acme --reason closed --yes');

    expect(printed).toEqual(['repair:fix:ledger/acme 1001  erased', 'ledger/acme 1001  erased']);
  });

  it('names what is unfinished before it asks', async () => {
    const h = await aTenantLedger();
    await h.postBoth(paid('1001'));
    h.release('down', { on: { paid: failing } });
    await h.postBoth(paid('1002'));

    const { notes } = await h.run(ERASE);

    expect(notes).toMatch(/unfinished.*\n +failed .* ledger\/acme 1002 .*\n +emitted +ledger\/acme#1001#1/);
    expect(notes).not.toContain('acme2');
  });

  it.each([0, 1000])('stops and deletes a message that was redriven %i ms earlier', async (elapsed) => {
    const h = await aTenantLedger();
    h.api.fail(() => new Permanent('the mailbox is full'));
    await h.payFor('acme', '1001');
    await h.consume();
    h.api.recover();
    await h.run('dlq redrive --queue outbox --all');
    h.clock.advance(elapsed);

    await h.run('events park --messages --tenant acme --reason closed --yes');
    await h.run('dlq discard --queue outbox --tenant acme --stop-replays --reason closed --yes');
    const { code } = await h.run(`${ERASE} --yes`);
    await h.pass(10);

    expect([code, h.api.sent, h.inQueue('outbox'), h.inQueue('outboxDlq')]).toEqual([0, [], [], []]);
  });

  it("advises --complete, which then stops this tenant's messages only", async () => {
    const h = await aTenantLedger();
    for (const id of ['1', '2', '3', '4']) await h.postBoth(paid(id));

    const { notes } = await h.run(`${ERASE} --yes`);
    await h.run(`${ERASE} --yes --complete`);
    await h.pass(1);

    expect(notes).toMatch(/Remaining: 4 outbox messages: .* add --complete/);
    expect(h.api.sent.map((id) => id.split('#')[0])).toEqual(Array(4).fill('ledger/acme2'));
  });

  it('names a failing event that history lacks, and a failing message whose event has expired', async () => {
    const h = await aTenantLedger();
    h.api.fail();
    await h.payFor('acme', 'old');
    await h.consume();
    for (const TableName of [TABLES.inbox, HISTORY_CONFIG.table])
      await h.stage.client.send(new DeleteItemCommand({ TableName, Key: { id: { S: 'ledger/acme#old' } } }));
    h.release('down', { on: { paid: failing }, history: false });
    await h.payFor('acme', 'unrecorded');

    const { code, notes } = await h.run(`${ERASE} --yes`);

    expect(notes).toMatch(/failed .* ledger\/acme unrecorded .*\n +failed +ledger\/acme#old#1/);
    expect([code, notes]).toEqual([2, expect.stringContaining('Remaining: 1 event and 1 outbox message')]);
  });

  it('says that a mistyped tenant matches nothing, and names no other tenant', async () => {
    const h = await aTenantLedger();
    await h.payFor('acme2', '1001');

    const { notes } = await h.run(`${ERASE} --yes`);

    expect(notes).toMatch(/Nothing matches this tenant\..*\n0 events to erase/s);
    expect(notes).not.toContain('acme2');
  });
});
