import { describe, expect, it } from 'vitest';
import { Permanent } from '../../../../lambda/oncehook.ts';
import { aMailer } from '../../../support/history/a-mailer.ts';

/** The receipt of `a1` has failed, and the receipt of `b1` was discarded. */
async function aDiscardedMessage() {
  const m = await aMailer();
  m.api.fail();
  await m.payAs('cus_a', 'a1');
  await m.payAs('cus_b', 'b1');
  await m.consume();
  await m.run('events park b1 --messages --yes');
  await m.run('dlq discard --queue outbox --all --reason wrong --yes');
  return m;
}

describe('the inbox commands', () => {
  it('show a discarded message as discarded, and keep the stored status in JSON', async () => {
    const { run, json } = await aDiscardedMessage();

    expect((await run('inbox list --status parked')).printed[1]).toMatch(/^discarded .*ledger#b1#1/);
    expect((await run('inbox show outbox: ledger#b1#1')).printed[1]).toMatch(/status +discarded$/);
    expect(await json('inbox list --status parked')).toMatchObject([{ status: 'parked' }]);
  });

  it('show a held message as held, and keep the stored status in JSON', async () => {
    const { run, json } = await aDiscardedMessage();

    await run('events park a1 --messages --yes');

    expect((await run('inbox list --status failed')).printed[1]).toMatch(/^held .*ledger#a1#1/);
    expect((await run('inbox show outbox: ledger#a1#1')).printed[1]).toMatch(/status +held$/);
    expect(await json('inbox list --status failed')).toMatchObject([{ status: 'failed' }]);
  });

  it('show an event as parked until it is discarded', async () => {
    const { release, payAs, workAll, run } = await aMailer();
    release('bad', { on: { paid: () => Promise.reject(new Permanent('no')) } });
    await payAs('cus_a', 'a1');
    await workAll();
    const before = await run('inbox list');

    await run('dlq discard --all --reason wrong --yes');

    expect([before.printed[1], (await run('inbox list')).printed[1]]).toEqual([
      expect.stringMatching(/^parked /),
      expect.stringMatching(/^discarded /),
    ]);
  });

  it('do not show an erasure as the message of an error', async () => {
    const { run } = await aDiscardedMessage();

    await run('events erase --tag cus_b --reason asked --yes');

    expect((await run('inbox list --status parked')).printed[1]).toMatch(/Error \(message erased\)$/);
    expect((await run('inbox show outbox: ledger#b1#1')).printed.join('\n')).toContain('Error (message erased)');
  });

  it('count messages apart from events', async () => {
    const { run } = await aDiscardedMessage();

    expect((await run('inbox list')).notes).toMatch(/^2 outbox messages$/m);
    expect((await run('inbox list --all --yes')).notes).toMatch(/^2 events and 2 outbox messages$/m);
  });
});
