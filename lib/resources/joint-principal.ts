import {
  type AddToPrincipalPolicyResult,
  type IPrincipal,
  PrincipalPolicyFragment,
  type Role,
} from 'aws-cdk-lib/aws-iam';
import { DependencyGroup } from 'constructs';

/** Combines several roles into one principal. A grant to it applies to each role. */
export class JointPrincipal implements IPrincipal {
  readonly grantPrincipal = this;
  readonly assumeRoleAction = 'sts:AssumeRole';
  readonly #roles: readonly Role[];

  constructor(roles: readonly Role[]) {
    this.#roles = roles;
  }

  /** Names the roles in resource policies, such as a bucket's or a key's. */
  get policyFragment(): PrincipalPolicyFragment {
    return new PrincipalPolicyFragment({ AWS: this.#roles.map(({ roleArn }) => roleArn) });
  }

  get principalAccount(): string | undefined {
    return this.#roles[0]?.principalAccount;
  }

  addToPrincipalPolicy(statement: Parameters<IPrincipal['addToPrincipalPolicy']>[0]): AddToPrincipalPolicyResult {
    const added = this.#roles.map((role) => role.addToPrincipalPolicy(statement));
    return {
      statementAdded: added.every(({ statementAdded }) => statementAdded),
      policyDependable: new DependencyGroup(
        ...added.flatMap(({ policyDependable }) => (policyDependable === undefined ? [] : [policyDependable])),
      ),
    };
  }
}
