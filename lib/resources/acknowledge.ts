import * as cdk from 'aws-cdk-lib';
import type { IConstruct } from 'constructs';

/** An exception from the checks that people run over their stacks, such as cdk-nag's. */
export interface Acknowledgement {
  readonly id: string;
  readonly reason: string;
}

/** Records exceptions with their reasons. Does nothing before CDK 2.260, which lacks the API. */
export function acknowledge(scope: IConstruct, ...rules: readonly Acknowledgement[]): void {
  // Not by its name: an import of what is not there would fail in a compiled app.
  const validations: typeof cdk.Validations | undefined = Reflect.get(cdk, 'Validations');
  validations?.of(scope).acknowledge(...rules);
}

/** Acknowledges a wildcard in a policy's resource ARN, which cdk-nag identifies by its flattened form. */
export function acknowledgeWildcard(scope: IConstruct, arn: string, reason: string): void {
  acknowledge(scope, { id: `AwsSolutions-IAM5[Resource::${flatten(cdk.Stack.of(scope).resolve(arn))}]`, reason });
}

type Intrinsic =
  | string
  | { Ref?: string; 'Fn::GetAtt'?: string[]; 'Fn::ImportValue'?: Intrinsic; 'Fn::Join'?: [string, Intrinsic[]] };

function flatten(value: Intrinsic): string {
  if (typeof value === 'string') return value;
  const { Ref, 'Fn::GetAtt': attribute, 'Fn::ImportValue': imported, 'Fn::Join': joined } = value;
  if (joined !== undefined) return joined[1].map(flatten).join(joined[0]);
  return imported === undefined ? `<${Ref ?? attribute?.join('.')}>` : flatten(imported);
}
