/** `doctor` counts the warnings of messages and repairs too, and sends the user to `events show` for their event. */
import { expect, it } from 'vitest';
import { type ConsumerWork, type Handler, onceConsumer } from '../../../../../lambda/oncehook.ts';
import { aMailer, mail } from '../../../../support/history/a-mailer.ts';

const nameOnly = async (_input: unknown, work: ConsumerWork): Promise<void> => work.alsoOnce('unused', { n: 1 });

/** The event `e1` has no warning. Its message, its repair and the repair's message have one each. */
async function aRepairedEvent() {
  const m = await aMailer({ consumer: onceConsumer(nameOnly) });
  await m.payAs('cus_a', 'e1');
  const paid: Handler = (_event, work) => work.step('mail', async () => work.emit('receipt', {}));
  m.release('next', { on: { paid: mail('receipt') }, repairs: { fix: { paid } } });
  await m.run('events repair fix --source ledger --release good --yes');
  await m.pass(1);
  return m;
}

it("events show names the warnings of an event's messages and repairs, with commands that print the advice", async () => {
  const m = await aRepairedEvent();

  const shown = (await m.run('events show e1')).printed.join('\n');

  const hints = [...shown.matchAll(/has the warning (\S+)\. For advice, run: npx oncehook (.+)/g)];
  expect(hints.map(([, warning]) => warning)).toEqual(['unused-name', 'work-in-step', 'unused-name']);
  expect(new Set(hints.map(([, , command]) => command)).size).toBe(3);
  for (const [, warning, command = ''] of hints)
    expect((await m.run(command.replaceAll("'", ''))).printed.join('\n')).toMatch(RegExp(`warning +${warning}: `));
});

it('the JSON of messages and repairs keeps its fields', async () => {
  const m = await aRepairedEvent();

  const [{ messages, repairs }] = await m.json('events show e1');

  expect([messages.length, repairs.length]).toEqual([1, 1]);
  expect(JSON.stringify([messages, repairs, await m.json('events list')])).not.toContain('warnings');
});

it.each(['event?source=ledger&eventId=e1', 'events', 'events?q=e1'])(
  "the console's %s keeps its fields",
  async (path) => {
    const m = await aRepairedEvent();

    const response = JSON.stringify(await m.call(path));

    expect(response).toContain('"status":"consumed"');
    expect(response).not.toMatch(/unused-name|work-in-step/);
  },
);
