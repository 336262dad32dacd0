import { expect, it } from 'vitest';
import { hours, Permanent } from '../../../../../../lambda/oncehook.ts';
import { CONFIG } from '../../../../../support/config.ts';
import { aCorrectingMailer } from '../../../../../support/history/a-mailer.ts';
import { aParkedReceipt, DISCARD, REPLAY } from './a-parked-receipt.ts';

const RIGHT = 'right@example.com';

/** An operator has parked a wrong receipt, and the consumer has parked the one that a replay corrected. */
async function aParkedCorrection({ hasSteps = false, to = RIGHT } = {}) {
  const m = await aCorrectingMailer({ hasSteps });
  m.api.fail();
  await m.payAs('cus_a', 'a1');
  await m.consume();
  await m.run('events park ledger a1 --messages --reason wrong --yes');
  await m.pass(1);
  m.release('fixed', { on: { paid: async (_event, work) => void work.emit('receipt', { to }) } });
  m.api.fail(() => new Permanent('no such template'));
  await m.run(REPLAY);
  await m.pass(1);
  m.api.recover();
  m.clock.advance(1000);
  expect(m.inQueue('outboxDlq')).toHaveLength(2);
  return m;
}

it.each([
  ['--because operator', [RIGHT]],
  ['--id SQS_ID', [RIGHT]],
  ['--all --max 1', [RIGHT]],
  ['--because operator --stop-replays', []],
  ['--id ledger#a1#1', []],
  ['--all', []],
])('after a discard with %s, a redrive mails %j', async (selection, mailed) => {
  const { run, json, pass, api, queues } = await aParkedCorrection();
  const { id } = queues.messages(CONFIG.outboxDlqUrl)[0] ?? expect.fail();

  const { code } = await run(`dlq discard --queue outbox ${selection.replace('SQS_ID', id)} --reason wrong --yes`);
  await run('dlq redrive --queue outbox --all');
  await pass(1);

  expect([code, api.mailed]).toEqual([0, mailed]);
  expect(await json('events list --message-status discarded')).toHaveLength(1 - mailed.length);
});

const DISCARD_WRONG = 'dlq discard --queue outbox --because operator --reason wrong --yes';
const REDRIVE = 'dlq redrive --queue outbox --id a1';

it.each([
  [DISCARD_WRONG, REDRIVE],
  [REDRIVE, DISCARD_WRONG],
])('the correction does not reuse the steps of the wrong message after "%s" and "%s"', async (...commands) => {
  const { run, pass, api } = await aParkedCorrection({ hasSteps: true });

  for (const command of commands) await run(command);
  await pass(1);

  expect(api.mailed).toEqual([RIGHT]);
});

it('a late copy of the discarded message does not run', async () => {
  const { run, pass, api, queues } = await aParkedCorrection();
  const { body, attributes } = queues.messages(CONFIG.outboxDlqUrl)[0] ?? expect.fail();
  const { reason: _, ...original } = attributes;

  await run(DISCARD_WRONG);
  queues.put(CONFIG.outboxQueueUrl, body, original);
  await pass(1);
  await run(REDRIVE);
  await pass(1);

  expect(api.mailed).toEqual([RIGHT]);
});

it("a replay's copy with the same payload is kept too", async () => {
  const { run, pass, api } = await aParkedCorrection({ to: 'cus_a@example.com' });

  await run(DISCARD_WRONG);
  await run(REDRIVE);
  await pass(1);

  expect(api.mailed).toEqual(['cus_a@example.com']);
});

it("an operator can still hold the correction's queued redrive", async () => {
  const { run, json, pass, api } = await aParkedCorrection();
  await run(REDRIVE);
  await run(DISCARD_WRONG);

  await run('events park ledger a1 --messages --reason wait --yes');

  expect(await json('dlq list --queue outbox')).toHaveLength(1);
  await pass(1);
  expect(api.mailed).toEqual([]);
});

it('keeps the correction if the wrong message was parked after it', async () => {
  const m = await aCorrectingMailer();
  await m.payAs('cus_a', 'a1');
  await m.dispatch();
  const { id, body, attributes } = m.queues.messages(CONFIG.outboxQueueUrl)[0] ?? expect.fail();
  m.queues.delete(CONFIG.outboxQueueUrl, id);
  m.api.fail((to) => (to === RIGHT ? new Error('503') : new Permanent('no such address')));
  m.release('fixed', { on: { paid: async (_event, work) => void work.emit('receipt', { to: RIGHT }) } });
  await m.run(REPLAY);
  for (let n = 0; n < 12; n += 1) await m.pass(1).then(() => m.clock.advance(hours(2)));
  m.queues.put(CONFIG.outboxQueueUrl, body, attributes);
  await m.pass(1);
  expect(await m.json('dlq list --queue outbox')).toMatchObject([
    { reason: 'retry-period-ended' },
    { reason: 'permanent' },
  ]);
  m.api.recover();

  await m.run('dlq discard --queue outbox --because permanent --reason wrong --yes');
  await m.run(REDRIVE);
  await m.pass(1);

  expect(m.api.mailed).toEqual([RIGHT]);
});

it('says before and afterward that the message is not stopped, unless another dead letter stops it', async () => {
  const [spared, stopped] = [await aParkedCorrection(), await aParkedCorrection()];

  const { notes } = await spared.run('dlq discard --queue outbox --all --max 1 --reason wrong --yes');

  expect(notes).toMatch(/does not stop it.*\n1 discarded\n.*was not stopped/s);
  expect((await stopped.run(DISCARD)).notes).not.toMatch(/not stop/);
});

// Otherwise the operator reads that the wrong message has survived, and stops the correction with --stop-replays.
it.each([
  [RIGHT, 2],
  ['cus_a@example.com', 0],
])('after a replay to %s, %i warnings say that what continues is a correction', async (to, count) => {
  const { run } = await aParkedCorrection({ to });

  const { notes } = await run(DISCARD_WRONG);

  expect(notes.split('\n').filter((line) => line.includes('correction'))).toHaveLength(count);
});

it.each([
  ['is failing', ['consume']],
  ['is failing, and then parked by an operator', ['consume', 'park']],
  ['is queued, and then parked by an operator', ['park']],
])('a discard by reason ends only the wrong message while its correction %s', async (_state, steps) => {
  const m = await aCorrectingMailer({ hasSteps: steps.includes('park') });
  m.api.fail(() => new Permanent('no such address'));
  await m.payAs('cus_a', 'a1');
  await m.dispatch();
  const { body, attributes } = m.queues.messages(m.urls.outbox)[0] ?? expect.fail();
  await m.pass(1);
  m.release('fixed', { on: { paid: async (_event, work) => void work.emit('receipt', { to: RIGHT }) } });
  m.api.fail();
  m.clock.advance(1000);
  await m
    .run(REPLAY)
    .then(() => m.workAll())
    .then(m.dispatch);
  m.clock.advance(1000);
  for (const step of steps)
    await (step === 'park' ? m.run('events park ledger a1 --messages --reason wait --yes') : m.consume());

  await m.run('dlq discard --queue outbox --because permanent --reason wrong --yes');
  m.api.recover();
  m.queues.put(m.urls.outbox, body, attributes);
  await m.consume().then(() => m.pass(6));
  await m.run(REDRIVE);
  await m.pass(6);

  expect(m.api.mailed).toEqual([RIGHT]);
});

it("the console lists a message under its row's reason, even if only an older dead letter is visible", async () => {
  const { call, queues, urls } = await aParkedCorrection();
  queues.delete(urls.outboxDlq, queues.messages(urls.outboxDlq)[1]?.id ?? '');

  expect((await call('parked-messages?queue=outbox')).messages).toMatchObject([{ parkReason: 'permanent' }]);
});

it("dlq show gives the advice for the row's reason too, as the console does", async () => {
  const { run, queues, urls } = await aParkedCorrection();
  queues.delete(urls.outboxDlq, queues.messages(urls.outboxDlq)[1]?.id ?? '');

  const { printed } = await run('dlq show ledger#a1#1');

  expect(printed.join('\n')).toMatch(/reason +operator\n.*currentReason +permanent\n.*parked\.md#permanent/s);
});

it('a discard of the wrong message also stops its queued redrive, once a replay has corrected it', async () => {
  const m = await aParkedReceipt();
  const { body, attributes } = m.queues.messages(m.urls.outboxDlq)[0] ?? expect.fail();
  m.clock.advance(1000);
  await m.run(REDRIVE);
  m.queues.put(m.urls.outboxDlq, body, attributes);
  m.release('fixed', { on: { paid: async (_event, work) => void work.emit('receipt', { to: RIGHT }) } });
  await m.run(REPLAY).then(() => m.workAll());
  m.api.recover();

  await m.run(DISCARD);
  await m.pass(1);

  expect(m.api.mailed).toEqual([RIGHT]);
});
