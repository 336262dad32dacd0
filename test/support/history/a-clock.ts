import { toTickMessage } from '../../../lambda/core/queue/tick-message.ts';
import { defineSources, type Handler, type Sources, schedule, type Tick } from '../../../lambda/oncehook.ts';
import { TABLES } from '../config.ts';
import { EVENTS } from '../receiver.ts';
import { createTestSystem } from './test-system.ts';

const counting =
  (attribute: string): Handler<Tick> =>
  async ({ body }, work) => {
    const add = { UpdateExpression: `ADD ${attribute} :one`, ExpressionAttributeValues: { ':one': 1 } };
    work.write({ Update: { TableName: TABLES.accounts, Key: { accountId: body.time }, ...add } });
  };

/** The schedule `clock`, which counts how often each time was applied, and has the repair `fix`. */
export const clockEvery = (everyMinutes: number): Sources =>
  defineSources({
    clock: {
      provider: schedule({ everyMinutes }),
      on: { tick: counting('applied') },
      repairs: { fix: { tick: counting('repaired') } },
    },
  });

/** The message that the rule of `clock` sends. */
export const ruleMessage = (firedAt: string, everyMinutes = 60): string =>
  JSON.stringify(toTickMessage({ source: 'clock', everyMinutes, firedAt }));

/** The test system with an hourly schedule. */
export async function aClock() {
  const system = await createTestSystem({ sources: clockEvery(60) });
  return Object.assign(system, {
    /** Sends the rule's message. */
    fire: (firedAt: string, everyMinutes?: number) => system.queues.put(EVENTS, ruleMessage(firedAt, everyMinutes)),
    /** How often each tick was counted, by its time. */
    counts: async (attribute = 'applied') =>
      Object.fromEntries((await system.stage.items('accounts')).map((item) => [item['accountId'], item[attribute]])),
  });
}
