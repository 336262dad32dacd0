import { describe, expect, it } from 'vitest';
import { defineSources, type Handler, hmac, hours } from '../../../lambda/oncehook.ts';
import { TABLES } from '../../support/config.ts';
import { aConsumer, addAmount } from '../../support/flows/a-consumer.ts';
import { T0 } from '../../support/manual-clock.ts';
import { sdkError } from '../../support/protocol.ts';
import { createReceiver } from '../../support/receiver.ts';

const account = { TableName: TABLES.accounts, Key: { accountId: 'acct-1' } };
const add: Handler = async (_event, work) =>
  work.write({
    Update: { ...account, UpdateExpression: 'ADD balance :one', ExpressionAttributeValues: { ':one': 1 } },
  });
const readThenAdd: Handler = async (event, work) => {
  await work.get({ ...account, attributes: ['balance'] });
  return add(event, work);
};
const provider = hmac({ header: 'x-signature', id: '$.id', type: '$.type', redelivers: true });
const sources = defineSources({
  own: { provider, on: { add, readThenAdd } },
  asking: { provider, on: { add }, onFailure: 'ask-provider' },
});

async function aWaitingReceiver() {
  const receiver = await createReceiver(sources, { own: ['s'], asking: ['s'] });
  const send = (type: string, source = 'own') =>
    receiver.sendSigned(source, { body: JSON.stringify({ id: 'e1', type }) });
  return { ...receiver, send, elapsed: () => receiver.clock.now() - T0 };
}

const COMMIT = 'TransactWriteItemsCommand';
const cancelled = (Code: string): Error =>
  Object.assign(sdkError('TransactionCanceledException'), { CancellationReasons: [{ Code: 'None' }, { Code }] });

describe('contention on a DynamoDB item', () => {
  it.each([
    ['conflicting commits', 'add', COMMIT, cancelled('TransactionConflict')],
    ['throttled commits', 'add', COMMIT, cancelled('ThrottlingError')],
    ['conflicting commits after a read', 'readThenAdd', COMMIT, cancelled('TransactionConflict')],
    ['failing read guards', 'readThenAdd', COMMIT, cancelled('ConditionalCheckFailed')],
    ['throttled reads', 'readThenAdd', 'GetItemCommand', sdkError('ThrottlingException')],
  ])(
    'that causes %s queues the event within two seconds, and does not count as an attempt',
    async (_cause, type, command, before) => {
      const { stage, send, elapsed, clock, work, outcomes } = await aWaitingReceiver();
      let rejected = 0;
      stage.intercept(({ name }) => {
        if (name !== command) return undefined;
        rejected += 1;
        return { before };
      });

      await send(type);
      expect(elapsed()).toBeLessThanOrEqual(2000);
      expect(rejected).toBeLessThanOrEqual(6);
      for (let n = 0; n <= 10; n += 1) {
        if (n === 10) stage.intercept(undefined);
        clock.advance(hours(1));
        await work();
      }

      expect([outcomes[0], outcomes.at(-1)]).toMatchObject([{ kind: 'queued' }, { kind: 'processed', attempt: 1 }]);
      expect(await stage.items('accounts')).toMatchObject([{ balance: 1 }]);
    },
  );

  it("does not count toward a consumer's attempts", async () => {
    const { stage, put, round, clock, rows } = await aConsumer(addAmount);
    stage.intercept(({ name }) => (name === COMMIT ? { before: cancelled('TransactionConflict') } : undefined));
    put();

    await round();

    expect(clock.now() - T0).toBeLessThanOrEqual(2000);
    expect(await rows()).toMatchObject([{ attempts: 0, failures: 0 }]);
  });

  it("causes a retry in the same invocation under onFailure: 'ask-provider', which has no queue", async () => {
    const { stage, send, elapsed, outcomes } = await aWaitingReceiver();
    stage.intercept(({ name }) =>
      name === COMMIT && elapsed() < 5000 ? { before: cancelled('TransactionConflict') } : undefined,
    );

    await send('add', 'asking');

    expect(outcomes).toMatchObject([{ kind: 'processed' }]);
  });
});

it('queues the event after the first inbox request times out, without retrying it', async () => {
  const { stage, send, elapsed, clock, outcomes } = await aWaitingReceiver();
  stage.intercept(() => {
    clock.advance(2000);
    return { before: sdkError('TimeoutError') };
  });

  await send('add');

  expect([elapsed(), outcomes]).toMatchObject([2000, [{ kind: 'queued' }]]);
});
