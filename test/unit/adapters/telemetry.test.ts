import { describe, expect, it } from 'vitest';
import { createTelemetry } from '../../../lambda/adapters/telemetry/telemetry.ts';
import type { InboundRequest } from '../../../lambda/core/event.ts';
import type { EventOutcome } from '../../../lambda/core/outcome.ts';
import type { EndedEvent } from '../../../lambda/core/ports.ts';
import { milliseconds } from '../../../lambda/core/time.ts';
import { collectWrittenLines } from '../../support/written-lines.ts';

const EVENT: EndedEvent = { source: 'shop', eventId: 'e1', type: 'note', secretIndex: 0 };

/** Returns the names of the metrics whose value in the log line is 1. */
const countsIn = (line: Readonly<Record<string, unknown>>): readonly string[] =>
  Object.keys(line).filter((name) => /^[A-Z]/.test(name) && line[name] === 1);

describe('the log line of an event', () => {
  const written = collectWrittenLines();

  const logLine = (outcome: EventOutcome, event: Partial<EndedEvent> = {}) => {
    createTelemetry('Oncehook/test').eventEnded({ ...EVENT, ...event }, outcome, milliseconds(3));
    expect(written).toHaveLength(1);
    return JSON.parse(written[0] ?? '');
  };

  it.each([0, 1])('has the index of the secret that matched: %d', (secretIndex) => {
    expect(logLine({ kind: 'processed', attempt: 1 }, { secretIndex })).toMatchObject({
      outcome: 'processed',
      eventId: 'e1',
      eventType: 'note',
      secretIndex,
    });
  });

  it.each([
    [0, undefined],
    [1, 1],
  ])('counts PreviousSecret for the secret %d as %s', (secretIndex, count) => {
    expect(logLine({ kind: 'processed', attempt: 1 }, { secretIndex }).PreviousSecret).toBe(count);
  });

  it('counts a duplicate of another type as a mismatch, although its body is the same', () => {
    expect(logLine({ kind: 'duplicate', bodyMismatch: false, firstType: 'created' }).BodyMismatch).toBe(1);
  });

  it('has the age of a queued event, which is also published when the event is only delayed', () => {
    expect(logLine({ kind: 'processed', attempt: 1 }, { queuedFor: milliseconds(7) }).QueuedAgeMs).toBe(7);

    createTelemetry('Oncehook/test').eventDelayed?.(milliseconds(9));

    expect(JSON.parse(written[1] ?? '')).toEqual({ _aws: expect.any(Object), QueuedAgeMs: 9 });
  });

  it('escapes control characters and Unicode line separators in the event ID and type', () => {
    const names = { eventId: 'e\u2028"1"', type: 'a\u0085\u2029\u009bb' };

    const line = logLine({ kind: 'processed', attempt: 1 }, names);

    expect(line).toMatchObject({ eventId: names.eventId, eventType: names.type });
    expect(written.join('')).not.toMatch(/(?!\n)[\p{Cc}\u2028\u2029]/u);
  });

  it.each<[EventOutcome, string | undefined]>([
    [{ kind: 'duplicate', bodyMismatch: false }, undefined],
    [{ kind: 'duplicate', bodyMismatch: false, isLeftover: true }, 'finished-by-operator'],
    [{ kind: 'already-parked', isDiscarded: true }, 'discarded'],
  ])(
    'has a reason for a dropped copy only if an operator had finished or discarded the event: %j',
    (outcome, reason) => {
      expect(logLine(outcome).reason).toBe(reason);
    },
  );

  it('counts all 500 events if one line represents an entire batch', () => {
    const line = logLine({ kind: 'queued', because: 'by-choice', attempt: 0 }, { count: 500 });

    expect(line).toMatchObject({ outcome: 'queued', count: 500, Received: 500, Queued: 500 });
  });

  const error = { name: 'Error', message: 'boom' };
  it.each<[EventOutcome, readonly string[]]>([
    [{ kind: 'processed', attempt: 1 }, ['Processed']],
    [{ kind: 'duplicate', bodyMismatch: false }, ['Duplicates']],
    [{ kind: 'duplicate', bodyMismatch: false, isLeftover: true }, []],
    [{ kind: 'duplicate', bodyMismatch: true }, ['Duplicates', 'BodyMismatch']],
    [{ kind: 'superseded', attempt: 1 }, ['Superseded']],
    [{ kind: 'ignored' }, ['Ignored']],
    [{ kind: 'in-progress', retryAfterSeconds: 1 }, ['InProgress']],
    [{ kind: 'queued', because: 'by-choice', attempt: 0 }, ['Queued']],
    [{ kind: 'queued', because: 'failed', attempt: 1, error }, ['Queued', 'Failed']],
    [{ kind: 'queued', because: 'in-progress', attempt: 0 }, ['Queued', 'InProgress']],
    [{ kind: 'parked', reason: 'max-attempts', attempt: 5, error }, ['Parked', 'Failed']],
    [{ kind: 'parked', reason: 'unknown-source', attempt: 0 }, ['Parked']],
    [{ kind: 'expired' }, ['Expired']],
    [{ kind: 'failed', attempt: 1, error }, ['Failed']],
    [{ kind: 'store-down', reason: 'STORE_THROTTLED' }, ['Failed']],
    [{ kind: 'claim-lost' }, []],
    [{ kind: 'too-little-time' }, []],
  ])('counts the outcome %j once, and counts Received only for a delivery from the provider', (outcome, expected) => {
    const countsOf = (origin: 'provider' | 'events-queue'): readonly string[] => {
      written.length = 0;
      createTelemetry('Oncehook/test', origin).eventEnded(EVENT, outcome, milliseconds(3));
      return countsIn(JSON.parse(written[0] ?? ''));
    };

    expect(countsOf('provider').toSorted()).toEqual(['Received', ...expected].toSorted());
    expect(countsOf('events-queue').toSorted()).toEqual(expected.toSorted());
  });

  it("reports the attempt's timings only as totals, and its counts both as totals and per source", () => {
    const telemetry = createTelemetry('Oncehook/test');
    const measures = { fromLapsed: true, handler: milliseconds(7), commit: milliseconds(9), conflicts: 2 };
    telemetry.attemptMeasured(measures);
    telemetry.eventEnded(EVENT, { kind: 'processed', attempt: 1 }, milliseconds(20));
    telemetry.eventEnded(EVENT, { kind: 'duplicate', bodyMismatch: false }, milliseconds(1));

    const [applied, duplicate] = written.map((line) => JSON.parse(line));
    expect(applied).toMatchObject({ source: 'shop', HandlerMs: 7, CommitMs: 9, Takeovers: 1, CommitConflicts: 2 });
    expect(applied._aws.CloudWatchMetrics).toMatchObject([
      {
        Namespace: 'Oncehook/test',
        Dimensions: [['source'], []],
        Metrics: ['Received', 'Processed', 'Takeovers', 'CommitConflicts'].map((Name) => ({ Name })),
      },
      { Dimensions: [[]], Metrics: ['HandlerMs', 'CommitMs'].map((Name) => ({ Name })) },
    ]);
    expect(countsIn(duplicate)).toEqual(['Received', 'Duplicates']);
  });

  it.each([
    ['stopped', ['Parked'], 'INFO'],
    ['replaced', ['Parked', 'Failed'], 'ERROR'],
  ] as const)('counts a repair that is parked as %s in %j', (reason, counts, level) => {
    const line = logLine({ kind: 'parked', reason, attempt: 1 }, { source: 'repair:tenfold:shop' });

    expect([countsIn(line), line.level]).toEqual([['Received', ...counts], level]);
  });

  it("does not count a repair's duplicate as a dedup hit", () => {
    const event = { ...EVENT, source: 'repair:tenfold:shop' };

    createTelemetry('Hooks', 'events-queue').eventEnded(
      event,
      { kind: 'duplicate', bodyMismatch: false },
      milliseconds(1),
    );

    const line = JSON.parse(written[0] ?? '');
    expect([line.outcome, line.Duplicates]).toEqual(['duplicate', undefined]);
  });

  it('lists the timings of several attempts that were reported together', () => {
    const telemetry = createTelemetry('Oncehook/test');
    for (const handler of [7, 8].map(milliseconds)) {
      telemetry.attemptMeasured({ fromLapsed: false, handler, commit: undefined, conflicts: 0 });
    }
    telemetry.eventEnded(EVENT, { kind: 'processed', attempt: 1 }, milliseconds(20));

    expect(JSON.parse(written[0] ?? '')).toMatchObject({ HandlerMs: [7, 8] });
  });

  it('omits the source name that the request URL gave if no such source exists', () => {
    const request = { headers: {}, source: 'a-strangers-text' } as InboundRequest;
    createTelemetry('Oncehook/test').deliveryRejected(request, { kind: 'unknown-source' }, false);

    expect(written.join()).not.toContain('a-strangers-text');
    expect(JSON.parse(written[0] ?? '')).toMatchObject({
      outcome: 'unknown-source',
      Rejected: 1,
      _aws: { CloudWatchMetrics: [{ Dimensions: [[]] }] },
    });
  });

  it.each([
    ['x'.repeat(101), 'x'.repeat(100)],
    [`${'x'.repeat(99)}🚢`, 'x'.repeat(99)],
  ])('truncates the type to 100 UTF-16 units without splitting a character', (type, shown) => {
    expect(logLine({ kind: 'ignored' }, { type })).toMatchObject({ eventType: shown });
  });
});
