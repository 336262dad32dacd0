import { describe, expect, it } from 'vitest';
import { aStack, CORE } from '../support/stack/a-stack.ts';
import { lambda, onlyResource, resourcesOfType } from '../support/stack/template.ts';

const { template } = aStack(CORE);
const sweep = lambda(template, 'OutboxSweep').Properties;
const rule = onlyResource(template, 'AWS::Events::Rule', 'OutboxSweep').Properties;

describe('the sweep', () => {
  it('runs every minute', () => {
    expect(rule.ScheduleExpression).toBe('rate(1 minute)');
    expect(rule.State).toBe('ENABLED');
    expect(rule.Targets).toMatchObject([
      { Arn: { 'Fn::GetAtt': [expect.stringMatching(/^OutboxSweepFunction/), 'Arn'] } },
    ]);
  });

  it('times out before its next run starts', () => {
    expect(sweep.Timeout).toBe(50);
    expect(sweep.Timeout).toBeLessThan(60);
  });

  it('is not retried by Lambda or EventBridge when a run fails or is late', () => {
    expect(onlyResource(template, 'AWS::Lambda::EventInvokeConfig', 'OutboxSweep').Properties).toMatchObject({
      FunctionName: { Ref: expect.stringMatching(/^OutboxSweepFunction/) },
      MaximumRetryAttempts: 0,
      MaximumEventAgeInSeconds: 60,
    });
    expect(rule.Targets[0].RetryPolicy).toEqual({ MaximumRetryAttempts: 0, MaximumEventAgeInSeconds: 60 });
  });

  it('may be invoked only by its EventBridge rule', () => {
    const permissions = Object.values(resourcesOfType(template, 'AWS::Lambda::Permission')).filter(({ Properties }) =>
      JSON.stringify(Properties.FunctionName).includes('OutboxSweepFunction'),
    );

    expect(permissions.map(({ Properties }) => [Properties.Principal, Properties.SourceArn])).toEqual([
      ['events.amazonaws.com', { 'Fn::GetAtt': [expect.stringMatching(/^OutboxSweepEveryMinute/), 'Arn'] }],
    ]);
  });
});
