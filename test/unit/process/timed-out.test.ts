import { describe, expect, it } from 'vitest';
import { TIMED_OUT } from '../../../lambda/core/inbox/inbox-row.ts';
import { hours, plus } from '../../../lambda/core/time.ts';
import { decideAfterTimeout, stillWaiting } from '../../../lambda/process/timed-out.ts';
import { T0 } from '../../support/manual-clock.ts';

const NOW = plus(T0, 30_000);
const DUE = plus(T0, 90_000);
const lastError = { name: TIMED_OUT, ...stillWaiting('in step charge'), kind: 'timeout-in-step' };

/** The row of an attempt that left its note at `T0`, and whose lease has ended. */
const NOTED = { status: 'claimed', claimToken: 'a', timedOutBy: 'a', leaseUntil: NOW, failedAt: T0, lastError };

/** The same row after the timeout was reported and a retry was scheduled. */
const REPORTED = { ...NOTED, status: 'failed', nextAttemptAt: DUE };

const COPY = { sentAt: T0, isRedrive: false };
const REDRIVE = { sentAt: T0, isRedrive: true };

/** Returns how long the claim must wait, or the kind of any other verdict. */
function decide(row: object, caller: string, message?: object) {
  const job = {
    deps: { maxAttempts: 5 },
    rule: { retryFor: hours(1) },
    context: { caller: { kind: caller }, message },
  };
  const verdict = decideAfterTimeout(job as never, row as never, NOW);
  return verdict?.kind === 'not-due' ? verdict.dueAt - NOW : verdict?.kind;
}

describe('a claim after a timeout', () => {
  it.each<[string, object, string, object | undefined, number | string | undefined]>([
    ['waits for the rest of the minute', NOTED, 'worker', COPY, 30_000],
    ['reports the timeout after that minute', { ...NOTED, failedAt: NOW - 60_000 }, 'worker', COPY, 'take-over'],
    ['does not wait under ask-provider', NOTED, 'provider', undefined, 'take-over'],
    ['runs a new redrive at once', NOTED, 'worker', REDRIVE, undefined],
    ['waits with a redrive that has had its attempt', { ...NOTED, redrivenAt: T0 }, 'worker', REDRIVE, 30_000],
    ["ignores an earlier attempt's note", { ...NOTED, claimToken: 'b' }, 'worker', COPY, undefined],
    ['leaves a running attempt to the usual rules', { ...NOTED, leaseUntil: NOW + 1 }, 'worker', COPY, undefined],
    ['joins the scheduled retry', REPORTED, 'worker', COPY, 60_000],
    ['runs that retry when it is due', { ...REPORTED, nextAttemptAt: NOW }, 'worker', COPY, undefined],
    ['runs an early retry', REPORTED, 'worker', { ...COPY, notBefore: DUE }, undefined],
    ['runs a redrive before that retry', REPORTED, 'worker', REDRIVE, undefined],
    ['runs the extra attempt of events retry', REPORTED, 'extra', COPY, undefined],
    ['queues a redelivery', REPORTED, 'receiver', undefined, 0],
    ['queues a redelivery of a parked event', { ...NOTED, status: 'parked' }, 'receiver', undefined, 0],
    ['lets the worker restart a parked event', { ...NOTED, status: 'parked' }, 'worker', COPY, undefined],
  ])('%s', (_case, row, caller, message, expected) => {
    expect(decide(row, caller, message)).toBe(expected);
  });

  it.each(['failed', 'parked'])('follows the usual rules if the event has since %s with another error', (status) => {
    const row = { ...REPORTED, status, lastError: { name: 'Error', message: 'boom' } };

    expect(decide(row, 'receiver')).toBeUndefined();
  });
});
