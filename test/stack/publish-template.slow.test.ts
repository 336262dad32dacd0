import { beforeAll, expect, it } from 'vitest';
import { type Resource, synthesizeProject } from '../../scripts/synthesize-project.ts';

let resources: readonly (readonly [string, Resource])[];
beforeAll(() => {
  resources = Object.entries(synthesizeProject('examples/publish', { stage: 'live', alarmEmail: 'ops@example.com' }));
});

/** The resources of a type that the template adds beside the receiver. */
const own = (type: string) => resources.filter(([id, { Type }]) => Type === type && !id.startsWith('Oncehook'));

it('the publish template deploys its functions after the rule and the policies that it needs', () => {
  const needed = [...own('AWS::Events::Rule'), ...own('AWS::SQS::QueuePolicy')]
    .filter(
      ([, resource]) => resource.Type === 'AWS::Events::Rule' || /events\.amazonaws/.test(JSON.stringify(resource)),
    )
    .map(([id]) => id);
  const functions = resources.filter(([, { Type }]) => Type === 'AWS::Lambda::Function');

  expect([needed.length, functions.length]).toEqual([3, 5]);
  for (const [id, { DependsOn }] of functions) expect(DependsOn, id).toEqual(expect.arrayContaining(needed));
});

it("the publish template gives its queues and its rule's target a dead-letter queue, whose alarm notifies alarmEmail", () => {
  const senders = [
    ...own('AWS::SQS::Queue').filter(([id]) => !id.includes('DeadLetters')),
    ...own('AWS::Events::Rule'),
  ];
  const deadLetters = senders.map(
    ([, resource]) => /"(?:deadLetterTargetArn|DeadLetterConfig)".*?\["(\w+)"/.exec(JSON.stringify(resource))?.[1],
  );
  const [topic] = resources.find(([, { Type }]) => Type === 'AWS::SNS::Topic') ?? [];

  expect(new Set(deadLetters).size).toBe(3);
  for (const queue of deadLetters) {
    expect(own('AWS::CloudWatch::Alarm').map(([, { Properties }]) => Properties)).toContainEqual(
      expect.objectContaining({
        MetricName: 'ApproximateNumberOfMessagesVisible',
        Dimensions: [{ Name: 'QueueName', Value: { 'Fn::GetAtt': [queue, 'QueueName'] } }],
        Threshold: 1,
        ComparisonOperator: 'GreaterThanOrEqualToThreshold',
        AlarmActions: [{ Ref: topic }],
      }),
    );
  }
});

it("the publish template's live stage retains its queues, which can hold events that may not have been applied", () => {
  expect(own('AWS::SQS::Queue').map(([, { DeletionPolicy }]) => DeletionPolicy)).toEqual(Array(5).fill('Retain'));
});
