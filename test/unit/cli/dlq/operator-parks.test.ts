/** What an operator has parked on purpose is redriven only by a command that names it. */
import { describe, expect, it } from 'vitest';
import { onceConsumer, Permanent } from '../../../../lambda/oncehook.ts';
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

describe('a parked message that an operator has parked again', () => {
  const SELECTION = '--queue outbox --because operator';

  /** The receipts of `e1` and `e2` are parked as `permanent`. Only the first was parked again. */
  async function parkedAgain() {
    const m = await aMailer();
    m.api.fail(() => new Permanent('the address was rejected'));
    await m.pay('e1').then(m.consume);
    await m.run('events park --messages --topic receipt --reason fraud --yes');
    await m.pay('e2').then(m.consume);
    m.api.recover();
    return m;
  }

  it('is listed and redriven by --because operator, as the skipped redrive advises', async () => {
    const m = await parkedAgain();

    const listed = await m.json(`dlq list ${SELECTION}`);
    const { notes } = await m.run('dlq redrive --queue outbox --all');
    await m.pass(10);
    const { code } = await m.run(`dlq redrive ${SELECTION}`);
    await m.pass(10);

    expect(listed).toMatchObject([{ id: 'ledger#e1#1', reason: 'permanent' }]);
    expect(notes).toContain('1 skipped as parked by an operator (redrive with --because operator)');
    expect([code, m.api.sent]).toEqual([0, ['ledger#e2#1', 'ledger#e1#1']]);
  });

  it('is not discarded by --because operator', async () => {
    const m = await parkedAgain();

    await m.run(`dlq discard ${SELECTION} --reason wrong --yes`);

    expect(await m.json('dlq list --queue outbox')).toHaveLength(2);
  });

  it('still needs the flag for its first reason', async () => {
    const calls: string[] = [];
    const consumer = onceConsumer(async ({ id }, work) => {
      await work.step('send', async () => (calls.push(id) > 1 ? 'sent' : { data: null, error: { statusCode: 401 } }));
    });
    const m = await aMailer({ consumer });
    await m.pay('e1').then(m.consume);
    await m.run('events park --messages --topic receipt --reason fraud --yes');

    const plain = await m.run(`dlq redrive ${SELECTION}`);
    const confirmed = await m.run(`dlq redrive ${SELECTION} --process-unconfirmed --yes`);
    await m.pass(10);

    expect([plain.code, plain.notes]).toEqual([2, expect.stringContaining('--process-unconfirmed')]);
    expect([confirmed.code, calls.length, await m.json('dlq list')]).toEqual([0, 2, []]);
  });
});
