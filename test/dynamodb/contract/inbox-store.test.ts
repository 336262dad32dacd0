import { describe, expect, it } from 'vitest';
import type { InboxStore } from '../../../lambda/adapters/dynamodb/inbox-store.ts';
import { days, type EpochSeconds, plus } from '../../../lambda/core/time.ts';
import { dynamoStages } from '../../support/dynamodb-stage.ts';
import { anEvent } from '../../support/events.ts';
import { T0 } from '../../support/manual-clock.ts';
import { lostResponse, sdkError } from '../../support/protocol.ts';
import {
  creditWrite,
  EXPIRES,
  error,
  FAILED_ONCE,
  heldBy,
  LEASE,
  makeInbox,
  request,
  stepOf,
  wanted,
} from './an-inbox.ts';

describe.each(dynamoStages)('InboxStore contract: %s', (_name, makeStage) => {
  const make = () => makeInbox(makeStage);

  describe('claim', () => {
    it('lets exactly one of twenty concurrent claims win, and returns its row to the others', async () => {
      const { store } = await make();

      const results = await Promise.all(Array.from({ length: 20 }, (_, n) => store.putClaim(wanted(`token-${n}`))));

      const written = results.filter((result) => result.kind === 'written');
      expect(written).toHaveLength(1);
      expect(results.filter((result) => result.kind === 'exists')).toHaveLength(19);
      const winner = written[0]?.kind === 'written' ? written[0].row.claimToken : '';
      expect(results.every((result) => 'row' in result && result.row.claimToken === winner)).toBe(true);
    });

    it('stores a claim with its lease in milliseconds and its expiry in whole seconds', async () => {
      const { stage, store } = await make();

      await store.putClaim(wanted('token-1'));

      expect(await stage.rawItems('inbox')).toEqual([
        {
          id: { S: 'bazaar#evt_1' },
          v: { N: '1' },
          source: { S: 'bazaar' },
          eventId: { S: 'evt_1' },
          type: { S: 'slip.credited' },
          status: { S: 'claimed' },
          receivedAt: { S: '2026-12-01T00:00:00.000Z' },
          claimToken: { S: 'token-1' },
          leaseUntilMs: { N: String(LEASE) },
          attempts: { N: '1' },
          failures: { N: '0' },
          bodyHash: { S: anEvent().bodyHash },
          steps: { M: {} },
          expiresAt: { N: String(EXPIRES) },
        },
      ]);
    });

    it('leaves the expiry out when the window is forever', async () => {
      const { stage, store } = await make();

      await store.putClaim(wanted('token-1', { expiresAt: undefined }));

      expect((await stage.items('inbox'))[0]).not.toHaveProperty('expiresAt');
    });

    it('returns the result "committing" when a transaction is writing the row', async () => {
      const { stage, store } = await make();
      stage.intercept(() => ({ before: sdkError('TransactionConflictException') }));

      expect(await store.putClaim(wanted('token-1'))).toEqual({ kind: 'committing' });
    });

    it('reads the row when the condition failure does not return it', async () => {
      const { stage, store } = await make();
      await store.putClaim(wanted('token-1'));
      stage.intercept(({ name }) =>
        name === 'PutItemCommand' ? { before: sdkError('ConditionalCheckFailedException') } : undefined,
      );

      const result = await store.putClaim(wanted('token-2'));

      expect(result).toMatchObject({ kind: 'exists', row: { claimToken: 'token-1' } });
    });
  });

  describe('take over', () => {
    it('lets exactly one of ten concurrent workers take over an expired claim', async () => {
      const { store } = await make();
      const seen = await rowOf(await store.putClaim(wanted('dead')));

      const results = await Promise.all(
        Array.from({ length: 10 }, (_, n) => store.takeOver(wanted(`token-${n}`), seen, { attempts: 2, failures: 0 })),
      );

      expect(results.filter((result) => result.kind === 'written')).toHaveLength(1);
      expect(results.filter((result) => result.kind === 'exists')).toHaveLength(9);
    });

    it('is refused when the holder committed in the meantime', async () => {
      const { store } = await make();
      const seen = await rowOf(await store.putClaim(wanted('holder')));
      await store.prepareCommit(request('holder'))();

      const result = await store.takeOver(wanted('late'), seen, { attempts: 2, failures: 0 });

      expect(result).toMatchObject({ kind: 'exists', row: { status: 'processed', claimToken: 'holder' } });
    });

    it('is refused when another worker has claimed the row since it was read', async () => {
      const { store } = await make();
      const seen = await rowOf(await store.putClaim(wanted('first')));
      await store.takeOver(wanted('second'), seen, { attempts: 2, failures: 0 });

      const result = await store.takeOver(wanted('third'), seen, { attempts: 2, failures: 0 });

      expect(result).toMatchObject({ kind: 'exists', row: { claimToken: 'second' } });
    });

    it('keeps the original receive time and the finished steps', async () => {
      const { store } = await make();
      const seen = await rowOf(await store.putClaim(wanted('first')));
      await store.recordStep(heldBy('first'), 'mail', stepOf({ id: 7 }, '2026-12-01T00:00:01.000Z'));

      const later = wanted('second', { event: anEvent({ receivedAt: plus(T0, 60_000) }) });
      const result = await store.takeOver(later, seen, { attempts: 2, failures: 0 });

      expect(result).toMatchObject({
        kind: 'written',
        row: { receivedAt: T0, attempts: 2, steps: { mail: { value: { id: 7 } } } },
      });
    });

    it('returns the result "gone" when the row no longer exists', async () => {
      const { store } = await make();
      const seen = await rowOf(await (await make()).store.putClaim(wanted('elsewhere')));

      expect(await store.takeOver(wanted('token-2'), seen, { attempts: 2, failures: 0 })).toEqual({ kind: 'gone' });
    });
  });

  describe('replacing a finished row whose window has passed', () => {
    it('succeeds for only the first of two workers that read the same row', async () => {
      const { store } = await make();
      await store.putClaim(wanted('old'));
      await store.prepareCommit(request('old'))();
      const seen = await store.read('bazaar#evt_1');
      if (seen === undefined) throw new Error('no row');

      const anew = { expiresAt: (EXPIRES + 1) as EpochSeconds };
      const first = await store.replaceForgotten(wanted('new-1', anew), seen);
      const second = await store.replaceForgotten(wanted('new-2', anew), seen);

      expect(first).toMatchObject({ kind: 'written', row: { claimToken: 'new-1', attempts: 1 } });
      expect(second).toMatchObject({ kind: 'exists', row: { claimToken: 'new-1' } });
    });

    it("is refused when the row's expiry was extended after it was read", async () => {
      const { stage, store } = await make();
      await store.putClaim(wanted('old'));
      await store.prepareCommit(request('old'))();
      const seen = await store.read('bazaar#evt_1');
      const [row] = await stage.items('inbox');
      if (seen === undefined || row === undefined) throw new Error('no row');
      await stage.put('inbox', { ...row, expiresAt: EXPIRES + 1 });

      expect(await store.replaceForgotten(wanted('new'), seen)).toMatchObject({ kind: 'exists' });
    });
  });

  describe('release', () => {
    it('keeps the row, counts the failure and removes the expiry', async () => {
      const { stage, store } = await make();
      await store.putClaim(wanted('token-1'));

      const result = await store.release(heldBy('token-1'), plus(T0, 99), error, FAILED_ONCE);

      expect(result).toBe('written');
      const [row] = await stage.items('inbox');
      expect(row).toMatchObject({
        status: 'failed',
        attempts: 1,
        failures: 1,
        lastError: { name: 'Error', message: 'boom', at: '2026-12-01T00:00:00.099Z' },
        attention: expect.stringMatching(/^failed#[0-7]$/),
      });
      expect(row).not.toHaveProperty('expiresAt');
      expect(row).not.toHaveProperty('leaseUntilMs');
    });

    it('does not change a claim that another worker holds', async () => {
      const { stage, store } = await make();
      const seen = await rowOf(await store.putClaim(wanted('zombie')));
      await store.takeOver(wanted('thief'), seen, { attempts: 2, failures: 0 });

      expect(await store.release(heldBy('zombie'), T0, error, FAILED_ONCE)).toBe('claim-lost');
      expect((await stage.items('inbox'))[0]).toMatchObject({ status: 'claimed', claimToken: 'thief', failures: 0 });
    });

    it("reports committed when the attempt's commit had succeeded", async () => {
      const { store } = await make();
      await store.putClaim(wanted('token-1'));
      await store.prepareCommit(request('token-1', { writes: [creditWrite] }))();

      expect(await store.release(heldBy('token-1'), T0, error, FAILED_ONCE)).toBe('committed');
    });

    it('makes a commit that arrives afterwards fail', async () => {
      const { stage, store } = await make();
      await store.putClaim(wanted('token-1'));
      const send = store.prepareCommit(request('token-1', { writes: [creditWrite] }));
      await store.release(heldBy('token-1'), T0, error, FAILED_ONCE);

      expect(await send()).toEqual({ kind: 'claim-lost' });
      expect(await stage.items('accounts')).toEqual([]);
    });

    it('recognizes its own release after a lost response, and counts the failure once', async () => {
      const { stage, store } = await make();
      await store.putClaim(wanted('token-1'));
      stage.intercept(() => ({ after: lostResponse() }));
      await expect(store.release(heldBy('token-1'), T0, error, FAILED_ONCE)).rejects.toMatchObject({
        code: 'STORE_UNAVAILABLE',
      });
      stage.intercept(undefined);

      expect(await store.release(heldBy('token-1'), T0, error, FAILED_ONCE)).toBe('written');
      expect((await stage.items('inbox'))[0]).toMatchObject({ failures: 1 });
    });
  });

  describe('park', () => {
    it('keeps the row for an operator, without an expiry', async () => {
      const { stage, store } = await make();
      await store.putClaim(wanted('token-1'));

      const result = await store.park(heldBy('token-1'), plus(T0, 99), error, { attempts: 5, failures: 4 });

      expect(result).toBe('written');
      const [row] = await stage.items('inbox');
      expect(row).toMatchObject({
        status: 'parked',
        attempts: 5,
        failures: 4,
        lastError: { name: 'Error', message: 'boom', at: '2026-12-01T00:00:00.099Z' },
        attention: expect.stringMatching(/^parked#[0-7]$/),
      });
      expect(row).not.toHaveProperty('expiresAt');
      expect(row).not.toHaveProperty('leaseUntilMs');
    });

    it("does not park another worker's claim or an event that has committed", async () => {
      const { store } = await make();
      const seen = await rowOf(await store.putClaim(wanted('zombie')));
      await store.takeOver(wanted('thief'), seen, { attempts: 2, failures: 0 });
      const stranger = await store.park(heldBy('zombie'), T0, error, FAILED_ONCE);
      await store.prepareCommit(request('thief', { writes: [creditWrite] }))();

      expect([stranger, await store.park(heldBy('thief'), T0, error, FAILED_ONCE)]).toEqual([
        'claim-lost',
        'committed',
      ]);
    });

    it('recognizes its own write on a retry after a lost response', async () => {
      const { stage, store } = await make();
      await store.putClaim(wanted('token-1'));
      stage.intercept(() => ({ after: lostResponse() }));
      await expect(store.park(heldBy('token-1'), T0, error, FAILED_ONCE)).rejects.toMatchObject({
        code: 'STORE_UNAVAILABLE',
      });
      stage.intercept(undefined);

      expect(await store.park(heldBy('token-1'), T0, error, FAILED_ONCE)).toBe('written');
    });
  });

  describe('steps', () => {
    it("records a step only for the claim's holder", async () => {
      const { store } = await make();
      await store.putClaim(wanted('token-1'));

      const stranger = await store.recordStep(heldBy('stranger'), 'mail', stepOf(1, 'now'));
      const holder = await store.recordStep(heldBy('token-1'), 'mail', stepOf(2, 'now'));

      expect([stranger, holder]).toEqual(['claim-lost', 'written']);
      expect((await store.read('bazaar#evt_1'))?.steps).toEqual({ mail: { value: 2, finishedAt: 'now' } });
    });

    it('records nothing after the claim is released', async () => {
      const { store } = await make();
      await store.putClaim(wanted('token-1'));
      await store.release(heldBy('token-1'), T0, error, FAILED_ONCE);

      expect(await store.recordStep(heldBy('token-1'), 'mail', stepOf(undefined, 'now'))).toBe('claim-lost');
    });
  });

  describe('rows', () => {
    it('throws ROW_UNREADABLE for an unknown schema version', async () => {
      const { stage, store } = await make();
      await store.putClaim(wanted('token-1'));
      const [row] = await stage.items('inbox');
      await stage.put('inbox', { ...row, v: 3 });

      await expect(store.putClaim(wanted('token-2'))).rejects.toMatchObject({ code: 'ROW_UNREADABLE' });
      await expect(store.read('bazaar#evt_1')).rejects.toMatchObject({ code: 'ROW_UNREADABLE' });
    });

    it('keeps a finished row with the longest event id under one kilobyte', async () => {
      const { stage, store } = await make();
      const event = anEvent({ source: 's'.repeat(40), eventId: 'e'.repeat(256), types: ['t'.repeat(300)] });
      const longToken = '00000000-0000-4000-8000-000000000000';
      await store.putClaim(wanted(longToken, { event }));
      await store.prepareCommit(
        request(longToken, { claim: heldBy(longToken, { event }), expiresAt: days(1) as never }),
      )();

      const [row] = await stage.rawItems('inbox');
      const bytes = Object.entries(row ?? {}).reduce(
        (sum, [name, value]) => sum + name.length + (value.S?.length ?? 21),
        0,
      );

      expect(bytes).toBeLessThanOrEqual(1024);
    });
  });
});

function rowOf(result: Awaited<ReturnType<InboxStore['putClaim']>>) {
  if (result.kind !== 'written') throw new Error(`not written: ${result.kind}`);
  return result.row;
}
