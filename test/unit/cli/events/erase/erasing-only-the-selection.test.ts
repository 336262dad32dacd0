/** `events erase --complete` leaves other customers alone, also in a shared batch or at another tenant. */
import { DeleteItemCommand } from '@aws-sdk/client-dynamodb';
import { describe, expect, it } from 'vitest';
import { epochMs, hours } from '../../../../../lambda/core/time.ts';
import { hmac, Permanent } from '../../../../../lambda/oncehook.ts';
import { TABLES } from '../../../../support/config.ts';
import { SHOP } from '../../../../support/flows/a-receiver.ts';
import { ANN, anUntaggedMailer, ERASE_ANN, LEAKING } from '../../../../support/history/a-buyer.ts';
import { aTenantLedger, book, failing, paid } from '../../../../support/history/a-tenant-ledger.ts';
import { noise } from '../../../../support/history/test-system.ts';
import { DECIDED, statesIn } from './an-erasure.ts';

it.each([
  ['--source ledger', 'needs event IDs'],
  ['--payload-value 12345', 'six characters'],
  ['--tag cus_7 --status failed', 'cannot be used with'],
])('refuses the selection %s', async (flags, message) => {
  const m = await anUntaggedMailer();

  expect(await m.run(`events erase ${flags} ${DECIDED}`)).toMatchObject({
    code: 1,
    notes: expect.stringContaining(message),
  });
});

describe('a batch', () => {
  const provider = hmac({ ...SHOP, batch: '$' });

  async function aBatch(...others: readonly object[]) {
    const m = await anUntaggedMailer();
    m.release('batch', { ...LEAKING, provider, unhandled: 'park' });
    await m.sendSigned('ledger', { body: JSON.stringify([{ id: 'a', type: 'failing', email: ANN }, ...others]) });
    await m.pass(1);
    return m;
  }

  it('is refused without --whole-batch before anything is discarded', async () => {
    const m = await aBatch({ id: 'b', type: 'paid' });

    expect([(await m.run(ERASE_ANN)).code, await statesIn(m)]).toEqual([
      1,
      { 'ledger#a': 'failed', 'ledger#b': 'processed' },
    ]);
  });

  it("is erased only when the other customer's entry has finished, which is never discarded", async () => {
    const m = await aBatch({ id: 'b', type: 'failing', email: 'bob@example.com' });

    expect((await m.run(`${ERASE_ANN} --whole-batch`)).code).toBe(2);
    expect(await statesIn(m)).toEqual({ 'ledger#a': 'discarded', 'ledger#b': 'failed' });
    await m.recover({ provider });

    expect((await m.run(`${ERASE_ANN} --whole-batch`)).code).toBe(0);
    expect([await m.placesOf(ANN), m.api.mailed]).toEqual([[], ['bob@example.com']]);
  });

  it("keeps the dead letter of another customer's entry that has no inbox row", async () => {
    const m = await aBatch({ id: 'b', type: 'unhandled' });

    expect([(await m.run(`${ERASE_ANN} --whole-batch`)).code, m.parked()]).toMatchObject([2, [{ eventId: 'b' }]]);
  });

  it('that is parked whole is discarded by its ID, but not by a value', async () => {
    const m = await aBatch({ id: 'b', email: 'bob@example.com' });
    const [{ eventId = '' } = {}] = m.parked();

    expect([(await m.run(`${ERASE_ANN} --whole-batch`)).code, m.parked().length]).toEqual([2, 1]);
    expect([(await m.run(`events erase ledger ${eventId} --whole-batch ${DECIDED}`)).code, m.parked()]).toEqual([
      0,
      [],
    ]);
  });

  it('keeps its body if an entry appears after the confirmation', async () => {
    const m = await aBatch({ id: 'b', type: 'paid' });
    const record = await m.services.history?.read('ledger#b');
    let late: Promise<unknown> | undefined;
    const { worker } = m.deployment;
    m.deployment.worker = () => {
      late ??= record && m.services.history?.save({ ...record, key: 'ledger#late', revision: 0 });
      return worker();
    };

    const { code } = await m.run(`${ERASE_ANN} --whole-batch`);

    expect(await late).toBe(true);
    expect([code, Object.values(await statesIn(m)).join()]).toEqual([2, expect.not.stringContaining('erased')]);
  });
});

it("does not discard another customer's event whose body an interrupted erasure has removed", async () => {
  const m = await anUntaggedMailer();
  await m.deliver('bob', 'failing', { email: 'bob@example.com', note: noise(40_000) }, 'ledger');
  const { history } = m.services;
  await history?.eraseBody((await history.read('ledger#bob'))?.bodyId ?? '', epochMs(m.clock.now() + hours(1)));

  expect([(await m.run(ERASE_ANN)).code, await statesIn(m)]).toEqual([2, { 'ledger#bob': 'failed' }]);
});

describe('tenants', () => {
  const CLOSE = `events erase --tenant acme ${DECIDED}`;

  it.each(['--tag cus_777', '--payload-value cus_777'])('are selected by %s only with --tenant', async (flag) => {
    const h = await aTenantLedger();
    h.release('down', { on: { paid: failing } });
    await h.postBoth(paid('1', { customer: 'cus_777' }));

    const { code, notes } = await h.run(`events erase ${flag} ${DECIDED}`);
    expect([code, await statesIn(h)]).toEqual([2, { 'ledger/acme#1': 'failed', 'ledger/acme2#1': 'failed' }]);
    expect(notes).toMatch(/Remaining: .*--tenant.*(\n +acme2?: 1 event){2}/);
    expect(notes.split('\n').at(-1)).toMatch(/^Incomplete\. .*2 events of tenants.*--tenant/);

    expect((await h.run(`${CLOSE} ${flag}`)).code).toBe(0);
    expect(await statesIn(h)).toEqual({ 'ledger/acme#1': 'discarded erased', 'ledger/acme2#1': 'failed' });
  });

  it('are closed with one command of about 25 lines', async () => {
    const h = await aTenantLedger();
    h.release('good', { on: { paid: book(1), failing, broken: () => Promise.reject(new Permanent('no plan')) } });
    for (let n = 0; n < 37; n += 1) await h.postBoth(paid(`${n}`));
    await h.consume();
    for (const type of ['paid', 'failing', 'broken']) await h.postBoth(paid(type, { type }));
    const other = await h.itemsOf('acme2');

    const { code, printed, notes } = await h.run(CLOSE);

    expect([code, notes]).toEqual([0, expect.stringContaining('40 events erased')]);
    expect(notes).toMatch(/First remove the tenant.*DISCARD/s);
    expect(printed.length + notes.split('\n').length).toBeLessThanOrEqual(25);
    expect(JSON.stringify(await h.itemsOf('acme'))).not.toContain('cus_7');
    expect(await h.itemsOf('acme2')).toEqual(other);
  });

  it('lose a failing event that history lacks, and a failing message whose event has expired', async () => {
    const h = await aTenantLedger();
    h.api.fail(() => new Error('private'));
    await h.payFor('acme', 'old');
    await h.consume();
    for (const TableName of [TABLES.inbox, 'history'])
      await h.stage.client.send(new DeleteItemCommand({ TableName, Key: { id: { S: 'ledger/acme#old' } } }));
    h.release('down', { on: { paid: () => Promise.reject(new Error('private')) }, history: false });
    await h.payFor('acme', 'unrecorded');

    const { code } = await h.run(CLOSE);
    h.api.recover();
    h.release('up');
    await h.pass(10);

    expect([code, h.api.sent, h.queued()]).toEqual([0, [], []]);
    expect(JSON.stringify(await h.itemsOf('acme'))).not.toContain('private');
  });

  it('keep an event that arrives after the confirmation, and its dead letter is named', async () => {
    const h = await aTenantLedger();
    h.release('queued', { process: 'queued' });
    await h.payFor('acme', 'early');
    h.api.fail(() => new Permanent('no mailbox'));
    h.clock.onWait = async () => {
      await h.payFor('acme', 'late');
      await h.pass(1);
    };

    const { code, notes } = await h.run(CLOSE);

    expect([code, h.inQueue('outboxDlq')]).toEqual([2, ['ledger/acme#late#1']]);
    expect(notes).toMatch(/Remaining: 1 outbox message.*\n +ledger\/acme#late#1/);
    expect(await statesIn(h)).toEqual({ 'ledger/acme#early': 'processed erased', 'ledger/acme#late': 'processed' });
  });
});
