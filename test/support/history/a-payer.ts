import { type Handler, hours } from '../../../lambda/oncehook.ts';
import { aMailer } from './a-mailer.ts';

/** A handler that pays through an API which remembers a key for a day. With `losesResponses`, a call acts and throws. */
export async function aPayer(handlerFor: (post: (key: string) => Promise<void>) => Handler) {
  const m = await aMailer();
  const api = { losesResponses: false, payouts: 0 };
  const keys = new Map<string, number>();
  async function post(key: string): Promise<void> {
    if (m.clock.now() - (keys.get(key) ?? -Infinity) >= hours(24)) {
      api.payouts += 1;
      keys.set(key, m.clock.now());
    }
    if (api.losesResponses) throw new Error('socket hang up');
  }
  m.release('paying', { on: { paid: handlerFor(post) }, retryFor: hours(20) });
  const rowOf = async (id: string) =>
    Object((await m.stage.items('inbox')).find((row) => row['id'] === `ledger#${id}`));
  return {
    ...m,
    api,
    rowOf,
    async passHours(count: number): Promise<void> {
      for (let n = 0; n < count * 2; n += 1) {
        m.clock.advance(hours(0.5) - 60_000);
        await m.pass(1);
      }
    },
    async confirm(id: string) {
      await m.pass(1);
      await m.run(`dlq redrive --id ${id} --process-unconfirmed --yes`);
      await m.pass(2);
      return rowOf(id);
    },
  };
}
