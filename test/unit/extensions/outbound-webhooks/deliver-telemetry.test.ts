import { describe, expect, it } from 'vitest';
import { milliseconds } from '../../../../lambda/core/time.ts';
import {
  createDeliverTelemetry,
  type DeliveryAttempt,
} from '../../../../lambda/extensions/outbound-webhooks/adapters/deliver-telemetry.ts';
import { collectWrittenLines } from '../../../support/written-lines.ts';

const ATTEMPT: DeliveryAttempt = {
  messageId: 'shop#e1#1',
  topic: 'receipt.requested',
  target: 'billing',
  attempt: 2,
  result: { kind: 'answered', status: 204, retryAfter: '5' },
  duration: milliseconds(40),
};

describe('the log line of an outbound webhook attempt', () => {
  const written = collectWrittenLines();

  const logLine = (changes: Partial<DeliveryAttempt> = {}) => {
    createDeliverTelemetry('Oncehook/test').attempted({ ...ATTEMPT, ...changes });
    expect(written).toHaveLength(1);
    return JSON.parse(written[0] ?? '');
  };

  it('describes the attempt, and counts the Delivered metric per source and in total', () => {
    const line = logLine();

    expect(line).toMatchObject({
      level: 'INFO',
      message: 'message delivered',
      messageId: 'shop#e1#1',
      topic: 'receipt.requested',
      target: 'billing',
      status: 204,
      attempt: 2,
      durationMs: 40,
    });
    expect(line).toMatchObject({ Delivered: 1, source: 'shop' });
    expect(line).toHaveProperty('_aws.CloudWatchMetrics.0.Dimensions', [['source'], []]);
    expect(line).not.toHaveProperty('DeliveryFailed');
  });

  it.each([
    [{ kind: 'answered', status: 503, retryAfter: undefined } as const, { status: 503 }],
    [{ kind: 'no-answer', reason: 'TIMEOUT' } as const, { reason: 'TIMEOUT' }],
  ])('is a warning for the failure %j', (result, fields) => {
    const line = logLine({ result });

    expect(line).toMatchObject({ level: 'WARN', message: 'delivery attempt failed', ...fields });
    expect(line).toMatchObject({ DeliveryFailed: 1, source: 'shop' });
    expect(line).not.toHaveProperty('Delivered');
  });

  it('counts only in total if the message has no source', () => {
    expect(logLine({ messageId: 'odd' })).toHaveProperty('_aws.CloudWatchMetrics.0.Dimensions', [[]]);
  });
});
