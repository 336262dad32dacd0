/** What an operator has parked on purpose is redriven only by a command that names it. */
import { describe, expect, it } from 'vitest';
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
