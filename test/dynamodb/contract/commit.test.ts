import { describe, expect, it } from 'vitest';
import type { InboxStore } from '../../../lambda/adapters/dynamodb/inbox-store.ts';
import { TABLES } from '../../support/config.ts';
import { dynamoStages } from '../../support/dynamodb-stage.ts';
import { anEvent } from '../../support/events.ts';
import { T0 } from '../../support/manual-clock.ts';
import { lostResponse, sdkError } from '../../support/protocol.ts';
import { aMessage, creditWrite, EXPIRES, error, FAILED_ONCE, heldBy, makeInbox, request, wanted } from './an-inbox.ts';

describe.each(dynamoStages)('InboxStore commits on %s', (_name, makeStage) => {
  const make = () => makeInbox(makeStage);

  describe('commit', () => {
    it("writes the handler's items, the outbox rows and the processed status together", async () => {
      const { stage, store } = await make();
      await store.putClaim(wanted('token-1'));

      const verdict = await store.prepareCommit(
        request('token-1', { writes: [creditWrite], messages: [aMessage], result: { ok: true } }),
      )();

      expect(verdict).toEqual({ kind: 'committed' });
      expect(await stage.items('accounts')).toEqual([{ accountId: 'acct-1', balance: 500 }]);
      expect(await stage.items('outbox')).toEqual([
        {
          v: 1,
          id: 'bazaar#evt_1#1',
          topic: 'receipt.requested',
          payload: '{"amount":500}',
          createdAtMs: T0 + 50,
          dueAtMs: T0 + 50,
          state: 'new',
          attempts: 0,
        },
      ]);
      const [row] = await stage.items('inbox');
      expect(row).toMatchObject({
        status: 'processed',
        processedAt: '2026-12-01T00:00:00.050Z',
        claimToken: 'token-1',
        result: { ok: true },
        expiresAt: EXPIRES,
      });
      for (const gone of ['leaseUntilMs', 'steps', 'lastError', 'attention']) expect(row).not.toHaveProperty(gone);
    });

    it.each([
      ['the claim was taken over', 'thief'],
      ['the claim was released', undefined],
    ])('changes nothing when %s', async (_reason, thief) => {
      const { stage, store } = await make();
      const seen = await rowOf(await store.putClaim(wanted('zombie')));
      if (thief === undefined) await store.release(heldBy('zombie'), T0, error, FAILED_ONCE);
      else await store.takeOver(wanted(thief), seen, { attempts: 2, failures: 0 });

      const alone = await store.prepareCommit(request('zombie'))();
      const withWrites = await store.prepareCommit(
        request('zombie', { writes: [creditWrite], messages: [aMessage] }),
      )();

      expect([alone, withWrites]).toEqual([{ kind: 'claim-lost' }, { kind: 'claim-lost' }]);
      expect(await stage.items('accounts')).toEqual([]);
      expect(await stage.items('outbox')).toEqual([]);
    });

    it('is a duplicate when another worker finished the event', async () => {
      const { stage, store } = await make();
      const seen = await rowOf(await store.putClaim(wanted('zombie')));
      await store.takeOver(wanted('thief'), seen, { attempts: 2, failures: 0 });
      await store.prepareCommit(request('thief', { writes: [creditWrite] }))();

      const verdicts = [
        await store.prepareCommit(request('zombie', { writes: [creditWrite] }))(),
        await store.prepareCommit(request('zombie'))(),
      ];

      expect(verdicts).toEqual([{ kind: 'duplicate' }, { kind: 'duplicate' }]);
      expect(await stage.items('accounts')).toEqual([{ accountId: 'acct-1', balance: 500 }]);
    });

    it.each([
      ['without writes', []],
      ['with writes', [creditWrite]],
    ])('recognizes its own commit on a retry after a lost response: %s', async (_case, writes) => {
      const { stage, store } = await make();
      await store.putClaim(wanted('token-1'));
      const send = store.prepareCommit(request('token-1', { writes }));
      stage.intercept(() => ({ after: lostResponse() }));
      const first = await send();
      stage.intercept(undefined);

      const second = await send();

      expect(first).toMatchObject({ kind: 'unknown' });
      expect(second).toEqual({ kind: 'committed' });
      expect(await stage.items('accounts')).toEqual(writes.length === 0 ? [] : [{ accountId: 'acct-1', balance: 500 }]);
    });

    it('recognizes its own commit after DynamoDB has forgotten the client token', async () => {
      const { stage, store } = await make();
      await store.putClaim(wanted('token-1'));
      await store.prepareCommit(request('token-1', { writes: [creditWrite] }))();

      // Simulate an expired client token: DynamoDB evaluates the repeated transaction again and cancels it.
      const [row] = await stage.rawItems('inbox');
      const cancelled = sdkError('TransactionCanceledException', {
        CancellationReasons: [{ Code: 'ConditionalCheckFailed', Item: row }, { Code: 'None' }],
      });
      stage.intercept(() => ({ before: cancelled }));

      expect(await store.prepareCommit(request('token-1', { writes: [creditWrite] }))()).toEqual({ kind: 'committed' });
    });

    it.each([
      ['the transaction', [creditWrite]],
      ['the plain update', []],
    ])(
      'reads the row to recognize its own commit if %s fails its condition without returning the row',
      async (_case, writes) => {
        const { stage, store } = await make();
        await store.putClaim(wanted('token-1'));
        const send = store.prepareCommit(request('token-1', { writes }));
        await send();
        stage.intercept(({ name }) => {
          if (name === 'GetItemCommand') return undefined;
          const reasons = { CancellationReasons: [{ Code: 'ConditionalCheckFailed' }, { Code: 'None' }] };
          const refusal =
            name === 'UpdateItemCommand' ? 'ConditionalCheckFailedException' : 'TransactionCanceledException';
          return { before: sdkError(refusal, reasons) };
        });

        expect(await send()).toEqual({ kind: 'committed' });
      },
    );

    it('sends an identical request on every retry', async () => {
      const { stage, store } = await make();
      await store.putClaim(wanted('token-1'));
      const send = store.prepareCommit(request('token-1', { writes: [creditWrite], messages: [aMessage] }));

      await send();
      await send();

      const [first, second] = stage.calls.filter((call) => call.name === 'TransactWriteItemsCommand');
      expect(second?.input).toEqual(first?.input);
      expect(first?.input).toMatchObject({ ClientRequestToken: 'token-1' });
    });

    it("returns the handler's own condition that failed, with table, key and item", async () => {
      const { stage, store } = await make();
      await stage.put('accounts', { accountId: 'acct-1', balance: 7 });
      await store.putClaim(wanted('token-1'));
      const write = {
        Update: {
          ...creditWrite.Update,
          ConditionExpression: 'attribute_not_exists(accountId)',
        },
      };

      const verdict = await store.prepareCommit(request('token-1', { writes: [write], messages: [aMessage] }))();

      expect(verdict).toEqual({
        kind: 'condition-failed',
        index: 0,
        refused: { table: 'accounts', key: { accountId: 'acct-1' }, item: { accountId: 'acct-1', balance: 7 } },
      });
      expect(await stage.items('outbox')).toEqual([]);
    });

    it.each([
      [
        'Put',
        {
          Put: {
            TableName: 'accounts',
            Item: { accountId: 'acct-1' },
            ConditionExpression: 'attribute_not_exists(accountId)',
          },
        },
      ],
      [
        'Delete',
        {
          Delete: {
            TableName: 'accounts',
            Key: { accountId: 'acct-1' },
            ConditionExpression: 'balance > :n',
            ExpressionAttributeValues: { ':n': 9 },
          },
        },
      ],
      [
        'ConditionCheck',
        {
          ConditionCheck: {
            TableName: 'accounts',
            Key: { accountId: 'acct-1' },
            ConditionExpression: 'attribute_not_exists(accountId)',
          },
        },
      ],
    ])('returns the old item for a failed condition on a %s', async (_operation, write) => {
      const { stage, store } = await make();
      await stage.put('accounts', { accountId: 'acct-1', balance: 7 });
      await store.putClaim(wanted('token-1'));

      const verdict = await store.prepareCommit(request('token-1', { writes: [write] }))();

      expect(verdict).toMatchObject({ kind: 'condition-failed', refused: { item: { balance: 7 } } });
    });

    it.each([
      [
        'a conflict',
        sdkError('TransactionCanceledException', {
          CancellationReasons: [{ Code: 'None' }, { Code: 'TransactionConflict' }],
        }),
        { kind: 'busy', reason: 'conflict' },
      ],
      [
        'throttling of an item',
        sdkError('TransactionCanceledException', {
          CancellationReasons: [{ Code: 'ThrottlingError' }, { Code: 'None' }],
        }),
        { kind: 'busy', reason: 'throttled' },
      ],
      ['throttling of the request', sdkError('ThrottlingException'), { kind: 'busy', reason: 'throttled' }],
      ['a cancellation without reasons', sdkError('TransactionCanceledException'), { kind: 'unknown' }],
      ['a transaction in progress', sdkError('TransactionInProgressException'), { kind: 'unknown' }],
      ['a token mismatch', sdkError('IdempotentParameterMismatchException'), { kind: 'unknown' }],
      ['a stale request signature', sdkError('InvalidSignatureException'), { kind: 'unknown' }],
      [
        'an invalid item',
        sdkError('TransactionCanceledException', {
          CancellationReasons: [{ Code: 'None' }, { Code: 'ValidationError', Message: 'too big' }],
        }),
        { kind: 'invalid', message: 'too big' },
      ],
    ])('classifies the error for %s', async (_case, thrown, expected) => {
      const { stage, store } = await make();
      await store.putClaim(wanted('token-1'));
      stage.intercept(() => ({ before: thrown }));

      expect(await store.prepareCommit(request('token-1', { writes: [creditWrite] }))()).toMatchObject(expected);
    });

    it('is rejected by DynamoDB, writing nothing, when it has two operations on one item', async () => {
      const { stage, store } = await make();
      await store.putClaim(wanted('token-1'));

      const verdict = await store.prepareCommit(request('token-1', { writes: [creditWrite, creditWrite] }))();

      expect(verdict).toMatchObject({ kind: 'invalid' });
      expect(await stage.items('accounts')).toEqual([]);
    });

    it.each(['AccessDeniedException', 'ResourceNotFoundException'])(
      'throws STORE_MISCONFIGURED for %s',
      async (name) => {
        const { stage, store } = await make();
        await store.putClaim(wanted('token-1'));
        stage.intercept(() => ({ before: sdkError(name) }));

        await expect(store.prepareCommit(request('token-1', { writes: [creditWrite] }))()).rejects.toMatchObject({
          code: 'STORE_MISCONFIGURED',
        });
      },
    );

    it('accepts 98 writes and one message alongside the inbox row, but not 99 writes', async () => {
      const { stage, store } = await make();
      await store.putClaim(wanted('token-1'));
      const writes = (count: number) =>
        Array.from({ length: count }, (_, n) => ({
          Put: { TableName: TABLES.accounts, Item: { accountId: `a${n}` } },
        }));

      const oneTooMany = await store.prepareCommit(request('token-1', { writes: writes(99), messages: [aMessage] }))();
      const full = await store.prepareCommit(request('token-1', { writes: writes(98), messages: [aMessage] }))();

      expect(oneTooMany).toMatchObject({ kind: 'invalid' });
      expect(full).toEqual({ kind: 'committed' });
      expect(await stage.items('accounts')).toHaveLength(98);
    });
  });

  describe('order', () => {
    const commitInOrder = async (
      store: InboxStore,
      eventId: string,
      sequence: string,
      tie: 'drop' | 'apply' = 'drop',
    ) => {
      const event = anEvent({ eventId });
      await store.putClaim(wanted(`token-${eventId}`, { event }));
      const order = { resource: 'acct-1', sequence, tie };
      return store.prepareCommit(
        request(`token-${eventId}`, { claim: heldBy(`token-${eventId}`, { event }), order, writes: [creditWrite] }),
      )();
    };

    it('applies rising sequences and drops an older one and its writes', async () => {
      const { stage, store } = await make();

      const verdicts = [
        await commitInOrder(store, 'e1', '9'),
        await commitInOrder(store, 'e2', '10'),
        await commitInOrder(store, 'e3', '4'),
      ];

      expect(verdicts.map((verdict) => verdict.kind)).toEqual(['committed', 'committed', 'superseded']);
      expect(await stage.items('sequences')).toEqual([
        { resource: 'bazaar#acct-1', lastSequence: 10, eventId: 'e2', v: 1 },
      ]);
      expect(await stage.items('accounts')).toEqual([{ accountId: 'acct-1', balance: 1000 }]);
    });

    it.each([
      ['drop', 'superseded'],
      ['apply', 'committed'],
    ] as const)('applies the tie rule to another event with an equal sequence: %s', async (tie, expected) => {
      const { store } = await make();
      await commitInOrder(store, 'e1', '7', tie);

      expect((await commitInOrder(store, 'e2', '7', tie)).kind).toBe(expected);
    });

    it('commits a replayed event whose sequence equals the one that it stored itself', async () => {
      const { stage, store } = await make();
      await commitInOrder(store, 'e1', '7');
      const [row] = await stage.items('inbox');
      await stage.put('inbox', { ...row, status: 'claimed', claimToken: 'replay' });

      const verdict = await store.prepareCommit(
        request('replay', {
          claim: heldBy('replay', { event: anEvent({ eventId: 'e1' }) }),
          order: { resource: 'acct-1', sequence: '7', tie: 'drop' },
        }),
      )();

      expect(verdict).toEqual({ kind: 'committed' });
    });

    it('compares 38 digits exactly', async () => {
      const { store } = await make();
      const large = '9'.repeat(37);

      expect((await commitInOrder(store, 'e1', `${large}8`)).kind).toBe('committed');
      expect((await commitInOrder(store, 'e2', `${large}7`)).kind).toBe('superseded');
      expect((await commitInOrder(store, 'e3', `${large}9`)).kind).toBe('committed');
    });

    it("lets only the claim's holder mark an event as superseded", async () => {
      const { stage, store } = await make();
      await store.putClaim(wanted('token-1'));

      const stranger = await store.supersede(heldBy('stranger'), T0, EXPIRES);
      const holder = await store.supersede(heldBy('token-1'), T0, EXPIRES);
      const again = await store.supersede(heldBy('token-1'), T0, EXPIRES);

      expect([stranger, holder, again]).toEqual(['claim-lost', 'written', 'written']);
      expect((await stage.items('inbox'))[0]).toMatchObject({ status: 'superseded', expiresAt: EXPIRES });
    });
  });
});

function rowOf(verdict: Awaited<ReturnType<InboxStore['putClaim']>>) {
  if (verdict.kind !== 'written') throw new Error(`not written: ${verdict.kind}`);
  return verdict.row;
}
