import { describe, expect, it } from 'vitest';
import { createConsumerTelemetry } from '../../../lambda/adapters/telemetry/consumer-telemetry.ts';
import type { EventOutcome } from '../../../lambda/core/outcome.ts';
import { milliseconds } from '../../../lambda/core/time.ts';
import { collectWrittenLines } from '../../support/written-lines.ts';

const error = { name: 'Error', message: 'boom' };

describe('the log line of a consumed message', () => {
  const written = collectWrittenLines();

  const logLine = (outcome: EventOutcome, id = 'stripe#evt_1#1') => {
    createConsumerTelemetry('Oncehook/test').messageEnded(
      { id, topic: 'receipt.requested', group: 'acct-1' },
      outcome,
      milliseconds(3),
    );
    expect(written).toHaveLength(1);
    return JSON.parse(written[0] ?? '');
  };

  it('has the message ID, topic, outcome, attempt and duration', () => {
    expect(logLine({ kind: 'processed', attempt: 2 })).toMatchObject({
      level: 'INFO',
      message: 'message outcome',
      messageId: 'stripe#evt_1#1',
      topic: 'receipt.requested',
      outcome: 'processed',
      attempt: 2,
      durationMs: 3,
    });
  });

  it.each([
    ['Consumed', { kind: 'processed', attempt: 1 }],
    ['ConsumerDuplicates', { kind: 'duplicate', bodyMismatch: false }],
  ] satisfies [string, EventOutcome][])('counts the metric %s per source and in total', (metric, outcome) => {
    expect(logLine(outcome)).toMatchObject({
      [metric]: 1,
      source: 'stripe',
      _aws: { CloudWatchMetrics: [{ Dimensions: [['source'], []] }] },
    });
  });

  it('does not report the park of a held message as a failure', () => {
    const line = logLine({ kind: 'parked', reason: 'operator', attempt: 1, error });

    expect([line.level, line.reason, line.ConsumerFailed]).toEqual(['INFO', 'operator', undefined]);
  });

  it.each([
    [{ kind: 'already-parked', isDiscarded: true }, 'discarded'],
    [{ kind: 'already-parked' }, undefined],
  ] satisfies [EventOutcome, unknown][])('keeps the outcome of %j, with the reason %s', (outcome, reason) => {
    const line = logLine(outcome);

    expect([line.level, line.outcome, line.reason]).toEqual(['INFO', 'already-parked', reason]);
  });

  it('counts only in total if the message ID names no source', () => {
    expect(logLine({ kind: 'processed', attempt: 1 }, 'from-elsewhere')).toMatchObject({
      _aws: { CloudWatchMetrics: [{ Dimensions: [[]] }] },
    });
  });

  it.each([
    { kind: 'failed', attempt: 1, error },
    { kind: 'parked', reason: 'permanent', attempt: 1, error },
    { kind: 'expired' },
    { kind: 'store-down', reason: 'STORE_UNAVAILABLE' },
  ] satisfies EventOutcome[])('is an error and counts ConsumerFailed for the outcome $kind', (outcome) => {
    const line = logLine(outcome);

    expect(line).toMatchObject({ level: 'ERROR', outcome: outcome.kind, ConsumerFailed: 1 });
  });
});
