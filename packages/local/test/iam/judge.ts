import { runSimulation, runUnsafeSimulation, type Simulation } from '@cloud-copilot/iam-simulate';
import type { Context } from '../../iam/condition.ts';
import { contextOf, sessionArn, type Verdict } from '../../iam/evaluate.ts';
import type { FunctionRole } from '../../iam/function-role.ts';
import type { Place } from '../../template/physical-names.ts';

/** Evaluates a call with an independent IAM simulator. */
export const judge = (
  role: FunctionRole,
  place: Place,
  action: string,
  resource: string,
  request: Context = {},
): Verdict => runUnsafeSimulation(simulationOf(role, place, action, resource, request), {});

/** Returns the simulator's validation errors for a role's policies, or `undefined` if they are valid. */
export async function objectionOf(role: FunctionRole, place: Place): Promise<string | undefined> {
  const answer = await runSimulation(simulationOf(role, place, 'sts:GetCallerIdentity', '*'), {});
  return answer.resultType === 'error' ? JSON.stringify(answer.errors) : undefined;
}

const simulationOf = (
  role: FunctionRole,
  place: Place,
  action: string,
  resource: string,
  request: Context = {},
): Simulation => ({
  request: {
    action,
    principal: sessionArn(role, place),
    resource: { resource, accountId: place.accountId },
    contextVariables: { ...contextOf(role, place), ...request },
  },
  identityPolicies: role.policies.map(({ name, document }) => ({ name, policy: document })),
  serviceControlPolicies: [],
  resourceControlPolicies: [],
});
