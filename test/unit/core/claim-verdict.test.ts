import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { allowsExtraAttempt, decideClaim, type MessageInfo } from '../../../lambda/core/inbox/claim-verdict.ts';
import type { InboxRow, InboxStatus } from '../../../lambda/core/inbox/inbox-row.ts';
import { type EpochMs, type EpochSeconds, epochMs, plus } from '../../../lambda/core/time.ts';
import { T0 } from '../../support/manual-clock.ts';

const row = (changes: Partial<InboxRow>): InboxRow => ({
  key: 'bazaar#evt_1',
  source: 'bazaar',
  eventId: 'evt_1',
  type: 'note',
  status: 'claimed',
  receivedAt: T0,
  claimToken: 'other',
  leaseUntil: undefined,
  attempts: 3,
  failures: 2,
  bodyHash: '',
  failedAt: undefined,
  lastError: undefined,
  redrivenAt: undefined,
  expiresAt: undefined,
  steps: {},
  appliedAs: undefined,
  ...changes,
});

describe('a claim on an existing inbox row', () => {
  it.each<[string, Partial<InboxRow>, object]>([
    ['claimed with the same token', { claimToken: 'mine', leaseUntil: plus(T0, 1) }, { kind: 'mine' }],
    ['claimed, lease ends in a millisecond', { leaseUntil: plus(T0, 1) }, { kind: 'in-progress', leaseUntil: T0 + 1 }],
    ['claimed, lease ends now', { leaseUntil: T0 }, { kind: 'take-over', attempts: 4, failures: 2 }],
    ['claimed without a lease', {}, { kind: 'take-over', attempts: 4, failures: 2 }],
    ['failed', { status: 'failed' }, { kind: 'take-over', attempts: 4, failures: 2 }],
    ['parked', { status: 'parked' }, { kind: 'take-over', attempts: 1, failures: 0 }],
    ['cleared', { status: 'cleared' }, { kind: 'take-over', attempts: 1, failures: 0 }],
    ['processed without an expiry', { status: 'processed' }, { kind: 'duplicate' }],
    [
      'processed, expires in a second',
      { status: 'processed', expiresAt: (T0 / 1000 + 1) as EpochSeconds },
      { kind: 'duplicate' },
    ],
    ['processed, expires now', { status: 'processed', expiresAt: (T0 / 1000) as EpochSeconds }, { kind: 'forgotten' }],
    ['superseded', { status: 'superseded' }, { kind: 'duplicate' }],
    ['superseded, expired', { status: 'superseded', expiresAt: 1 as EpochSeconds }, { kind: 'forgotten' }],
    ['processed with the same token', { status: 'processed', claimToken: 'mine' }, { kind: 'duplicate' }],
  ])('gets the expected verdict if the row is %s', (_case, changes, expected) => {
    expect(decideClaim(row(changes), 'mine', T0)).toEqual(expected);
  });

  it.each([
    ['ten seconds', 10_000, 'take-over'],
    ['more than ten seconds', 10_001, 'already-parked'],
  ])('that was parked %s after the message was sent gets the verdict %j', (_case, after, kind) => {
    const parked = row({ status: 'parked', failedAt: plus(T0, after) });

    const copy = { sentAt: T0, isRedrive: false };
    expect(decideClaim(parked, 'mine', plus(T0, 3_600_000), copy).kind).toBe(kind);
    expect(decideClaim(parked, 'mine', plus(T0, 3_600_000)).kind).toBe('take-over');
    expect(decideClaim({ ...parked, failedAt: undefined }, 'mine', T0, copy).kind).toBe('take-over');
  });

  it.each([
    ['at the moment of', 'one more attempt', 0, { attempts: 3, failures: 2 }],
    ['ten seconds after', 'one more attempt', 10_000, { attempts: 3, failures: 2 }],
    ['more than ten seconds after', 'a fresh set of attempts', 10_001, { attempts: 1, failures: 0 }],
  ])("by a message that was queued %s the event's parking gets %s", (_when, _has, later, counts) => {
    const parked = row({ status: 'parked', failures: 3, failedAt: T0 });

    const decision = decideClaim(parked, 'mine', T0, { sentAt: plus(T0, later), isRedrive: false });

    expect(decision).toEqual({ kind: 'take-over', ...counts });
  });

  describe('by a redrive', () => {
    const redrive = { sentAt: T0, isRedrive: true };
    const anew = { kind: 'take-over', attempts: 1, failures: 0 };

    it.each<[string, Partial<InboxRow>]>([
      ['parked long after the redrive was sent', { status: 'parked', failedAt: plus(T0, 3_600_000) }],
      ['still claimed, because it could not be marked as parked', { status: 'claimed', leaseUntil: T0 }],
      ['released, because it could not be parked', { status: 'failed' }],
      ['from an earlier redrive', { status: 'failed', redrivenAt: plus(T0, -1) }],
    ])('restarts the attempt count if the row is %s', (_case, changes) => {
      expect(decideClaim(row({ attempts: 5, failures: 5, ...changes }), 'mine', T0, redrive)).toEqual(anew);
    });

    it.each([
      ['the same', 0],
      ['a later', 1],
    ])('continues the attempt count if the row already records %s redrive', (_case, later) => {
      expect(decideClaim(row({ status: 'failed', redrivenAt: plus(T0, later) }), 'mine', T0, redrive)).toEqual({
        kind: 'take-over',
        attempts: 4,
        failures: 2,
      });
    });
  });

  const dueAt = plus(T0, 1);

  it.each<[string, Partial<InboxRow>, Partial<MessageInfo>, string]>([
    ['a copy of the message that scheduled it', {}, {}, 'not-due'],
    ['such a copy when it is due', { nextAttemptAt: T0 }, {}, 'take-over'],
    ['an early retry of that message', {}, { notBefore: dueAt }, 'take-over'],
    ['another delivery', {}, { lineage: 'other' }, 'take-over'],
  ])('that has a scheduled retry, by %s, gets the expected verdict', (_case, changes, message, kind) => {
    const failed = row({ status: 'failed', nextAttemptAt: dueAt, scheduledBy: 'first', ...changes });
    const copy = { sentAt: T0, isRedrive: false, lineage: 'first', ...message };

    expect(decideClaim(failed, 'mine', T0, copy).kind).toBe(kind);
  });

  it('by a delivery does not wait for a retry that no message has scheduled', () => {
    expect(decideClaim(row({ status: 'failed', nextAttemptAt: dueAt }), 'mine', T0).kind).toBe('take-over');
  });

  describe.each(['discard', 'operatorPark'] as const)('that has the note %s', (note) => {
    const noted = (isCurrent: boolean, changes: Partial<InboxRow> = {}) =>
      row({ status: 'parked', failedAt: T0, [note]: { at: T0, isCurrent, wasParked: true }, ...changes });
    const later = { sentAt: plus(T0, 60_000), isRedrive: false };

    it.each<[string, MessageInfo | undefined, string]>([
      ['a message that was received at that moment', { ...later, receivedAt: T0 }, 'already-parked'],
      ['a message without a time of receipt', later, 'already-parked'],
      ['a message that was received afterwards', { ...later, receivedAt: plus(T0, 1) }, 'already-parked'],
      ['a new delivery', undefined, 'already-parked'],
    ])('by %s gets the expected verdict', (_case, message, kind) => {
      expect(decideClaim(noted(true), 'mine', T0, message).kind).toBe(kind);
    });

    it('from an earlier parking is judged by when the message was sent', () => {
      const earlier = { sentAt: plus(T0, -60_000), isRedrive: false, receivedAt: plus(T0, 1) };

      expect(decideClaim(noted(false), 'mine', T0, later).kind).toBe('take-over');
      expect(decideClaim(noted(false), 'mine', T0, earlier).kind).toBe('already-parked');
    });

    it('by a redrive succeeds only if the redrive is new and the event was not discarded', () => {
      const redrive = { ...later, isRedrive: true, receivedAt: T0 };
      const kindAfter = (redrivenAt: EpochMs) => decideClaim(noted(true, { redrivenAt }), 'mine', T0, redrive).kind;

      expect(kindAfter(redrive.sentAt)).toBe('already-parked');
      expect(kindAfter(T0)).toBe(note === 'discard' ? 'already-parked' : 'take-over');
    });
  });

  it('respects the lease to the millisecond', async () => {
    await fc.assert(
      fc.property(fc.integer({ min: 0, max: 4e12 }), fc.integer({ min: -900_000, max: 900_000 }), (now, left) => {
        const { kind } = decideClaim(row({ leaseUntil: epochMs(now + left) }), 'mine', epochMs(now));
        expect(kind).toBe(left > 0 ? 'in-progress' : 'take-over');
      }),
    );
  });

  it('never takes over a finished row that has not expired', async () => {
    const statuses: readonly InboxStatus[] = ['processed', 'superseded'];
    await fc.assert(
      fc.property(fc.constantFrom(...statuses), fc.integer({ min: T0 / 1000 + 1, max: 4e9 }), (status, expiresAt) => {
        expect(decideClaim(row({ status, expiresAt: expiresAt as EpochSeconds }), 'mine', T0).kind).toBe('duplicate');
      }),
    );
  });
});

it.each<[InboxStatus, string, boolean]>([
  ['failed', 'other', true],
  ['claimed', 'mine', true],
  ['claimed', 'other', false],
  ['parked', 'mine', false],
  ['processed', 'mine', false],
])(
  'a %s row with the token "%s" allows the extra attempt of a retry message that has returned: %s',
  (status, claimToken, expected) => {
    expect(allowsExtraAttempt(row({ status, claimToken }), 'mine', false)).toBe(expected);
  },
);
