/** Runs release 0.4.0's worker and CLI on events that the current CLI has discarded. */
import { expect, it } from 'vitest';
import * as api from '../../../lambda/oncehook.ts';
import { CONFIG, TABLES } from '../../support/config.ts';
import { createTestSystem } from '../../support/history/test-system.ts';
import { DEAD_LETTERS, EVENTS } from '../../support/receiver.ts';
import { invocationOf, loadRuntime, partsOf } from '../../support/releases/previous-runtime.ts';
import { createApplication, workUntil } from '../backlog/scenario.ts';

const older = loadRuntime('0.4.0');

/** The event `e1` of a rate-limited source is parked, and `copy` has put another message for it in the queue. */
async function aDiscardedEvent(copy: 'resend' | 'redrive', isOff = false) {
  const { sources, failing } = createApplication(api, () => 0);
  const h = await createTestSystem({ sources });
  const resend = () => h.deliver('e1', 'paid', {}, 'paced');
  failing.add('e1');
  await resend();
  await h.workAll();
  await h.run('events park paced e1 --reason poison --yes');
  await workUntil(h, EVENTS, h.clock.now() + 2_000_000);
  // Another event takes the token, so that the copy must wait for a slot.
  await h.deliver('e0', 'paid', {}, 'paced');
  await h.workAll();
  const deadLetter = h.queues.messages(DEAD_LETTERS)[0]?.body ?? '';
  await (copy === 'resend' ? resend() : h.run('dlq redrive --all'));
  await h.workAll();
  h.queues.put(DEAD_LETTERS, deadLetter);
  h.clock.advance(1000);
  expect((await h.run('dlq discard --all --reason unwanted --yes')).code).toBe(0);
  expect(h.queues.messages(EVENTS)).toHaveLength(1);

  return {
    ...h,
    resend,
    putSpare: () => h.queues.put(DEAD_LETTERS, deadLetter),
    /** Empties the queue with the 0.4.0 worker, and returns the IDs that its handler ran. */
    async rollBack(edit = (body: string) => body): Promise<readonly string[]> {
      const { sources, runs } = createApplication(older, h.clock.now);
      const work = older.createWorkFunction(CONFIG, { ...partsOf(h), sources, sqs: h.queues.client });
      async function workAll(): Promise<void> {
        const message = h.queues.receive(EVENTS, 720_000);
        if (message === undefined) return;
        await work({ Records: [{ ...message, body: edit(Object(message).body) }] }, invocationOf(h));
        h.queues.delete(EVENTS, message.messageId);
      }
      await workUntil({ ...h, workAll }, EVENTS, h.clock.now() + 3_600_000);
      expect(h.queues.messages(EVENTS)).toEqual([]);
      return runs.map(({ id }) => id);
    },
    async runOlder(line: string) {
      const inbox = async () => older.createOperatorInbox({ client: h.stage.client, table: TABLES.inbox });
      const { context, printed } = h.operate();
      const openDeployment = async () => ({ ...h.deployment, inbox, ...(isOff && { history: async () => undefined }) });
      await older.run(`${line} --json --stack Test`.split(' '), { ...context, openDeployment });
      return printed.map((each) => JSON.parse(each));
    },
  };
}

it.each(['resend', 'redrive'] as const)('the 0.4.0 worker drops a %s that waited before the discard', async (copy) => {
  const h = await aDiscardedEvent(copy);

  expect(await h.rollBack()).toEqual([]);
  expect(await h.runOlder('events show paced e1')).toMatchObject([{ status: 'discarded' }]);
});

it('the 0.4.0 worker applies a delivery that follows the discard, once', async () => {
  const h = await aDiscardedEvent('resend');
  await h.resend();

  expect(await h.rollBack()).toEqual(['e1']);
});

it.each([
  [false, []],
  [true, ['e1']],
])('the 0.4.0 CLI redrives a spare dead letter only without history (history off: %s)', async (isOff, runs) => {
  const h = await aDiscardedEvent('resend', isOff);
  h.putSpare();
  h.clock.advance(1000);

  await h.runOlder('dlq redrive --all');

  expect(await h.rollBack()).toEqual(runs);
});

// Release 0.3 judges a park as 0.4 does, but ignores `hop`, and so takes the last hop for the time of the message.
it.each([
  ['resend', []],
  ['redrive', ['e1']],
] as const)('a worker that ignores hops restarts the event only for a waiting redrive (%s)', async (copy, runs) => {
  const h = await aDiscardedEvent(copy);

  expect(await h.rollBack((body) => JSON.stringify({ ...JSON.parse(body), hop: undefined }))).toEqual(runs);
});
