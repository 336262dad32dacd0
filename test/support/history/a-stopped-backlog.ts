import type { Handler } from '../../../lambda/oncehook.ts';
import { aKeeper } from './a-keeper.ts';

const MESSAGES_PER_EVENT = 50;

/**
 * The messages `ledger#e0#1`, `ledger#e0#2` and so on, which `events park` has stopped. Each event has the customer
 * `cus_<ID>`.
 *
 * @param where With `held`, the messages have yet to return to the consumer, so only the inbox has them.
 */
export async function aStoppedBacklog(count: number, where: 'held' | 'bucket') {
  const m = await aKeeper();
  const paid: Handler = async (_event, work) => {
    for (let n = 0; n < MESSAGES_PER_EVENT; n += 1) work.emit('receipt', { to: 'kim@example.com' });
  };
  m.release('burst', { on: { paid } });
  for (let n = 0; n < count / MESSAGES_PER_EVENT; n += 1) await m.payAs(`cus_e${n}`, `e${n}`);
  await m.dispatch();
  const park = await m.run('events park --messages --topic receipt --reason typo --yes');
  if (where === 'bucket') await m.consume().then(m.keep);
  return { ...m, park };
}
