import { describe, expect, it } from 'vitest';
import { hours, Permanent } from '../../../../lambda/oncehook.ts';
import { CONFIG } from '../../../support/config.ts';
import { aMailer } from '../../../support/history/a-mailer.ts';
import { aParkedReceipt, DISCARD, REPLAY } from './a-parked-receipt.ts';

const BY_REASON = 'dlq discard --queue outbox --because permanent --reason invalid --yes';

it.each([DISCARD, BY_REASON])('"%s --possibly-applied" needs no access to the inbox', async (discard) => {
  const { run, stage, inQueue } = await aParkedReceipt();
  stage.intercept(() => ({ before: Object.assign(new Error('denied'), { name: 'AccessDeniedException' }) }));

  const { code, notes } = await run(`${discard} --possibly-applied`);

  expect([code, inQueue('outboxDlq'), notes]).toEqual([0, [], expect.stringContaining('were not stopped')]);
});

describe('a message whose second copy has left a second dead letter', () => {
  const ID = 'ledger#a1#1';

  async function twoDeadLetters() {
    const m = await aMailer();
    m.api.fail(() => new Permanent('It may have been sent.'));
    await m.payAs('cus_a', 'a1');
    await m.dispatch();
    const { body, attributes } = m.queues.messages(CONFIG.outboxQueueUrl)[0] ?? expect.fail();
    await m.pass(1);
    m.queues.put(CONFIG.outboxQueueUrl, body, attributes);
    await m.pass(1);
    m.clock.advance(1000);
    expect([m.inQueue('outboxDlq'), m.api.attempted.length]).toEqual([[ID, ID], 1]);
    return m;
  }

  it.each([
    ['succeeds', [ID], [ID]],
    ['is parked again', [], [ID, ID]],
  ])('makes one call for a redrive that %s', async (_name, sent, deadLetters) => {
    const { run, pass, api, inQueue } = await twoDeadLetters();
    if (sent.length > 0) api.recover();

    await run('dlq redrive --queue outbox --all');
    await pass(30);

    expect([api.attempted.length, api.sent, inQueue('outboxDlq')]).toEqual([2, sent, deadLetters]);
  });

  it.each([DISCARD, 'dlq redrive --queue outbox --all'])(
    'is sent once if a redrive is followed by: %s',
    async (next) => {
      const { run, pass, api, inQueue } = await twoDeadLetters();
      api.recover();
      await run(`dlq redrive --queue outbox --id ${ID}`);

      await run(next);
      await pass(30);

      expect([api.attempted.length, api.sent, inQueue('outboxDlq')]).toEqual([2, [ID], []]);
    },
  );

  it.each(['--all', `--id ${ID}`])('makes no call after a discard with %s', async (selection) => {
    const { run, pass, api, inQueue } = await twoDeadLetters();
    api.recover();

    await run(`dlq discard --queue outbox ${selection} --reason sent --yes`);
    await run('dlq redrive --queue outbox --all');
    await pass(30);

    expect([api.attempted.length, inQueue('outboxDlq')]).toEqual([1, []]);
  });
});

describe('a discard by the reason permanent, of a message that an outage has parked', () => {
  const ID = 'ledger#a1#1';

  async function parkedByOutage() {
    const m = await aMailer();
    m.api.fail();
    await m.payAs('cus_a', 'a1');
    await m.dispatch();
    const { body, attributes } = m.queues.messages(CONFIG.outboxQueueUrl)[0] ?? expect.fail();
    while (m.inQueue('outboxDlq').length === 0) {
      m.clock.advance(hours(2));
      await m.consume();
    }
    m.clock.advance(1000);
    return { ...m, sendAgain: () => m.queues.put(CONFIG.outboxQueueUrl, body, attributes) };
  }

  it('is refused for its second copy, so that a redrive still sends it', async () => {
    const { run, pass, api, inQueue, sendAgain } = await parkedByOutage();
    sendAgain();
    await pass(1);
    api.recover();

    const { code, notes } = await run(BY_REASON);
    const left = inQueue('outboxDlq');
    await run('dlq redrive --queue outbox --all');
    await pass(30);

    expect([code, left, api.sent]).toEqual([1, [ID, ID], [ID]]);
    expect(notes).toContain(`${ID} is also parked as retry-period-ended`);
  });

  it('is refused with --max, even if SQS returns the first dead letter last', async () => {
    const { run, pass, queues, inQueue, sendAgain } = await parkedByOutage();
    sendAgain();
    await pass(1);
    const { id, body, attributes } = queues.messages(CONFIG.outboxDlqUrl)[0] ?? expect.fail();
    queues.delete(CONFIG.outboxDlqUrl, id);
    for (let n = 0; n < 10; n += 1) queues.put(CONFIG.outboxDlqUrl, body, { ...attributes, id: `ledger#b${n}#1` });
    queues.put(CONFIG.outboxDlqUrl, body, attributes);

    const { code, notes } = await run(`${BY_REASON} --max 1`);

    expect([code, inQueue('outboxDlq').length]).toEqual([1, 12]);
    expect(notes).toContain(`${ID} is also parked as retry-period-ended`);
  });

  /** Redrives only the first dead letter, so the second copy is not noted as a spare. */
  async function redrivenByReason() {
    const m = await parkedByOutage();
    m.sendAgain();
    await m.pass(1);
    m.clock.advance(1000);
    await m.run('dlq redrive --queue outbox --because retry-period-ended');
    expect(m.inQueue('outboxDlq')).toEqual([ID]);
    return m;
  }

  it.each(['queued', 'failed'])('is refused while the redrive of the first dead letter is %s', async (state) => {
    const { run, pass, consume, api, inQueue } = await redrivenByReason();
    if (state === 'failed') await consume();
    api.recover();

    const { code, notes } = await run(BY_REASON);
    await pass(30);

    expect([code, api.sent]).toEqual([1, [ID]]);
    expect(notes).toContain(`${ID} has a redrive that has not finished`);
    expect([(await run(BY_REASON)).code, inQueue('outboxDlq')]).toEqual([0, []]);
  });

  it.each([`--id ${ID}`, '--stop-replays'])('warns that it stops a queued redrive with %s', async (flag) => {
    const { run, pass, api } = await redrivenByReason();
    api.recover();

    const { code, notes } = await run(`${BY_REASON} ${flag}`);
    await pass(30);

    expect([code, api.sent]).toEqual([0, []]);
    expect(notes).toContain('The discard stops that too');
  });

  it('deletes a redriven copy that threw Permanent itself', async () => {
    const { run, pass, api, inQueue } = await parkedByOutage();
    api.fail(() => new Permanent('no such template'));
    await run('dlq redrive --queue outbox --all');
    await pass(1);
    expect(inQueue('outboxDlq')).toEqual([ID]);

    const { code } = await run(BY_REASON);

    expect([code, inQueue('outboxDlq')]).toEqual([0, []]);
  });

  it('deletes only the spare that a redrive of both dead letters has left', async () => {
    const { run, pass, api, clock, inQueue, sendAgain } = await parkedByOutage();
    sendAgain();
    await pass(1);
    api.recover();
    clock.advance(1000);
    await run(`dlq redrive --queue outbox --id ${ID}`);

    const { code } = await run(BY_REASON);
    await pass(30);

    expect([code, api.sent, inQueue('outboxDlq')]).toEqual([0, [ID], []]);
  });

  it('stops the message if the operator names it', async () => {
    const { run, pass, api, sendAgain } = await parkedByOutage();
    sendAgain();
    await pass(1);
    api.recover();

    const { code } = await run(`${BY_REASON} --id ${ID}`);
    await run('dlq redrive --queue outbox --all');
    await pass(30);

    expect([code, api.sent]).toEqual([0, []]);
  });

  it("deletes a replay's copy that threw Permanent itself", async () => {
    const { run, pass, api, inQueue } = await parkedByOutage();
    api.fail(() => new Permanent('no such template'));
    await run(REPLAY);
    await pass(1);
    expect(inQueue('outboxDlq')).toEqual([ID, ID]);

    const { code } = await run(BY_REASON);

    expect([code, inQueue('outboxDlq')]).toEqual([0, [ID]]);
  });
});

describe('a discard by the reason permanent, after a replay has corrected the message', () => {
  const ID = 'ledger#a1#1';

  it('spares the failed copy of the replay, although the row notes an earlier redrive', async () => {
    const { run, pass, api, clock, inQueue } = await aParkedReceipt();
    await run('dlq redrive --queue outbox --all');
    await pass(1);
    clock.advance(1000);
    api.fail();
    await run(REPLAY);
    await pass(1);
    api.recover();

    const { code } = await run(BY_REASON);
    await pass(30);

    expect([code, api.sent, inQueue('outboxDlq')]).toEqual([0, [ID], []]);
  });

  it("is refused if an outage has parked the replay's copy", async () => {
    const { run, pass, consume, api, clock, inQueue } = await aParkedReceipt();
    api.fail();
    await run(REPLAY);
    await pass(1);
    while (inQueue('outboxDlq').length < 2) {
      clock.advance(hours(2));
      await consume();
    }
    api.recover();
    clock.advance(1000);

    const { code, notes } = await run(BY_REASON);
    await run(`dlq redrive --queue outbox --id ${ID}`);
    await pass(30);

    expect([code, api.sent]).toEqual([1, [ID]]);
    expect(notes).toContain(`${ID} is also parked as retry-period-ended`);
  });
});

it('a discard by the reason permanent stops at --max in a FIFO queue, whose later messages are hidden', async () => {
  const { run, queues, clock, inQueue } = await aMailer({ isFifo: true });
  const attributes = { topic: 'receipt', createdAt: new Date(clock.now()).toISOString(), reason: 'permanent' };
  for (let n = 0; n < 12; n += 1)
    queues.put(`${CONFIG.outboxDlqUrl}.fifo`, '{}', { ...attributes, id: `ledger#b${n}#1` }, 'customer-1');

  const { code } = await run('dlq discard --queue outbox --because permanent --max 1 --reason invalid --yes');

  expect([code, inQueue('outboxDlq').length]).toEqual([0, 11]);
});
