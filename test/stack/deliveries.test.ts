import { describe, expect, it } from 'vitest';
import { milliseconds } from '../../lambda/core/time.ts';
import { UserError } from '../../lambda/core/user-error.ts';
import { waitBeforeNext } from '../../lambda/extensions/outbound-webhooks/next-attempt.ts';
import { readSettings } from '../../lib/config/settings.ts';
import { aStack, DELIVERING } from '../support/stack/a-stack.ts';
import { lambda, queue, resourcesOf, resourcesOfType } from '../support/stack/template.ts';

const BILLING = DELIVERING.context.deliverTo;
const withTargets = (deliverTo: unknown = BILLING, context = {}) =>
  aStack({ consumer: false, context: { deliverTo, ...context } });

const { template } = withTargets();
const without = aStack({ consumer: false }).template;

const DAY_MS = 86_400_000;

describe('a stack with deliverTo', () => {
  const [all, kept] = [Object.keys(resourcesOf(template)), Object.keys(resourcesOf(without))];

  it("differs from a stack without it only by the deliver function's resources and alarms", () => {
    const added = all.filter((id) => !kept.includes(id));

    expect(kept.filter((id) => !all.includes(id))).toEqual([]);
    expect(added.length).toBeGreaterThan(0);
    expect(added.filter((id) => !/^(Deliveries|ObservabilityDeliveries|KeeperWebhooks)/.test(id))).toEqual([]);
  });

  it('has delivery resources, variables and metrics that a stack without it lacks', () => {
    expect(JSON.stringify(without.toJSON())).not.toMatch(/DeliveriesD|-deliveries-|DELIVER_TO|DeliveryFailed/);
  });

  it('accepts the targets as a JSON string, as on the command line', () => {
    expect(withTargets(JSON.stringify(BILLING)).template.toJSON()).toEqual(template.toJSON());
  });

  it('is rejected if the entry also exports a consumer', () => {
    const build = () => aStack({ consumer: true, context: { deliverTo: BILLING } });

    expect(build).toThrow(UserError);
    expect(build).toThrow(/deliverTo and `consumer` cannot be combined/);
  });

  it('has outputs for the deliveries queue and its DLQ', () => {
    expect(Object.keys(template.findOutputs('*')).filter((id) => id.startsWith('Deliveries'))).toEqual([
      'DeliveriesQueueUrl',
      'DeliveriesDlqUrl',
    ]);
  });
});

describe('the deliver function', () => {
  const mappings = Object.values(resourcesOfType(template, 'AWS::Lambda::EventSourceMapping')).filter(
    ({ Properties }) => /^DeliveriesDeliver/.test(Properties.FunctionName.Ref),
  );
  const of = (source: RegExp) =>
    mappings.find(({ Properties }) => source.test(Properties.EventSourceArn['Fn::GetAtt'][0]))?.Properties;

  it('reads the outbox queue in batches of ten, and the deliveries queue one message at a time', () => {
    expect(mappings).toHaveLength(2);
    expect(of(/^OutboxQueuesQueue/)).toMatchObject({ BatchSize: 10, ScalingConfig: { MaximumConcurrency: 10 } });
    expect(of(/^DeliveriesQueuesQueue/)).toMatchObject({ BatchSize: 1, ScalingConfig: { MaximumConcurrency: 50 } });
  });

  it('reports batch item failures for both queues', () => {
    expect(mappings.map(({ Properties }) => Properties.FunctionResponseTypes)).toEqual([
      ['ReportBatchItemFailures'],
      ['ReportBatchItemFailures'],
    ]);
  });

  it.each([
    [undefined, 25],
    [1, 16],
    [30, 45],
  ])(
    'allows for a request timeout of %j s, and times out within the visibility timeout',
    (timeoutSeconds, expected) => {
      const quick = { url: 'https://example.com', timeoutSeconds: 1 };
      const one = withTargets({ billing: { ...BILLING.billing, timeoutSeconds }, quick }).template;
      const { Timeout } = lambda(one, 'DeliveriesDeliver').Properties;

      expect(Timeout).toBe(expected);
      expect(queue(one, 'DeliveriesQueuesQueue').Properties.VisibilityTimeout).toBe(6 * Timeout);
      // Lambda rejects a mapping whose function timeout exceeds the queue's visibility timeout.
      expect(queue(one, 'OutboxQueuesQueue').Properties.VisibilityTimeout).toBeGreaterThanOrEqual(Timeout);
    },
  );

  it('may only read both queues, send to the deliveries queue, read the signing secret and write its log', () => {
    const role = Object.entries(resourcesOfType(template, 'AWS::IAM::Role')).find(([id]) =>
      id.startsWith('DeliveriesDeliver'),
    )?.[1];
    const statements = role?.Properties.Policies.flatMap(
      ({ PolicyDocument }: { PolicyDocument: { Statement: readonly object[] } }) => PolicyDocument.Statement,
    );
    const onQueue = (construct: string) => ({
      'Fn::GetAtt': [expect.stringMatching(`^${construct}[0-9A-F]{8}$`), 'Arn'],
    });

    expect(statements).toEqual([
      {
        Effect: 'Allow',
        Action: ['sqs:DeleteMessage', 'sqs:GetQueueAttributes', 'sqs:ReceiveMessage'],
        Resource: onQueue('OutboxQueuesQueue'),
      },
      {
        Effect: 'Allow',
        Action: [
          'sqs:ChangeMessageVisibility',
          'sqs:DeleteMessage',
          'sqs:GetQueueAttributes',
          'sqs:ReceiveMessage',
          'sqs:SendMessage',
        ],
        Resource: onQueue('DeliveriesQueuesQueue'),
      },
      {
        Effect: 'Allow',
        Action: 'secretsmanager:GetSecretValue',
        Resource: { Ref: expect.stringMatching(/^SigningSecret/) },
      },
      {
        Effect: 'Allow',
        Action: ['logs:CreateLogStream', 'logs:PutLogEvents'],
        Resource: { 'Fn::GetAtt': [expect.stringMatching(/^DeliveriesDeliverLogs/), 'Arn'] },
      },
    ]);
  });
});

describe('the deliveries queue', () => {
  it.each([false, true])(
    "is encrypted, keeps messages for 14 days and has the outbox queue's type, with outboxFifo %j",
    (outboxFifo) => {
      const built = withTargets(BILLING, { outboxFifo }).template;

      for (const construct of ['DeliveriesQueuesQueue', 'DeliveriesQueuesDeadLetters']) {
        const { Properties } = queue(built, construct);
        expect(Properties).toMatchObject({ MessageRetentionPeriod: 1_209_600, SqsManagedSseEnabled: true });
        expect(Properties.FifoQueue).toBe(outboxFifo ? true : undefined);
      }
    },
  );

  it('has its own DLQ, which no other queue may use', () => {
    const { RedrivePolicy, QueueName } = queue(template, 'DeliveriesQueuesQueue').Properties;
    const { RedriveAllowPolicy } = queue(template, 'DeliveriesQueuesDeadLetters').Properties;

    expect(RedrivePolicy.deadLetterTargetArn).toEqual({
      'Fn::GetAtt': [expect.stringMatching(/^DeliveriesQueuesDeadLetters/), 'Arn'],
    });
    expect(RedriveAllowPolicy.redrivePermission).toBe('byQueue');
    expect(JSON.stringify(RedriveAllowPolicy.sourceQueueArns)).toContain('-deliveries-');
    expect(JSON.stringify(QueueName)).toContain('-deliveries-');
  });

  it('dead-letters a message after about a day, and within 7 days whatever Retry-After the target sends', () => {
    const { RedrivePolicy, MessageRetentionPeriod } = queue(template, 'DeliveriesQueuesQueue').Properties;
    const attempts = Array.from({ length: RedrivePolicy.maxReceiveCount }, (_, n) => n + 1);
    const total = (asked: number | undefined, random: number) =>
      attempts.reduce(
        (sum, attempt) => sum + waitBeforeNext(attempt, asked === undefined ? undefined : milliseconds(asked), random),
        0,
      );

    expect(total(undefined, 0.5) / DAY_MS).toBeCloseTo(1, 1);
    expect(total(365 * DAY_MS, 1)).toBeLessThan((MessageRetentionPeriod * 1000) / 2);
  });
});

describe('the deliverTo setting', () => {
  const problemsOf = (deliverTo: unknown): readonly string[] => {
    try {
      readSettings({ deliverTo }, []);
      return [];
    } catch (error) {
      if (!(error instanceof UserError)) throw error;
      return error.message.split('\n');
    }
  };

  it('is rejected with every problem of every target', () => {
    const deliverTo = {
      billing: { url: 'http://billing.example.com' },
      mail: { url: 'https://10.0.0.1', timeoutSeconds: 31 },
    };

    expect(problemsOf(deliverTo)).toEqual([
      'deliverTo: the target "billing" needs url to begin with https:',
      'deliverTo: the target "mail" has a url with a loopback, private or reserved host',
      'deliverTo: the target "mail" needs timeoutSeconds to be a whole number from 1 to 30, got 31',
    ]);
  });

  it.each(['https://billing.example.com', '{"billing": ', '[]', '"x"', [], 7, true, null])(
    'is rejected without quoting the value if it is not an object: %j',
    (deliverTo) => {
      const [problem = '', ...others] = problemsOf(deliverTo);

      expect(problem).toMatch(/^deliverTo: must be an object that maps names to targets, /);
      expect(problem).not.toContain('billing');
      expect(others).toEqual([]);
    },
  );
});
