import { UserError } from '../../../lambda/core/user-error.ts';
import type { FunctionSpec } from '../functions/function-spec.ts';

/**
 * The function that a resource names, by its name or its ARN.
 *
 * @throws UserError when it is none of the stack's.
 */
export function functionOf(nameOrArn: unknown, functions: readonly FunctionSpec[], where: string): FunctionSpec {
  const found = functions.find(({ name, arn }) => nameOrArn === name || nameOrArn === arn);
  if (found === undefined) throw new UserError(`${where} leads to ${nameOrArn}, which is not a function in the stack`);
  return found;
}
