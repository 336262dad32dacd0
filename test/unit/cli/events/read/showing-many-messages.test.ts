import { expect, it, vi } from 'vitest';
import { type Handler, type MessageHandler, onceConsumer } from '../../../../../lambda/oncehook.ts';
import { countRounds } from '../../../../support/count-rounds.ts';
import { aMailer } from '../../../../support/history/a-mailer.ts';

const emitting = (topic: string, count: number) => async (_: unknown, work: Parameters<MessageHandler>[1]) => {
  for (let n = 0; n < count; n += 1) work.emit(topic, {});
};

/** The event `e1`, whose three messages have each emitted 50 children. Those are still in the outbox table. */
async function aFanOut() {
  const m = await aMailer({ consumer: onceConsumer({ page: emitting('mail', 50), mail: async () => {} }) });
  m.release('fan-out', { on: { paid: emitting('page', 3) as Handler } });
  await m.payAs('cus_1', 'e1');
  await m.consume();
  const show = async (): Promise<readonly { status: string; note: string }[]> =>
    (await m.json('events show ledger e1'))[0].messages;
  return { ...m, show };
}

it('events show locates 150 queued children with at most 40 reads at once', async () => {
  const m = await aFanOut();
  await m.dispatch();

  const { result: messages, mostAtOnce, rounds } = await countRounds(m.show);

  expect(messages.filter(({ status }) => status === 'dispatched')).toHaveLength(150);
  expect(mostAtOnce).toBeLessThanOrEqual(40);
  expect(rounds).toBeLessThanOrEqual(15);
});

it('events show asks Lambda for the dedup window once, however many messages an old event has', async () => {
  const m = await aFanOut();
  await m.dispatch();
  await m.passDays(2);
  const request = vi.spyOn(m.inspection, 'workEnvironment');

  const messages = await m.show();

  expect(messages.filter(({ note }) => note === 'The consumer has not started it.')).toHaveLength(150);
  expect(request).toHaveBeenCalledTimes(1);
});

it('events show reads the pauses once, however many messages wait for one', async () => {
  const m = await aFanOut();
  await (await m.deployment.inbox()).savePause('mail', { by: 'ada', reason: 'outage', at: '2026-12-01T00:00:00Z' });
  await m.pass(1);

  const { result: messages, requests } = await countRounds(m.show);

  expect(messages.filter(({ note }) => /after its topic is resumed/.test(note))).toHaveLength(150);
  expect(requests.length).toBeLessThanOrEqual(10);
});
