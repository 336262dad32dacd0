import { describe, expect, it } from 'vitest';
import { aStack } from '../support/stack/a-stack.ts';
import { resourcesOf } from '../support/stack/template.ts';

/** Properties that hold a physical name, which must be unique within an account and Region. */
const PHYSICAL_NAMES = [
  'AlarmName',
  'BucketName',
  'DashboardName',
  'FunctionName',
  'LogGroupName',
  'Name',
  'PolicyName',
  'QueueName',
  'RoleName',
  'RuleName',
  'TableName',
  'TopicName',
];

/** Resource types in which `FunctionName` refers to an existing function. */
const REFERS = ['AWS::Lambda::Permission', 'AWS::Lambda::EventSourceMapping', 'AWS::Lambda::EventInvokeConfig'];

describe('two stages in one account', () => {
  it('have different stack names', () => {
    expect(['dev', 'prod'].map((stage) => aStack({ context: { stage } }).stack.stackName)).toEqual([
      'Oncehook-dev',
      'Oncehook-prod',
    ]);
  });

  it.each(['dev', 'prod'])(
    'cannot conflict, because each name in %s is generated or starts with the stack name',
    (stage) => {
      for (const [id, { Type, Properties }] of Object.entries(resourcesOf(aStack({ context: { stage } }).template))) {
        // The name of an inline policy belongs to its role.
        if (REFERS.includes(Type) || Type === 'AWS::IAM::Policy') continue;
        for (const property of PHYSICAL_NAMES) {
          const name = Properties[property];
          if (name === undefined) continue;
          expect(JSON.stringify(name), `${id}.${property}`).toMatch(
            /^(\{"Ref":"AWS::StackName"\}|\{"Fn::Join":\["",\[("\/aws\/vendedlogs\/",)?\{"Ref":"AWS::StackName"\})/,
          );
        }
      }
    },
  );

  it('have the same logical IDs and resource types', () => {
    const shapeOf = (stage: string) =>
      Object.entries(resourcesOf(aStack({ context: { stage } }).template)).map(([id, { Type }]) => [id, Type]);

    expect(shapeOf('prod')).toEqual(shapeOf('dev'));
  });
});

describe('a template', () => {
  it('is identical each time it is synthesized', () => {
    expect(aStack().template.toJSON()).toEqual(aStack().template.toJSON());
  });
});
