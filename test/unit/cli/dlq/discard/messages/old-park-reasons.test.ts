/** Release 0.12.0 stored no park reason, and gave every second copy of a parked message the reason `permanent`. */
import { describe, expect, it } from 'vitest';
import { hours, Permanent, type Work } from '../../../../../../lambda/oncehook.ts';
import { TABLES } from '../../../../../support/config.ts';
import { aMailer } from '../../../../../support/history/a-mailer.ts';
import { sdkError } from '../../../../../support/protocol.ts';
import { loadRuntime } from '../../../../../support/releases/previous-runtime.ts';

const BY_REASON = 'dlq discard --queue outbox --because permanent --reason invalid --yes';

const put = (Item: object) => (work: Work) => work.write({ Put: { TableName: TABLES.accounts, Item: { ...Item } } });

describe.each([{}, { retryFor: hours(20) }])('a discard by the reason permanent, after 0.12.0 with %j', (options) => {
  async function anOldConsumer(handle: (work: Work, attempt: number) => void) {
    const runtime = loadRuntime('0.12.0');
    let attempts = 0;
    const m = await aMailer({
      consumer: runtime.onceConsumer(async (_: unknown, work: Work) => handle(work, ++attempts), options),
    });
    m.deployConsumer(runtime);
    await m.payAs('cus_a', 'a1').then(m.dispatch);
    const { body, attributes } = m.queues.messages(m.urls.outbox)[0] ?? expect.fail();
    return {
      ...m,
      sendAgain: () => m.queues.put(m.urls.outbox, body, attributes),
      async untilParked(count = 1): Promise<void> {
        for (let round = 0; round < 30 && m.inQueue('outboxDlq').length < count; round += 1) {
          m.clock.advance(hours(3));
          await m.consume();
        }
        expect(m.inQueue('outboxDlq')).toHaveLength(count);
      },
      async discarded() {
        await m.run(BY_REASON);
        return m.json('events list --message-status discarded');
      },
    };
  }

  it.each<[string, Parameters<typeof anOldConsumer>[0]]>([
    ['a Put without its key', put({ other: 1 })],
    ['a malformed write', (work) => work.write({} as never)],
    [
      'an invalid write at its second attempt',
      (work, attempt) => (attempt === 1 ? expect.fail('503') : put({ other: 1 })(work)),
    ],
  ])('stops a message with %s', async (_, handle) => {
    const m = await anOldConsumer(handle);
    await m.untilParked();

    expect(await m.discarded()).toHaveLength(1);
  });

  it('stops a message with a TwinMismatch', async () => {
    const m = await anOldConsumer((work, amount) => {
      work.alsoOnce('paid:1001', { amount });
      put({ accountId: 'a' })(work);
    });
    await m.consume();
    await m.payAs('cus_b', 'b1');
    await m.untilParked();

    expect(await m.discarded()).toHaveLength(1);
  });

  it.each(['ThrottlingException', 'TransactionConflictException', 'InternalServerError'])(
    'keeps a message whose commits ended in %s',
    async (name) => {
      const m = await anOldConsumer(put({ accountId: 'a' }));
      m.stage.intercept((call) => (call.name.startsWith('TransactWrite') ? { before: sdkError(name) } : undefined));
      await m.untilParked();
      m.stage.intercept(() => undefined);
      m.sendAgain();
      await m.untilParked(2);

      expect(await m.discarded()).toEqual([]);
      expect(m.inQueue('outboxDlq')).toHaveLength(1);
    },
  );

  describe.each<[string, Parameters<typeof anOldConsumer>[0], string?]>([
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
      () => {
        throw Object.assign(new Permanent('no such address'), { name: 'Bounced' });
      },
    ],
  ])('if the row of a message with %s looks like an outage', (_, handle, command) => {
    it.each([1, 2])('keeps its %i dead letters, and prints a command that discards it', async (count) => {
      const m = await anOldConsumer(handle);
      await m.untilParked();
      if (count === 2) m.sendAgain();
      await m.untilParked(count);
      if (command !== undefined) await m.run(command);

      const { code, printed, notes } = await m.run(`${BY_REASON} --json`);

      expect([code, printed, m.inQueue('outboxDlq').length]).toEqual([2, [], count]);
      const [advised] = /dlq discard .*/.exec(notes) ?? expect.fail(notes);
      expect([(await m.run(`${advised} --yes`)).code, m.inQueue('outboxDlq')]).toEqual([0, []]);
      expect(await m.json('events list --message-status discarded')).toHaveLength(1);
    });
  });
});
