import { AwsSolutionsChecks } from 'cdk-nag';
import { describe, expect, it } from 'vitest';
import { HISTORY_TABLE } from '../support/history-table.ts';
import { aStack, RECONCILING } from '../support/stack/a-stack.ts';
import { lambda, resourcesOf } from '../support/stack/template.ts';

describe('event history', () => {
  const { app, stack, template } = aStack({ ...RECONCILING, context: { history: { days: 45 } } });
  const named = (prefix: string) => Object.entries(resourcesOf(template)).find(([id]) => id.startsWith(prefix))?.[1];

  it('adds no resource, permission or variable when it is off', () => {
    expect(JSON.stringify(resourcesOf(aStack({ context: { history: false } }).template))).not.toMatch(
      /History|HISTORY/,
    );
  });

  it.each([
    [{}, '14'],
    [{ dedupWindowDays: 35 }, '35'],
    [{ dedupWindowDays: 36 }, '35'],
    [{ dedupWindowDays: 'forever' }, '35'],
    [{ dedupWindowDays: 95, history: true }, '95'],
    [{ dedupWindowDays: 'forever', history: true }, '"forever"'],
  ])('with the settings %j keeps payloads for %s days, without effects', (context, days) => {
    const variables = JSON.stringify(lambda(aStack({ context }).template, 'Receive').Properties.Environment);

    expect(variables.replaceAll('\\', '')).toContain(`"days":${days}}`);
  });

  it('only adds resources, so that enabling it replaces none', () => {
    const [off, on] = [{ history: false }, {}].map((context) => Object.keys(resourcesOf(aStack({ context }).template)));

    expect(on).toEqual(expect.arrayContaining([...(off ?? []), expect.stringContaining('HistoryTable')]));
  });

  it('has a table with a TTL, and with the same keys and indexes as the table in the tests', () => {
    expect(named('HistoryTable')?.Properties).toMatchObject({
      KeySchema: HISTORY_TABLE.KeySchema,
      GlobalSecondaryIndexes: HISTORY_TABLE.GlobalSecondaryIndexes,
      TimeToLiveSpecification: { AttributeName: 'expiresAt', Enabled: true },
    });
  });

  it('has no lifecycle rule that could delete the body of a parked event', () => {
    expect(named('HistoryBucket')?.Type).toBe('AWS::S3::Bucket');
    expect(named('HistoryBucket')?.Properties).not.toHaveProperty('LifecycleConfiguration');
  });

  it('has an alarm that fires when the cleanup is a day behind, and runs the cleanup once per alarm period', () => {
    template.hasResourceProperties('AWS::CloudWatch::Alarm', {
      MetricName: 'HistoryOverdueMs',
      Threshold: 86_400_000,
      Period: 300,
    });
    template.hasResourceProperties('AWS::Events::Rule', { ScheduleExpression: 'rate(5 minutes)' });
  });

  it.each(['Receive', 'RetriesWork'])('passes the retention to %s', (name) => {
    expect(JSON.stringify(lambda(template, name).Properties.Environment)).toContain('days\\":45');
  });

  it('records effects only if they are switched on, which keeps the default retention', () => {
    const variableOf = (given: typeof template) => JSON.stringify(lambda(given, 'Receive').Properties.Environment);

    expect(variableOf(template)).not.toContain('effects');
    expect(variableOf(aStack({ context: { history: { effects: true } } }).template)).toMatch(
      /days\\":14,\\"effects\\":true/,
    );
  });

  it.each([{}, { effects: 'yes' }, { effects: true, days: 0 }, { effect: true }])(
    'rejects the setting %j',
    (history) => {
      expect(() => aStack({ context: { history } }).template).toThrow('history must be');
    },
  );

  it('keeps payloads out of the operator policy', () => {
    const statements: readonly { readonly Action: unknown }[] =
      named('OperatorPolicy')?.Properties.PolicyDocument.Statement;
    const onItems = statements.filter(
      (each) => JSON.stringify(each).includes('History') && each.Action !== 'dynamodb:Query',
    );

    expect(onItems).toMatchObject([
      { Condition: { StringEqualsIfExists: { 'dynamodb:Select': 'SPECIFIC_ATTRIBUTES' } } },
    ]);
    expect(JSON.stringify(onItems)).toContain('dynamodb:Attributes');
    expect(JSON.stringify(onItems)).not.toMatch(/payload|envelope|effects/);
  });

  it('passes the AwsSolutions checks', () => {
    expect(new AwsSolutionsChecks(app, { verbose: true }).validateScope(stack)).toEqual({
      success: true,
      violations: [],
    });
  });
});
