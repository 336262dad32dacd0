import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { evaluate } from '../../../gateway/iam/evaluate.ts';
import { aRole, INBOX, OUTBOX } from '../../fixtures/a-role.ts';
import { A_LOCATION } from '../../fixtures/a-template.ts';
import { judge } from '../../fixtures/iam-judge.ts';

const ACTIONS = ['dynamodb:GetItem', 'dynamodb:PutItem', 'dynamodb:Query', 's3:GetObject', 'sqs:SendMessage'];
const RESOURCES = [
  INBOX,
  OUTBOX,
  `${INBOX}/index/attention`,
  'arn:aws:s3:::bodies/a/b',
  'arn:aws:s3:::bodies/a:b',
  'arn:aws:sqs:us-east-1:000000000000:events',
];

const someOf = (values: readonly string[]) =>
  fc.oneof(fc.constantFrom(...values), fc.uniqueArray(fc.constantFrom(...values), { minLength: 1, maxLength: 3 }));
const actions = someOf([
  ...ACTIONS,
  '*',
  'dynamodb:*',
  'DynamoDB:getitem',
  'dynamodb:?etItem',
  's3:Get*',
  'dynamodb:*Item',
]);
const resources = someOf([
  ...RESOURCES,
  '*',
  `${INBOX}*`,
  `${INBOX}/index/*`,
  'arn:aws:dynamodb:*:*:table/*',
  'arn:aws:dynamodb:us-east-1:000000000000:table/?nbox',
  'arn:aws:s3:::bodies/*',
  'arn:aws:s3:::*',
  'arn:*:sqs:*:000000000000:*',
]);

const PRINCIPAL = 'aws:PrincipalArn';
const KEYS = ['aws:PrincipalAccount', 'aws:principalaccount', 'aws:RequestedRegion', 'aws:SourceVpce', PRINCIPAL];
const TEXTS = ['000000000000', '1', 'us-east-1', 'us-*', 'US-EAST-1'];
const ARNS = [
  'arn:aws:iam::000000000000:role/*',
  'arn:aws:iam::*:role/Oncehook-dev-ReceiveRole',
  'arn:aws:iam::1:role/a',
];

const withIfExists = (operators: readonly string[]) =>
  fc.constantFrom(...operators.flatMap((operator) => [operator, `${operator}IfExists`]));

/** Generates a condition with one operator, one key, and values of a matching type. */
const comparison = (operator: fc.Arbitrary<string>, keys: readonly string[], values: readonly string[]) =>
  fc
    .tuple(operator, fc.constantFrom(...keys), someOf(values))
    .map(([name, key, wanted]) => ({ [name]: { [key]: wanted } }));

const condition = fc.oneof(
  comparison(
    withIfExists(
      ['StringEquals', 'StringLike', 'StringEqualsIgnoreCase'].flatMap((name) => [
        name,
        name.replace('String', 'StringNot'),
      ]),
    ),
    KEYS,
    TEXTS,
  ),
  comparison(withIfExists(['ArnEquals', 'ArnLike', 'ArnNotEquals', 'ArnNotLike']), [PRINCIPAL, 'aws:SourceArn'], ARNS),
  comparison(withIfExists(['Bool']), ['aws:SecureTransport', 'aws:ViaAWSService'], ['true', 'false']),
  // These keys are never in the local request context, so every operator sees a missing key.
  comparison(
    withIfExists([
      'ForAllValues:StringEquals',
      'ForAnyValue:StringEquals',
      'ForAnyValue:StringNotEquals',
      'NumericLessThan',
      'IpAddress',
      'NotIpAddress',
    ]),
    ['aws:TagKeys', 'aws:SourceIp', 's3:max-keys'],
    ['10', '10.0.0.0/8'],
  ),
  comparison(fc.constant('Null'), KEYS, ['true', 'false']),
);

const statement = fc
  .record({
    effect: fc.constantFrom('Allow', 'Allow', 'Deny'),
    actions: fc.tuple(fc.constantFrom('Action', 'Action', 'NotAction'), actions),
    resources: fc.tuple(fc.constantFrom('Resource', 'Resource', 'NotResource'), resources),
    condition: fc.option(condition),
  })
  .map((drawn) => ({
    Effect: drawn.effect,
    ...Object.fromEntries([drawn.actions, drawn.resources]),
    ...(drawn.condition !== null && { Condition: drawn.condition }),
  }));

describe('policy evaluation', () => {
  it('agrees with an independent IAM simulator on random policies', async () => {
    const verdicts = new Set<string>();

    await fc.assert(
      fc.property(
        fc.array(statement, { minLength: 1, maxLength: 3 }),
        fc.constantFrom(...ACTIONS),
        fc.constantFrom(...RESOURCES),
        (statements, action, resource) => {
          const role = aRole(...statements);
          const verdict = evaluate(role, A_LOCATION, action, resource);
          verdicts.add(verdict);
          expect(verdict).toBe(judge(role, A_LOCATION, action, resource));
        },
      ),
      { numRuns: 500 },
    );

    expect([...verdicts].toSorted()).toEqual(['Allowed', 'ExplicitlyDenied', 'ImplicitlyDenied']);
  });
});
