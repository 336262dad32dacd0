/** A row without a park reason has only its error to show whether its message was parked as `permanent`. */
import { describe, expect, it } from 'vitest';
import { type ConsumerWork, hours } from '../../../lambda/oncehook.ts';
import { TABLES } from '../../support/config.ts';
import { aMailer } from '../../support/history/a-mailer.ts';
import { sdkError } from '../../support/protocol.ts';
import { type Runtime, releaseOn } from '../../support/releases/two-releases.ts';
import { storedStates } from './stored-states.ts';

const { open } = storedStates('park-reasons');
const BY_REASON = 'dlq discard --queue outbox --because permanent --reason invalid --yes';

type Mailer = Awaited<ReturnType<typeof aMailer>>;
type Handle = (work: ConsumerWork, attempt: number, runtime: Runtime) => void;

const put = (Item: object) => (work: ConsumerWork) =>
  work.write({ Put: { TableName: TABLES.accounts, Item: { ...Item } } });

describe.each([{}, { retryFor: hours(20) }])('a discard by the reason permanent, for a consumer with %j', (options) => {
  /** @param prepare Runs before the message is parked. */
  const aParkedMessage = (state: string, handle: Handle, copies = 1, prepare?: (m: Mailer) => unknown) =>
    open(['no-park-reason', `${state}, ${copies}, ${JSON.stringify(options)}`], aMailer, async (m, runtime) => {
      let attempts = 0;
      const consumer = () => runtime.onceConsumer(async (_, work) => handle(work, ++attempts, runtime), options);
      const { consume } = releaseOn(m, runtime, { consumer });
      await m.payAs('cus_a', 'a1').then(m.dispatch);
      const { body, attributes } = m.queues.messages(m.urls.outbox)[0] ?? expect.fail();
      await prepare?.(m);
      for (let count = 1; count <= copies; count += 1) {
        if (count > 1) m.queues.put(m.urls.outbox, body, attributes);
        for (let round = 0; round < 30 && m.inQueue('outboxDlq').length < count; round += 1) {
          m.clock.advance(hours(3));
          await consume();
        }
        m.stage.intercept(undefined);
      }
      expect(m.inQueue('outboxDlq')).toHaveLength(copies);
    });
  const discardedIn = (m: Mailer) => m.run(BY_REASON).then(() => m.json('events list --message-status discarded'));

  it.each<[string, Handle]>([
    ['a Put without its key', put({ other: 1 })],
    ['a malformed write', (work) => work.write({} as never)],
    [
      'an invalid write at its second attempt',
      (work, attempt) => (attempt === 1 ? expect.fail('503') : put({ other: 1 })(work)),
    ],
  ])('stops a message with %s', async (state, handle) => {
    expect(await discardedIn(await aParkedMessage(state, handle))).toHaveLength(1);
  });

  it('stops a message with a TwinMismatch', async () => {
    const handle: Handle = (work, amount) => {
      work.alsoOnce('paid:1001', { amount });
      put({ accountId: 'a' })(work);
    };

    const m = await aParkedMessage('a twin', handle, 1, ({ payAs }) => payAs('cus_b', 'b1'));

    expect(await discardedIn(m)).toHaveLength(1);
  });

  it.each(['ThrottlingException', 'TransactionConflictException', 'InternalServerError'])(
    'keeps a message whose commits ended in %s',
    async (name) => {
      const m = await aParkedMessage(name, put({ accountId: 'a' }), 2, ({ stage }) =>
        stage.intercept((call) => (call.name.startsWith('TransactWrite') ? { before: sdkError(name) } : undefined)),
      );

      expect(await discardedIn(m)).toEqual([]);
      expect(await m.json('dlq list')).toHaveLength(1);
    },
  );

  describe.each<[string, Handle, string?]>([
    [
      'a malformed write after a failure',
      (work, attempt) => (attempt === 1 ? expect.fail('503') : work.write({} as never)),
    ],
    [
      "a malformed write and an operator's park",
      (work) => work.write({} as never),
      'events park ledger a1 --messages --reason wait --yes',
    ],
    [
      'a Permanent error that has another name',
      (_work, _attempt, { Permanent }) => {
        throw Object.assign(new Permanent('no such address'), { name: 'Bounced' });
      },
    ],
  ])('if the row of a message with %s looks like an outage', (state, handle, command) => {
    it.each([1, 2])('keeps its %i dead letters, and prints a command that discards it', async (count) => {
      const m = await aParkedMessage(state, handle, count);
      if (command !== undefined) await m.run(command);

      const { code, printed, notes } = await m.run(`${BY_REASON} --json`);

      expect([code, printed, m.inQueue('outboxDlq').length]).toEqual([2, [], count]);
      const [advised] = /dlq discard .*/.exec(notes) ?? expect.fail(notes);
      expect([(await m.run(`${advised} --yes`)).code, m.inQueue('outboxDlq')]).toEqual([0, []]);
      expect(await m.json('events list --message-status discarded')).toHaveLength(1);
    });
  });
});
