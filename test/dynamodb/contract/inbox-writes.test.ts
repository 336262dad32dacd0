import { describe, expect, it } from 'vitest';
import { changeNamed } from '../../../lambda/core/inbox/change-name.ts';
import type { WantedClaim } from '../../../lambda/core/inbox/claim.ts';
import { dynamoStages } from '../../support/dynamodb-stage.ts';
import { anEvent } from '../../support/events.ts';
import { T0 } from '../../support/manual-clock.ts';
import { sdkError } from '../../support/protocol.ts';
import { EXPIRES, error, FAILED_ONCE, heldBy, makeInbox, request, wanted } from './an-inbox.ts';

const SQL = { store: 'postgres', generation: 1, expiresAt: undefined } as const;
const ORDER = { resource: 'acct-1', sequence: '7', tie: 'drop' } as const;

describe.each(dynamoStages)('writes to a claimed inbox row on %s', (_name, makeStage) => {
  /** An inbox with one row, which the token `first` has claimed. */
  async function make(first: Partial<WantedClaim> = {}) {
    const { stage, store } = await makeInbox(makeStage);
    await store.putClaim(wanted('first', first));
    const row = async () => (await stage.items('inbox'))[0] ?? {};
    return {
      stage,
      store,
      row,
      change: async (changes: object) => stage.put('inbox', { ...(await row()), ...changes }),
      async takeOver(second: Partial<WantedClaim> = {}) {
        const seen = await store.read(anEvent().key);
        if (seen === undefined) throw new Error('no row');
        expect(await store.takeOver(wanted('second', second), seen, FAILED_ONCE)).toMatchObject({ kind: 'written' });
      },
    };
  }

  describe('a takeover', () => {
    it('by a SQL handler names its store, and removes the expiry that a DynamoDB handler set', async () => {
      const { takeOver, row } = await make();

      await takeOver(SQL);

      expect(await row()).toHaveProperty('store', 'postgres');
      expect(await row()).not.toHaveProperty('expiresAt');
    });

    it.each([
      ['claimed', 'forward', 'postgres'],
      ['claimed', undefined, 'postgres'],
      ['cleared', 'forward', 'forward'],
      ['cleared', undefined, undefined],
      ['parked', 'forward', 'forward'],
    ] as const)("of a SQL handler's %s row by the store %s leaves the store %s", async (status, store, expected) => {
      const { takeOver, change, row } = await make(SQL);
      await change({ status });

      await takeOver({ store, expiresAt: undefined });

      expect((await row())['store']).toBe(expected);
    });

    it('sets no expiry on a failed row, so that a crash cannot let TTL delete the event', async () => {
      const { store, takeOver, row } = await make();
      await store.release(heldBy('first'), T0, error, FAILED_ONCE);

      await takeOver();

      expect(await row()).not.toHaveProperty('expiresAt');
      expect(await row()).toHaveProperty('attention');
    });

    it('succeeds on a row with an expiry after the window was changed to forever', async () => {
      const { takeOver, row } = await make();

      await takeOver({ expiresAt: undefined });

      expect(await row()).toHaveProperty('claimToken', 'second');
    });

    it('records a redrive, so that its message restarts the attempts only once', async () => {
      const { takeOver, row } = await make();

      await takeOver({ redrivenAt: T0 });

      expect(await row()).toHaveProperty('redrivenAtMs', T0);
    });

    it('stores the hash of the body that it will apply', async () => {
      const { takeOver, row } = await make();
      const event = anEvent({ rawBody: Buffer.from('corrected') });

      await takeOver({ event });

      expect(await row()).toHaveProperty('bodyHash', event.bodyHash);
    });
  });

  describe('a commit', () => {
    it("removes the claim's expiry after the window was changed to forever", async () => {
      const { store, row } = await make();

      await store.prepareCommit(request('first', { expiresAt: undefined }))();

      expect(await row()).toHaveProperty('status', 'processed');
      expect(await row()).not.toHaveProperty('expiresAt');
    });

    it.each([
      ['attention', 'failed#1'],
      ['appliedAs', 'bazaar#twin'],
      ['redrivenAtMs', T0],
    ])('removes the %s of an earlier attempt', async (name, value) => {
      const { store, change, row } = await make();
      await change({ [name]: value });

      await store.prepareCommit(request('first'))();

      expect(await row()).not.toHaveProperty(name);
    });

    it('marks an event that another store applied as processed, even if a twin holds its alsoOnce name', async () => {
      const { store } = await make();
      const [event, alsoOnce] = [anEvent({ eventId: 'twin' }), changeNamed('invoice 7')];
      await store.putClaim(wanted('twin', { event }));
      await store.prepareCommit(request('twin', { claim: heldBy('twin', { event }), alsoOnce }))();

      expect(await store.prepareCommit(request('first', { alsoOnce, isApplied: true }))()).toEqual({
        kind: 'committed',
      });
    });
  });

  it('removes the expiry when it notes a timeout, and lists the event as failing', async () => {
    const { store, row } = await make();

    await store.noteTimeout(heldBy('first'), T0, error, FAILED_ONCE);

    expect(await row()).toMatchObject({ status: 'claimed', attention: expect.stringMatching(/^failed#/) });
    expect(await row()).not.toHaveProperty('expiresAt');
  });

  it('advances no sequence after the claim is released', async () => {
    const { stage, store } = await make();
    const claim = heldBy('first');
    await store.release(claim, T0, error, FAILED_ONCE);

    expect(await store.holdSequences({ claim, order: ORDER, needsScopeRow: false })).toBe('claim-lost');
    expect(await stage.items('sequences')).toEqual([]);
  });

  it("advances no sequence for another worker's claim", async () => {
    const { store } = await make();

    expect(await store.holdSequences({ claim: heldBy('other'), order: ORDER, needsScopeRow: false })).toBe(
      'claim-lost',
    );
  });

  it('reports a release as committed if its own attempt has superseded the event', async () => {
    const { store } = await make();
    await store.supersede(heldBy('first'), T0, EXPIRES);

    expect(await store.release(heldBy('first'), T0, error, FAILED_ONCE)).toBe('committed');
  });

  it('reads the row if a release fails its condition without returning it', async () => {
    const { stage, store } = await make();
    await store.prepareCommit(request('first'))();
    const before = sdkError('ConditionalCheckFailedException');
    stage.intercept(({ name }) => (name === 'UpdateItemCommand' ? { before } : undefined));

    expect(await store.release(heldBy('first'), T0, error, FAILED_ONCE)).toBe('committed');
  });

  it('throws STORE_MISCONFIGURED if DynamoDB rejects a claim as invalid', async () => {
    const { stage, store } = await make();
    stage.intercept(() => ({ before: sdkError('ValidationException') }));

    await expect(store.putClaim(wanted('second'))).rejects.toMatchObject({ code: 'STORE_MISCONFIGURED' });
  });
});
