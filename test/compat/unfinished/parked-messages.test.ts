/**
 * Discards parked messages by their reason. In the shape `no-park-reason`, the row lacks that reason, and every second
 * copy of a parked message has the reason `permanent`.
 */
import { describe, expect, it } from 'vitest';
import { type Handler, hours } from '../../../lambda/oncehook.ts';
import { SHOP } from '../../support/flows/a-receiver.ts';
import { aMailer } from '../../support/history/a-mailer.ts';
import { CURRENT, type Runtime, releaseOn } from '../../support/releases/two-releases.ts';
import { storedStates } from './stored-states.ts';

const { shapes, open } = storedStates('parked-messages');
const ID = 'ledger#a1#1';
const WRONG = 'cus_a@example.com';
const RIGHT = 'right@example.com';
const discardBy = (reason: string): string => `dlq discard --queue outbox --because ${reason} --reason wrong --yes`;

type Mailer = Awaited<ReturnType<typeof aMailer>>;
type Copy = ReturnType<Mailer['queues']['messages']>[number];

/** What a release can do with a receipt whose mail fails. `first` is the receipt as it was first queued. */
function actionsOf(m: Mailer, runtime: Runtime, first: Copy) {
  const release = releaseOn(m, runtime);
  async function drain(): Promise<void> {
    for (let n = 0; n < 30 && m.inQueue('outbox').length > 0; n += 1) {
      m.clock.advance(hours(2));
      await release.consume();
    }
    m.clock.advance(1000);
  }
  return {
    'retry-period-ended': drain,
    async permanent(): Promise<void> {
      m.api.fail(() => new runtime.Permanent('no such address'));
      await drain();
    },
    async operator(): Promise<void> {
      await release.consume();
      m.clock.advance(1000);
      expect(await release.run('events park ledger a1 --messages --reason wrong --yes')).toBe(0);
      await drain();
    },
    async sendCopy(): Promise<void> {
      m.queues.put(m.urls.outbox, first.body, first.attributes, first.groupId);
      await drain();
    },
    async replayTo(to: string): Promise<void> {
      expect(await release.run('events replay ledger a1 --reason wrong --yes')).toBe(0);
      const paid: Handler = async (_event, work) => void work.emit('receipt', { to }, { group: 'cus_a' });
      const sources = () => runtime.defineSources({ ledger: { provider: runtime.hmac(SHOP), on: { paid } } });
      await releaseOn(m, runtime, { sources }).work().then(m.dispatch).then(drain);
    },
  };
}

describe.each([
  ['standard', false],
  ['FIFO', true],
])('on a %s queue', (kind, isFifo) => {
  async function aReceipt(shape: string, state: string, act: (actions: ReturnType<typeof actionsOf>) => Promise<void>) {
    const m = await open(
      [shape, `${kind}, ${state}`],
      () => aMailer({ isFifo, hasSteps: true }),
      async (writer, runtime) => {
        writer.api.fail();
        await writer.payAs('cus_a', 'a1').then(writer.dispatch);
        const first = writer.queues.messages(writer.urls.outbox)[0] ?? expect.fail();
        await act(actionsOf(writer, runtime, first));
        return first;
      },
    );
    return {
      ...m,
      reasons: () => m.queues.messages(m.urls.outboxDlq).map(({ attributes }) => attributes['reason']),
      /** Redrives what is parked, sends a late copy of the first message, and returns the mail. */
      async finish(): Promise<readonly string[]> {
        // The writer above returned this.
        const actions = actionsOf(m, CURRENT, m.observed as Copy);
        m.clock.advance(60_000);
        await m.run('dlq redrive --queue outbox --all');
        await actions['retry-period-ended']().then(actions.sendCopy);
        return m.api.mailed;
      },
    };
  }
  const withSecondCopy = () =>
    aReceipt('no-park-reason', 'second copy', (actions) => actions['retry-period-ended']().then(actions.sendCopy));

  describe.each(shapes)('a discard by reason, in the shape %s,', (shape) => {
    it.each(['permanent', 'operator', 'retry-period-ended'] as const)(
      'stops a message that is parked as %s',
      async (reason) => {
        const m = await aReceipt(shape, reason, (actions) => actions[reason]());

        expect((await m.run(discardBy(reason))).code).toBe(0);

        expect(await m.json('events list --message-status discarded')).toHaveLength(1);
        expect(await m.finish()).toEqual([]);
      },
    );

    it.each([RIGHT, WRONG])("keeps a replay's parked copy to %s", async (to) => {
      const m = await aReceipt(shape, `replay to ${to}`, ({ operator, replayTo }) =>
        operator().then(() => replayTo(to)),
      );
      expect(m.reasons()).toEqual(['operator', 'retry-period-ended']);

      const { code } = await m.run(discardBy('operator'));

      // Copies with one payload are one item, which has the reason of the newest.
      const left = to === WRONG ? ['operator', 'retry-period-ended'] : ['retry-period-ended'];
      expect([code, m.reasons(), await m.finish()]).toEqual([0, left, [to]]);
    });
  });

  it.each([false, true])(
    "a discard by the reason permanent does not lose an outage's message (first hidden: %s)",
    async (isHidden) => {
      const m = await withSecondCopy();
      expect(m.reasons()).toEqual(['retry-period-ended', 'permanent']);
      // The keeper has yet to store it.
      if (isHidden) m.queues.receive(m.urls.outboxDlq, 60_000);

      const { code } = await m.run(discardBy('permanent'));

      expect([code, await m.finish()]).toEqual([2, [WRONG]]);
    },
  );

  it('the console lists a message with two copies once, and discards both', async () => {
    const m = await withSecondCopy();

    const { messages } = await m.call('parked-messages?queue=outbox');
    await m.call('discard', { keys: [ID], queue: 'outbox', by: 'ada', reason: 'wrong' });

    expect(messages).toMatchObject([{ key: ID }]);
    expect([m.reasons(), await m.finish()]).toEqual([[], []]);
  });
});
