import { PutItemCommand } from '@aws-sdk/client-dynamodb';
import { describe, expect, it } from 'vitest';
import { CONFIG } from '../../../support/config.ts';
import { aParkedReceipt, DISCARD, ID, PARK, REDRIVE } from '../../../support/history/a-parked-receipt.ts';

describe('a redrive', () => {
  it('sends the corrected copy, and skips the dead letter that it replaces', async () => {
    const { run, replayTo, pass, api, inQueue } = await aParkedReceipt();
    await replayTo('right\uffff');
    await pass(1);
    api.recover();

    const { code, notes } = await run(REDRIVE);
    await run(DISCARD);
    await pass(1);

    expect([code, api.mailed, inQueue('outboxDlq')]).toEqual([2, ['right\uffff'], []]);
    expect(notes).toContain('1 redriven, 1 skipped as replaced');
  });

  it.each([
    ['right', 2, []],
    ['wrong', 0, ['wrong']],
  ])('of a held message that a replay has emitted as %s exits with %i', async (to, exitCode, mailed) => {
    const { run, replayTo, consume, pass, api } = await aParkedReceipt();
    api.fail();
    await run(REDRIVE);
    await consume();
    await run(PARK);
    await replayTo(to);
    api.recover();

    const { code } = await run(`${REDRIVE} --because operator`);
    await pass(10);

    expect([code, api.mailed]).toEqual([exitCode, mailed]);
  });

  it('ends the hold of a corrected copy that has had no attempt', async () => {
    const { run, replayTo, pass, api } = await aParkedReceipt();
    await run(DISCARD);
    await replayTo('right');
    await run(PARK);
    api.recover();

    await run(`${REDRIVE} --because operator`);
    await pass(1);

    expect(api.mailed).toEqual(['right']);
  });

  it.each([
    ['InternalServerError', 1, []],
    ['AccessDeniedException', 0, [ID]],
  ])("that cannot read the event's row because of %s exits with %i", async (name, code, queued) => {
    const { run, stage, inQueue } = await aParkedReceipt();
    stage.intercept((call) =>
      /GetItem/.test(call.name) ? { before: Object.assign(new Error('no'), { name }) } : undefined,
    );

    expect([(await run(REDRIVE)).code, inQueue('outbox')]).toEqual([code, queued]);
  });

  it("goes on if a later release has written the event's row", async () => {
    const { run, stage, inQueue } = await aParkedReceipt();
    const Item = { id: { S: 'ledger#a1' }, v: { N: '99' } };
    await stage.client.send(new PutItemCommand({ TableName: 'inbox', Item }));

    expect([(await run(REDRIVE)).code, inQueue('outbox')]).toEqual([0, [ID]]);
  });

  it('sends a dead letter that the replay did not emit again', async () => {
    const { run, replayTo, pass, api } = await aParkedReceipt();
    await replayTo();
    api.recover();

    await run(REDRIVE);
    await pass(1);

    expect(api.mailed).toEqual(['wrong']);
  });
});

it('the console reports the redrive of a corrected copy, although a replaced dead letter follows it', async () => {
  const { replayTo, pass, api, call, queues } = await aParkedReceipt();
  await replayTo('right');
  await pass(1);
  for (const { id, body, attributes } of queues.messages(CONFIG.outboxDlqUrl).slice(0, 1)) {
    queues.delete(CONFIG.outboxDlqUrl, id);
    for (let n = 0; n < 10; n += 1) queues.put(CONFIG.outboxDlqUrl, body, attributes);
  }
  api.recover();

  const results = await call('redrive', { queue: 'outbox', keys: [ID] });
  await pass(1);

  expect([results, api.mailed]).toMatchObject([[{ key: ID, ok: true }], ['right']]);
});
