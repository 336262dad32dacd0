import { describe, expect, it } from 'vitest';
import { aStack } from '../support/stack/a-stack.ts';
import { lambda, mapping, queue, resourcesOf } from '../support/stack/template.ts';

const { template } = aStack();
const { Properties: messages } = mapping(template, 'Consume');

describe('the consume function', () => {
  it('receives outbox messages one at a time', () => {
    expect(messages.EventSourceArn).toEqual({ 'Fn::GetAtt': [expect.stringMatching(/^OutboxQueuesQueue/), 'Arn'] });
    expect(messages.BatchSize).toBe(1);
    expect(messages.MaximumBatchingWindowInSeconds).toBeUndefined();
  });

  it.each([false, true])('reports batch item failures, with outboxFifo %j', (outboxFifo) => {
    const built = aStack({ context: { outboxFifo } }).template;

    expect(mapping(built, 'Consume').Properties.FunctionResponseTypes).toEqual(['ReportBatchItemFailures']);
  });

  it('is limited to 50 concurrent invocations, so a backlog cannot throttle receive', () => {
    expect(messages.ScalingConfig).toEqual({ MaximumConcurrency: 50 });
  });

  it("has a timeout of at most a sixth of the queue's visibility timeout", () => {
    const { Timeout } = lambda(template, 'Consume').Properties;

    expect(Timeout).toBe(30);
    expect(queue(template, 'OutboxQueuesQueue').Properties.VisibilityTimeout).toBeGreaterThanOrEqual(6 * Timeout);
  });
});

describe('the settings of the consumer', () => {
  it.each([
    [3, 180],
    [300, 1800],
  ])(
    'give it a timeout of %i seconds, and its queue a visibility timeout of %i',
    (consumeTimeoutSeconds, visibility) => {
      const built = aStack({ context: { consumeTimeoutSeconds, consumeMemoryMb: 2048 } }).template;

      expect(lambda(built, 'Consume').Properties).toMatchObject({ Timeout: consumeTimeoutSeconds, MemorySize: 2048 });
      expect(queue(built, 'OutboxQueuesQueue').Properties.VisibilityTimeout).toBe(visibility);
    },
  );

  it('refuse a timeout of 301 seconds', () => {
    expect(() => aStack({ context: { consumeTimeoutSeconds: 301 } }).template).toThrow(/consumeTimeoutSeconds.*300/);
  });
});

describe('a stack without a consumer', () => {
  const without = aStack({ consumer: false }).template;

  it('has no consume function, but keeps the outbox queue for an external consumer', () => {
    const [kept, all] = [Object.keys(resourcesOf(without)), Object.keys(resourcesOf(template))];

    expect(kept.filter((id) => id.startsWith('Consume'))).toEqual([]);
    expect(queue(without, 'OutboxQueuesQueue').Type).toBe('AWS::SQS::Queue');
    // Adding a consumer later only adds resources and replaces none.
    expect(all.filter((id) => !kept.includes(id)).every((id) => id.includes('Consume'))).toBe(true);
    expect(kept.filter((id) => !all.includes(id))).toEqual([]);
  });

  it('has no consumer metrics on the dashboard', () => {
    expect(JSON.stringify(without.toJSON())).not.toContain('ConsumerDuplicates');
    expect(JSON.stringify(template.toJSON())).toContain('ConsumerDuplicates');
  });
});
