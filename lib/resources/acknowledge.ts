import * as cdk from 'aws-cdk-lib';
import type { IConstruct } from 'constructs';

/** An exception from the checks that people run over their stacks, such as cdk-nag's. */
export interface Acknowledgement {
  readonly id: string;
  readonly reason: string;
}

/** Says to the checks why something is as it is. Versions of the CDK that know no such word (before 2.260) go without. */
export function acknowledge(scope: IConstruct, ...rules: readonly Acknowledgement[]): void {
  // Not by its name: an import of what is not there would fail in a compiled app.
  const validations: typeof cdk.Validations | undefined = Reflect.get(cdk, 'Validations');
  validations?.of(scope).acknowledge(...rules);
}
