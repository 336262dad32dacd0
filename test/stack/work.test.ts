import { describe, expect, it } from 'vitest';
import { aStack, CORE } from '../support/stack/a-stack.ts';
import { lambda, mapping, onlyResource, queue, resourcesOfType } from '../support/stack/template.ts';

const stackWith = (context: Readonly<Record<string, unknown>> = {}) =>
  aStack({ context: { ...CORE.context, ...context } }).template;
const work = (context: Readonly<Record<string, unknown>> = {}) => lambda(stackWith(context), 'RetriesWork').Properties;

const { template } = aStack(CORE);
const { Properties: events } = mapping(template, 'RetriesWork');

describe('the work function', () => {
  it('uses the configured timeout and memory', () => {
    expect(work()).toMatchObject({ Timeout: 120, MemorySize: 512 });
    expect(work({ workTimeoutSeconds: '900', workMemoryMb: 1024 })).toMatchObject({ Timeout: 900, MemorySize: 1024 });
  });

  it('is the only function that may invoke itself recursively, which deferring an event requires', () => {
    const loops = Object.values(resourcesOfType(template, 'AWS::Lambda::Function')).map(({ Properties }) => [
      Properties.Description,
      Properties.RecursiveLoop,
    ]);

    expect(loops.filter(([, loop]) => loop !== undefined)).toEqual([[work().Description, 'Allow']]);
  });
});

describe("the worker's event source mapping", () => {
  it('reads the events queue', () => {
    expect(events.EventSourceArn).toEqual({ 'Fn::GetAtt': [expect.stringMatching(/^RetriesQueuesQueue/), 'Arn'] });
  });

  it('passes one event at a time, without a batching window', () => {
    expect(events.BatchSize).toBe(1);
    expect(events.MaximumBatchingWindowInSeconds).toBeUndefined();
  });

  it('reports batch item failures', () => {
    expect(events.FunctionResponseTypes).toEqual(['ReportBatchItemFailures']);
  });

  it.each([
    [{}, 50],
    [{ workConcurrency: 2 }, 2],
    [{ workConcurrency: '1000' }, 1000],
  ])('limits concurrency to workConcurrency, with %j', (context, most) => {
    expect(mapping(stackWith(context), 'RetriesWork').Properties.ScalingConfig).toEqual({ MaximumConcurrency: most });
  });
});

describe('the events queue', () => {
  it.each([3, 120, 900])('has a visibility timeout of six times the worker timeout of %i s', (seconds) => {
    const built = stackWith({ workTimeoutSeconds: seconds });

    expect(queue(built, 'RetriesQueuesQueue').Properties.VisibilityTimeout).toBe(6 * seconds);
    expect(lambda(built, 'RetriesWork').Properties.Timeout).toBe(seconds);
  });
});

it("a stored body outlives its message's retention in the events queue plus the DLQ", () => {
  const [rule] = onlyResource(template, 'AWS::S3::Bucket', 'Retries').Properties.LifecycleConfiguration.Rules;
  const days = ['RetriesQueuesQueue', 'RetriesQueuesDeadLetters'].map(
    (name) => queue(template, name).Properties.MessageRetentionPeriod / 86_400,
  );

  expect(rule.ExpirationInDays).toBeGreaterThan(days.reduce((sum, each) => sum + each, 0));
});
