import { describe, expect, it } from 'vitest';
import { firesAt, resolvedAlarms } from '../support/alarm-over-time.ts';
import { aStack, DELIVERING } from '../support/stack/a-stack.ts';
import { lambda, onlyResource, resourcesOf, resourcesOfType } from '../support/stack/template.ts';

const built = aStack(DELIVERING);
const { template } = built;
const mappings = Object.entries(resourcesOfType(template, 'AWS::Lambda::EventSourceMapping')).filter(([id]) =>
  id.startsWith('Keeper'),
);

describe('the keeper', () => {
  it('reads each DLQ, whose visibility timeout exceeds its own timeout', () => {
    const queues = mappings.map(([, { Properties }]) => Properties.EventSourceArn['Fn::GetAtt'][0]);

    expect(queues).toEqual(
      ['Retries', 'Outbox', 'Deliveries'].map((name) => expect.stringMatching(`^${name}QueuesDeadLetters`)),
    );
    for (const id of queues)
      expect(resourcesOf(template)[id]?.Properties.VisibilityTimeout).toBeGreaterThan(
        lambda(template, 'Keeper').Properties.Timeout,
      );
  });

  it('is connected only after every other resource of the receiver', () => {
    const others = Object.keys(resourcesOf(template)).filter(
      (id) => !id.startsWith('Accounts') && !mappings.some(([own]) => own === id),
    );

    for (const [, { DependsOn }] of mappings) expect(DependsOn?.toSorted()).toEqual(others.toSorted());
  });

  it('has a retained bucket without expiry or versions', () => {
    const { template: live } = aStack({ context: { stage: 'prod' } });
    const { Properties, DeletionPolicy } = onlyResource(live, 'AWS::S3::Bucket', 'Parked');

    expect([DeletionPolicy, Properties.LifecycleConfiguration, Properties.VersioningConfiguration]).toEqual([
      'RetainExceptOnCreate',
      undefined,
      undefined,
    ]);
  });
});

describe('the alarms on parked work', () => {
  const alarms = resolvedAlarms(built);
  const NOW = 3_600_000;

  it.each([
    ['EventsDlq', 'ParkedEvents'],
    ['OutboxDlq', 'ParkedMessages'],
    ['DeliveriesDlq', 'ParkedWebhooks'],
  ])('%s fires for %s or a dead letter, and not when nothing is parked', (name, count) => {
    const firesWith = (metric: string): boolean =>
      firesAt(alarms.get(name) ?? {}, (each) => [{ atMs: NOW - 60_000, value: Number(each.name === metric) }], NOW);

    expect(
      [count, 'ApproximateNumberOfMessagesVisible', 'ApproximateNumberOfMessagesNotVisible', 'none'].map(firesWith),
    ).toEqual([true, true, true, false]);
  });

  it('KeeperSilent fires only if the count is missing', () => {
    expect(alarms.get('KeeperSilent')).toMatchObject({
      MetricName: 'ParkedEvents',
      ComparisonOperator: 'LessThanThreshold',
      Threshold: 0,
      TreatMissingData: 'breaching',
    });
  });
});
