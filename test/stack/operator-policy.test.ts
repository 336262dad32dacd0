import { describe, expect, it } from 'vitest';
import { OPERATOR_ACTIONS } from '../../lambda/contract.ts';
import { aStack, CORE, DELIVERING, EVERYTHING, RECONCILING, type StackOptions } from '../support/stack/a-stack.ts';
import { resourcesOfType } from '../support/stack/template.ts';
import { grantsOf, type Policy } from './policy-statements.ts';

const policyOf = (options: StackOptions = {}): Policy =>
  Object.values(
    resourcesOfType(
      aStack({ ...options, context: { ...CORE.context, ...options.context } }).template,
      'AWS::IAM::ManagedPolicy',
    ),
  )[0]?.Properties;
const operatorGrants = (options: StackOptions = {}): readonly string[] =>
  grantsOf(policyOf(options).PolicyDocument.Statement).toSorted();

describe('the operator policy', () => {
  it("grants exactly the expected list: no access to the user's tables, and no deletes except dead letters", () => {
    expect(operatorGrants()).toEqual([
      'cloudformation:DescribeStacks arn:AWS::Partition:cloudformation:AWS::Region:AWS::AccountId:stack/AWS::StackName/*',
      'cloudformation:GetTemplateSummary arn:AWS::Partition:cloudformation:AWS::Region:AWS::AccountId:stack/AWS::StackName/*',
      'cloudwatch:DescribeAlarms *',
      'cloudwatch:GetMetricData *',
      'dynamodb:BatchGetItem StorageInbox618003E1.Arn',
      'dynamodb:DescribeContinuousBackups StorageInbox618003E1.Arn',
      'dynamodb:DescribeContinuousBackups StorageOutbox68CB6060.Arn',
      'dynamodb:DescribeContinuousBackups StorageSequences3C9FFA4E.Arn',
      'dynamodb:DescribeTable StorageInbox618003E1.Arn',
      'dynamodb:DescribeTable StorageOutbox68CB6060.Arn',
      'dynamodb:DescribeTable StorageSequences3C9FFA4E.Arn',
      'dynamodb:DescribeTimeToLive StorageInbox618003E1.Arn',
      'dynamodb:GetItem StorageInbox618003E1.Arn',
      'dynamodb:GetItem StorageOutbox68CB6060.Arn',
      'dynamodb:GetItem StorageSequences3C9FFA4E.Arn',
      'dynamodb:Query StorageInbox618003E1.Arn/index/attention',
      'dynamodb:Scan StorageInbox618003E1.Arn',
      'dynamodb:Scan StorageOutbox68CB6060.Arn',
      'dynamodb:UpdateItem StorageInbox618003E1.Arn',
      'dynamodb:UpdateItem StorageOutbox68CB6060.Arn',
      'dynamodb:UpdateItem StorageSequences3C9FFA4E.Arn',
      'lambda:GetAccountSettings *',
      'lambda:GetFunctionConfiguration RetriesWorkFunction8897AE50.Arn',
      'lambda:ListEventSourceMappings *',
      expect.stringMatching(/^lambda:UpdateEventSourceMapping arn:.*:event-source-mapping:RetriesWorkEvents\w+$/),
      's3:DeleteObject Parked6D7C062F.Arn',
      's3:DeleteObject Parked6D7C062F.Arn/*',
      's3:GetObject Parked6D7C062F.Arn',
      's3:GetObject Parked6D7C062F.Arn/*',
      's3:ListBucket Parked6D7C062F.Arn',
      's3:ListBucket Parked6D7C062F.Arn/*',
      's3:PutObject RetriesQueuesBodiesBucket83F77531.Arn/*/*',
      'secretsmanager:DescribeSecret SigningSecret808474B8',
      'secretsmanager:GetSecretValue SigningSecret808474B8',
      'secretsmanager:PutSecretValue SigningSecret808474B8',
      'sqs:GetQueueAttributes OutboxQueuesDeadLettersE08397B8.Arn',
      'sqs:GetQueueAttributes RetriesQueuesDeadLetters4CC570D1.Arn',
      'sqs:GetQueueAttributes RetriesQueuesQueue8764B8F6.Arn',
      'sqs:SendMessage OutboxQueuesQueue1E760BC0.Arn',
      'sqs:SendMessage RetriesQueuesQueue8764B8F6.Arn',
    ]);
  });

  it('also covers the deliveries queue and its DLQ with deliverTo', () => {
    const without = new Set(operatorGrants({ consumer: false }));
    const more = operatorGrants(DELIVERING).filter((grant) => !without.has(grant));

    expect(more.map((grant) => grant.split(' ')[0])).toEqual(['sqs:GetQueueAttributes', 'sqs:SendMessage']);
    expect(more.every((grant) => / Deliveries/.test(grant))).toBe(true);
  });

  it('grants every action in OPERATOR_ACTIONS', () => {
    const granted = new Set(operatorGrants().map((grant) => grant.split(' ')[0]));

    expect(granted).toEqual(new Set(Object.values(OPERATOR_ACTIONS).flat()));
  });

  it('allows the use of a customer managed key, which reading the tables requires', () => {
    const onKey = operatorGrants(EVERYTHING).filter((grant) => grant.endsWith(EVERYTHING.context.customerKeyArn));

    expect(onKey).toContain(`kms:Decrypt ${EVERYTHING.context.customerKeyArn}`);
    expect(onKey.every((grant) => grant.startsWith('kms:'))).toBe(true);
  });

  it('lets doctor count the subscribers of the topic of alarmEmail', () => {
    expect(operatorGrants(EVERYTHING).filter((grant) => grant.startsWith('sns:'))).toEqual([
      expect.stringMatching(/^sns:GetTopicAttributes \w*Topic\w+$/),
    ]);
  });

  it('leaves the topic to the self-test policy if a long construct path could exceed the size limit', () => {
    const policiesWithTopic = (length: number) =>
      Object.entries(
        resourcesOfType(aStack({ ...EVERYTHING, id: 'x'.repeat(length) }).template, 'AWS::IAM::ManagedPolicy'),
      )
        .filter(([, policy]) => JSON.stringify(policy).includes('sns:GetTopicAttributes'))
        .map(([id]) => /Operator|SelfTest/.exec(id)?.[0]);

    expect(policiesWithTopic(PATH_LENGTH)).toEqual(['Operator', 'SelfTest']);
    expect(policiesWithTopic(PATH_LENGTH + 1)).toEqual(['SelfTest']);
  });

  it('is not attached to any role, user or group', () => {
    expect(JSON.stringify(resourcesOfType(aStack().template, 'AWS::IAM::ManagedPolicy'))).not.toMatch(
      /"(Roles|Users|Groups)"/,
    );
  });

  it('fits the 6,144 characters of a managed policy with every feature on and the longest names', () => {
    const context = { ...EVERYTHING.context, ...DELIVERING.context, history: true };
    const { template } = aStack({ ...DELIVERING, ...RECONCILING, context });
    const resources = template.toJSON()['Resources'];
    const policies = Object.values(resourcesOfType(template, 'AWS::IAM::ManagedPolicy'));

    const sizes = policies.map(
      ({ Properties }) => JSON.stringify(withLongestNames(Properties.PolicyDocument, resources)).length,
    );

    expect(sizes).toHaveLength(3);
    expect(Math.max(...sizes)).toBeLessThanOrEqual(6144);
  });
});

const PSEUDO: Readonly<Record<string, string>> = {
  'AWS::Partition': 'aws-us-gov',
  'AWS::Region': 'ap-southeast-7',
  'AWS::AccountId': '111122223333',
  'AWS::StackName': 'S'.repeat(128),
};

const arn = (service: string, prefix: string, nameLength: number): string =>
  `arn:aws-us-gov:${service}:ap-southeast-7:111122223333:${prefix}${'x'.repeat(nameLength)}`;

/** The characters that the construct's path adds to each logical ID. */
const PATH_LENGTH = 40;

/** A generated name joins the stack's name, the logical ID and up to 13 random characters with hyphens. */
const generatedLength = (logicalId: string): number =>
  `${PSEUDO['AWS::StackName']}-${logicalId}-`.length + PATH_LENGTH + 13;

/** CloudFormation names a resource after its stack and logical ID, and shortens the name to the service's limit. */
const LONGEST: Readonly<Record<string, (logicalId: string) => string>> = {
  'AWS::DynamoDB::GlobalTable': (logicalId) => arn('dynamodb', 'table/', generatedLength(logicalId)),
  'AWS::SQS::Queue': () => arn('sqs', '', 80),
  'AWS::S3::Bucket': () => `arn:aws-us-gov:s3:::${'x'.repeat(63)}`,
  'AWS::Lambda::Function': () => arn('lambda', 'function:', 64),
  'AWS::Lambda::EventSourceMapping': () => 'x'.repeat(36),
  'AWS::SNS::Topic': (logicalId) => arn('sns', '', generatedLength(logicalId)),
  'AWS::SecretsManager::Secret': (logicalId) => arn('secretsmanager', 'secret:', PATH_LENGTH + logicalId.length + 20),
};

function withLongestNames(value: unknown, resources: Record<string, { Type: string }>): unknown {
  const resolve = (each: unknown): unknown => withLongestNames(each, resources);
  if (Array.isArray(value)) return value.map(resolve);
  if (typeof value !== 'object' || value === null) return value;
  const [key = '', inner] = Object.entries(value)[0] ?? [];
  if (key === 'Fn::Join') return inner[1].map(resolve).join(inner[0]);
  if (key !== 'Ref' && key !== 'Fn::GetAtt')
    return Object.fromEntries(Object.entries(value).map(([name, each]) => [name, resolve(each)]));
  const [id] = [inner].flat();
  const name = PSEUDO[id] ?? LONGEST[resources[id]?.Type ?? '']?.(id);
  if (name === undefined) throw new Error(`the longest name of ${id} is unknown`);
  return name;
}
