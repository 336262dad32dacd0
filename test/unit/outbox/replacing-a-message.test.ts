import { expect, it } from 'vitest';
import { consumerKey } from '../../../lambda/core/inbox/inbox-key.ts';
import { onceConsumer, Permanent } from '../../../lambda/oncehook.ts';
import { aConsumer, ID } from '../../support/flows/a-consumer.ts';
import { aCorrectingMailer } from '../../support/history/a-mailer.ts';

const REPLAY = 'events replay ledger a1 --reason wrong --yes';
const DISCARD = 'dlq discard --queue outbox --all --reason wrong --yes';

/** The receipt of `a1` has the wrong address. The consumer has rendered it, and then parked it. */
async function aWrongReceipt() {
  const m = await aCorrectingMailer({ hasSteps: true });
  const emitTo = (to: string) =>
    m.release(to, { on: { paid: async (_event, work) => void work.emit('receipt', { to }) } });
  emitTo('wrong');
  m.api.fail(() => new Permanent('down'));
  await m.payAs('cus_a', 'a1');
  await m.consume();
  m.clock.advance(1000);
  return { ...m, emitTo };
}

it.each([
  ['runs the steps again for another payload', [DISCARD, REPLAY], 'right', ['wrong', 'right']],
  ['keeps the steps of the same payload', [DISCARD, REPLAY], 'wrong', ['wrong']],
  ['keeps the steps of a message that was not discarded', [REPLAY], 'right', ['wrong']],
])('a replay %s', async (_, lines, to, rendered) => {
  const { run, pass, api, emitTo } = await aWrongReceipt();
  emitTo(to);
  api.recover();

  for (const line of lines) await run(line);
  await pass(1);

  expect([api.rendered, api.mailed]).toEqual([rendered, rendered.slice(-1)]);
});

it('keeps a step that finished after the discard, for a copy with any payload', async () => {
  const { run, pass, api, emitTo } = await aWrongReceipt();
  await run(DISCARD);

  for (const to of ['second', 'third']) {
    emitTo(to);
    await run(REPLAY);
    await pass(1);
  }

  expect(api.rendered).toEqual(['wrong', 'second']);
});

it("runs a step again after a discard if it could have used another payload's results", async () => {
  const mailed: string[] = [];
  let failsAfter: string | undefined;
  const { put, round, clock, inbox } = await aConsumer(async ({ payload }, work) => {
    const amount = await work.step('price', async () => String(payload));
    if (failsAfter === 'price') throw new Permanent('down');
    const text = await work.step('render', async () => `You paid ${amount}`);
    if (failsAfter === 'render') throw new Permanent('down');
    mailed.push(text);
  });
  async function emit(payload: string, lastStep?: string): Promise<void> {
    failsAfter = lastStep;
    clock.advance(1000);
    put({ payload });
    await round();
  }
  await emit('500', 'price');
  await emit('5', 'render');

  await inbox.messages.discard(consumerKey(ID), { at: clock.now(), by: 'ada', reason: 'wrong amount' });
  await emit('5');

  expect(mailed).toEqual(['You paid 5']);
});

it('a parked child is redriven although 0.25.0 has replayed its event', async () => {
  const api = { down: 'receipt', sent: [] as string[] };
  const consumer = onceConsumer({
    async receipt(_message, work) {
      if (api.down === 'receipt') throw new Permanent('down');
      work.emit('mail', { other: 1 });
    },
    async mail() {
      if (api.down === 'mail') throw new Permanent('down');
      api.sent.push('mail');
    },
  });
  const m = await aCorrectingMailer({ consumer });
  await m.payAs('cus_a', 'a1');
  await m.pass(1);
  await m.run(REPLAY).then(() => m.pass(2));

  for (api.down of ['mail', '']) await m.run('dlq redrive --queue outbox --all --yes').then(() => m.pass(3));

  expect(api.sent).toEqual(['mail']);
});
