import { describe, expect, it } from 'vitest';
import { aStack } from '../support/stack/a-stack.ts';
import { queue, resourcesOfType } from '../support/stack/template.ts';

const FOURTEEN_DAYS_IN_SECONDS = 1_209_600;
const MAX_WAIT_SECONDS = 3600;

const { template } = aStack();

describe.each(['RetriesQueuesQueue', 'RetriesQueuesDeadLetters'])('the events queue %s', (construct) => {
  it('keeps messages for the SQS maximum of 14 days', () => {
    expect(queue(template, construct).Properties.MessageRetentionPeriod).toBe(FOURTEEN_DAYS_IN_SECONDS);
  });

  it('accepts messages up to the SQS maximum of 1 MiB', () => {
    expect(queue(template, construct).Properties.MaximumMessageSize).toBe(1024 * 1024);
  });

  it('is encrypted by SQS', () => {
    expect(queue(template, construct).Properties.SqsManagedSseEnabled).toBe(true);
  });

  it('denies requests without TLS', () => {
    const policies = Object.values(resourcesOfType(template, 'AWS::SQS::QueuePolicy')).filter(({ Properties }) =>
      JSON.stringify(Properties.Queues).includes(`"${construct}`),
    );

    expect(policies.map(({ Properties }) => Properties.PolicyDocument.Statement)).toEqual([
      [
        expect.objectContaining({
          Effect: 'Deny',
          Action: 'sqs:*',
          Principal: { AWS: '*' },
          Condition: { Bool: { 'aws:SecureTransport': 'false' } },
        }),
      ],
    ]);
  });

  it.each([
    ['prod', 'RetainExceptOnCreate', 'Retain'],
    ['dev', 'Delete', 'Delete'],
  ])('in stage %s has the deletion policy %s', (stage, ...policies) => {
    const { DeletionPolicy, UpdateReplacePolicy } = queue(aStack({ context: { stage } }).template, construct);

    expect([DeletionPolicy, UpdateReplacePolicy]).toEqual(policies);
  });

  it('is a standard queue even if the outbox queue is FIFO', () => {
    const built = aStack({ context: { outboxFifo: true } }).template;

    expect(queue(built, construct).Properties.FifoQueue).toBeUndefined();
  });
});

describe("the events queue's redrive policy", () => {
  it('allows at least five times as many receives as an event can have attempts', () => {
    const built = aStack({ context: { maxAttempts: 20 } }).template;
    const { RedrivePolicy } = queue(built, 'RetriesQueuesQueue').Properties;

    expect(RedrivePolicy).toEqual({
      deadLetterTargetArn: { 'Fn::GetAtt': [expect.stringMatching(/^RetriesQueuesDeadLetters/), 'Arn'] },
      maxReceiveCount: 100,
    });
    expect(RedrivePolicy.maxReceiveCount).toBeGreaterThanOrEqual(5 * 20);
  });

  it.each([3, 900])(
    'moves a message to the DLQ within half of its retention, with a worker timeout of %i s',
    (workTimeoutSeconds) => {
      const { Properties } = queue(aStack({ context: { workTimeoutSeconds } }).template, 'RetriesQueuesQueue');
      const longestWait = Math.max(MAX_WAIT_SECONDS, Properties.VisibilityTimeout);

      expect(Properties.RedrivePolicy.maxReceiveCount * longestWait).toBeLessThan(FOURTEEN_DAYS_IN_SECONDS / 2);
    },
  );
});

it('only the events queue may use the events DLQ', () => {
  const { RedriveAllowPolicy } = queue(template, 'RetriesQueuesDeadLetters').Properties;
  const nameOfSource = queue(template, 'RetriesQueuesQueue').Properties.QueueName['Fn::Join'][1];
  const [partition, region, account] = ['Partition', 'Region', 'AccountId'].map((name) => ({ Ref: `AWS::${name}` }));

  expect(RedriveAllowPolicy).toEqual({
    redrivePermission: 'byQueue',
    sourceQueueArns: [{ 'Fn::Join': ['', ['arn:', partition, ':sqs:', region, ':', account, ':', ...nameOfSource]] }],
  });
});
