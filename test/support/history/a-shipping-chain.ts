import { type Handler, hours, type MessageHandler, onceConsumer, Permanent } from '../../../lambda/oncehook.ts';
import { anUntaggedMailer } from './a-buyer.ts';

export const STAGES = ['receipt', 'mail', 'survey'] as const;
export type Stage = (typeof STAGES)[number];

/** A consumer in which each of the `STAGES` emits the next. Each puts the address into its step, its result and its error. */
export function aChainConsumer() {
  const api = { down: new Map<string, 'down' | 'broken'>(), calls: [] as string[] };
  const stage = (topic: Stage): MessageHandler => {
    const next = STAGES[STAGES.indexOf(topic) + 1];
    return async ({ payload }, work) => {
      const to = await work.step('address', async () => String(Object(payload).to));
      const fault = api.down.get(topic);
      if (fault !== undefined) throw fault === 'down' ? new Error(`503 for ${to}`) : new Permanent(`no mailbox ${to}`);
      api.calls.push(`${topic} ${to}`);
      if (next !== undefined) work.emit(next, { to });
      return { to };
    };
  };
  const handlers = Object.fromEntries(STAGES.map((topic) => [topic, stage(topic)]));
  return { api, consumer: onceConsumer(handlers, { retryFor: hours(20) }) };
}

const paid: Handler = async ({ body }, work) => work.emit('receipt', { to: Object(body).email });

/** The source `ledger` tags each event with its address, and starts that chain. */
export async function aShippingChain(definition: object = {}) {
  const { api, consumer } = aChainConsumer();
  const m = await anUntaggedMailer({ consumer });
  m.release('chain', { on: { paid }, tags: ({ body }) => [Object(body).email], ...definition });
  return {
    ...m,
    api,
    /** Lets the days pass one at a time, so that history's cleanup runs on each. */
    async wait(count: number): Promise<void> {
      for (let day = 0; day < count; day += 1) await m.passDays(1);
    },
    /** The topic and status of each message of an event, as `events show` gives them. */
    async statuses(event = 'ledger a'): Promise<readonly string[]> {
      const [{ messages }] = await m.json(`events show ${event}`);
      return messages.map(({ topic, status }: Record<string, string>) => `${topic} ${status}`);
    },
  };
}
