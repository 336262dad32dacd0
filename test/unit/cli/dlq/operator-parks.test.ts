/** What an operator has parked on purpose is redriven only by a command that names it. */
import { describe, expect, it } from 'vitest';
import { Permanent } from '../../../../lambda/oncehook.ts';
import { aMailer } from '../../../support/history/a-mailer.ts';

async function aParkedFraud(kind: 'event' | 'message') {
  const m = await aMailer();
  if (kind === 'event') {
    await m.deliver('e1', 'failing');
    await m.run('events park shop e1 --reason fraud --yes');
    m.deploy('failing');
  } else {
    m.api.fail();
    await m.payAs('ann', 'e1');
    await m.consume();
    await m.run('events park ledger e1 --messages --reason fraud --yes');
    m.api.recover();
  }
  return {
    ...m,
    async redrive(selection: string) {
      const result = await m.run(`dlq redrive ${selection}${kind === 'event' ? '' : ' --queue outbox'}`);
      await m.pass(10);
      return { ...result, applied: kind === 'event' ? await m.effects() : m.api.sent.length };
    },
  };
}

describe.each(['event', 'message'] as const)('the %s that an operator has parked', (kind) => {
  it.each([0, 10])('is skipped by --all after %i minutes', async (minutes) => {
    const p = await aParkedFraud(kind);
    await p.pass(minutes);

    const { code, applied, notes } = await p.redrive('--all');

    expect([code, applied, notes]).toEqual([2, 0, expect.stringContaining('--because operator')]);
  });

  it.each(['--id e1', '--because operator'])('is redriven by %s', async (selection) => {
    const p = await aParkedFraud(kind);

    expect(await p.redrive(selection)).toMatchObject({ code: 0, applied: 1 });
  });
});

it('advises --id for a message that was parked again, because it keeps its first reason', async () => {
  const m = await aMailer();
  m.api.fail(() => new Permanent('the address was rejected'));
  await m.pay('e1').then(m.consume);
  await m.run('events park ledger e1 --messages --reason fraud --yes');
  m.api.recover();

  const { notes } = await m.run('dlq redrive --queue outbox --all');
  const { code } = await m.run('dlq redrive --queue outbox --id ledger#e1#1');
  await m.pass(10);

  expect(notes).toContain('1 skipped as parked by an operator (redrive each with --id)');
  expect(notes).not.toContain('--because');
  expect([code, m.api.sent]).toEqual([0, ['ledger#e1#1']]);
});
