import { describe, expect, it } from 'vitest';
import { defineSources, hours, stripe } from '../../lambda/oncehook.ts';
import { aPreset, aStack } from '../support/stack/a-stack.ts';
import { lambda, resourcesOf, resourcesOfType } from '../support/stack/template.ts';

const on = { thing: async () => {} };

const sourcesWith = (reconcileEvery: number) =>
  defineSources({
    stripe: { provider: stripe(), on, reconcileEvery: reconcileEvery as never },
    'stripe-test': { provider: stripe({ mode: 'test' }), on, reconcileEvery: hours(1) },
    shop: { provider: aPreset(), on },
  });

const { template } = aStack({ sources: sourcesWith(hours(6)) });
const without = aStack({ sources: defineSources({ stripe: { provider: stripe(), on } }) }).template;

const alarms = Object.values(resourcesOfType(template, 'AWS::CloudWatch::Alarm')).map(({ Properties }) => Properties);
const alarmsOf = (kind: string) => alarms.filter(({ AlarmDescription }) => AlarmDescription.startsWith(`${kind}.`));

it('a receiver without reconcileEvery has no reconciliation resources', () => {
  const [all, kept] = [Object.keys(resourcesOf(template)), Object.keys(resourcesOf(without))];
  const added = all.filter((id) => !kept.includes(id) && !/^(Ingress|ObservabilityWrongSignature)/.test(id));

  expect(added.filter((id) => !/^(Reconciliation|ObservabilityMissing|ObservabilityReconcile)/.test(id))).toEqual([]);
  expect(JSON.stringify(without.toJSON())).not.toMatch(/[Rr]econcil|"Missing"|API_KEYS|ApiKeys/);
});

describe('each source with reconcileEvery', () => {
  const rules = Object.values(resourcesOfType(template, 'AWS::Events::Rule'))
    .map(({ Properties }) => Properties)
    .filter(({ Description }) => Description.includes('reconciles'));

  it("has its own schedule, which passes the source's name", () => {
    expect(rules.map(({ ScheduleExpression, Targets }) => [ScheduleExpression, Targets[0].Input])).toEqual([
      ['rate(6 hours)', '"stripe"'],
      ['rate(1 hour)', '"stripe-test"'],
    ]);
  });

  it('has an alarm that fires when a run finds a missing event, and clears when a run finds none', () => {
    expect(alarmsOf('Missing').map(({ Dimensions: [dimension] }) => dimension.Value)).toEqual([
      'stripe',
      'stripe-test',
    ]);
    expect(alarmsOf('Missing')[0]).toMatchObject({
      MetricName: 'Missing',
      Statistic: 'Maximum',
      Threshold: 1,
      ComparisonOperator: 'GreaterThanOrEqualToThreshold',
      EvaluationPeriods: 1,
      TreatMissingData: 'ignore',
    });
  });

  it('accepts only whole hours from 1 to 24', () => {
    const wrongs = [0, hours(25), hours(0.5), 6.5, -hours(1)];

    expect(() => sourcesWith(hours(24))).not.toThrow();
    for (const wrong of wrongs) {
      expect(() => sourcesWith(wrong)).toThrow(
        'reconcileEvery to be a duration from hours(1) to hours(24), in whole hours',
      );
    }
  });
});

describe('the reconcile function', () => {
  it('has the maximum timeout and is not retried after a failure', () => {
    const config = Object.values(resourcesOfType(template, 'AWS::Lambda::EventInvokeConfig')).find(({ Properties }) =>
      JSON.stringify(Properties.FunctionName).includes('Reconcile'),
    );

    expect(lambda(template, 'ReconciliationReconcile').Properties.Timeout).toBe(900);
    expect(config?.Properties).toMatchObject({ MaximumRetryAttempts: 0, MaximumEventAgeInSeconds: 3600 });
  });

  it('has an alarm on its errors', () => {
    expect(alarmsOf('ReconcileErrors')).toMatchObject([
      { MetricName: 'Errors', Dimensions: [{ Value: { Ref: expect.stringMatching(/^ReconciliationReconcile/) } }] },
    ]);
  });

  it('may only read inbox rows, its own secret and which events are parked, and write its log', () => {
    const role = Object.entries(resourcesOfType(template, 'AWS::IAM::Role')).find(([id]) =>
      id.startsWith('ReconciliationReconcile'),
    )?.[1];
    const arnOf = (construct: string) => ({ 'Fn::GetAtt': [expect.stringMatching(`^${construct}`), 'Arn'] });

    expect(role?.Properties.Policies[0].PolicyDocument.Statement).toEqual([
      { Effect: 'Allow', Action: 'dynamodb:BatchGetItem', Resource: arnOf('StorageInbox') },
      {
        Effect: 'Allow',
        Action: 'secretsmanager:GetSecretValue',
        Resource: { Ref: expect.stringMatching(/^ReconciliationApiKeys/) },
      },
      { Effect: 'Allow', Action: 'sqs:GetQueueAttributes', Resource: arnOf('RetriesQueuesDeadLetters') },
      { Effect: 'Allow', Action: 's3:ListBucket', Resource: arnOf('Parked') },
      {
        Effect: 'Allow',
        Action: ['logs:CreateLogStream', 'logs:PutLogEvents'],
        Resource: arnOf('ReconciliationReconcileLogs'),
      },
    ]);
  });

  it('is the only function that may read the API keys, which operators may also manage', () => {
    const named = Object.entries({
      ...resourcesOfType(template, 'AWS::IAM::Role'),
      ...resourcesOfType(template, 'AWS::IAM::Policy'),
      ...resourcesOfType(template, 'AWS::IAM::ManagedPolicy'),
    }).filter(([, resource]) => JSON.stringify(resource).includes('ReconciliationApiKeys'));

    expect(named.map(([id]) => id.replace(/[0-9A-F]{8}$/, ''))).toEqual([
      'ReconciliationReconcileRole',
      'OperatorPolicy',
    ]);
  });

  it('reads its keys from a secret that deployments never write and that has an output', () => {
    const [id, secret] = Object.entries(resourcesOfType(template, 'AWS::SecretsManager::Secret')).find(([each]) =>
      each.startsWith('Reconciliation'),
    ) ?? ['', undefined];

    expect(Object.keys(secret?.Properties)).toEqual(['Description']);
    expect(template.toJSON()['Outputs'].ApiKeysName.Value).toEqual({ Ref: id });
  });
});
