/** The CLI's one check that it can operate a stack. An older worker would misread or ignore what the commands write. */
import { WORKER_PROTOCOL } from '../../lambda/contract.ts';
import { oneLine, UserError } from '../../lambda/core/user-error.ts';
import { clientConfig, type DeploymentTarget } from './deployment-target.ts';
import { withExplainedErrors } from './explain-error.ts';
import { functionNamesOf, type Outputs } from './resources.ts';

const OLDEST_PROTOCOL = 3;

/**
 * An operator whose own policy does not allow reading the worker's configuration is not stopped, because most commands
 * need no other permission for Lambda.
 *
 * @returns Why the protocol was not checked, or `undefined` if it was.
 * @throws UserError if the stack's worker has an older protocol.
 */
export async function requireProtocol(
  target: Extract<DeploymentTarget, { kind: 'stack' }>,
  outputs: Outputs,
  receiver: string,
): Promise<string | undefined> {
  const worker = functionNamesOf(outputs, receiver)['work'];
  const protocol = worker === undefined ? 0 : await readProtocol(target, worker).catch(reasonOf);
  if (typeof protocol === 'string') return protocol;
  if (protocol >= OLDEST_PROTOCOL) return undefined;
  throw new UserError(
    `Stack "${target.stack}" is too old for this CLI. Deploy Oncehook 0.23.1 to it, following that release's upgrade notes, and then this release. Until then, use the CLI of 0.23.1. Nothing was changed.`,
  );
}

function reasonOf(error: unknown): string {
  if (error instanceof UserError) return oneLine(error);
  throw error;
}

async function readProtocol(target: DeploymentTarget, FunctionName: string): Promise<number> {
  const { GetFunctionConfigurationCommand, LambdaClient } = await import('@aws-sdk/client-lambda');
  const { Environment } = await withExplainedErrors(
    { service: 'lambda', action: 'GetFunctionConfiguration', resource: `function ${FunctionName}`, isLocal: false },
    () => new LambdaClient(clientConfig(target, 'lambda')).send(new GetFunctionConfigurationCommand({ FunctionName })),
  );
  // Lambda omits the variables if it may not decrypt them.
  if (Environment?.Variables === undefined) throw new UserError("The worker's variables are unreadable.");
  return Number(Environment.Variables[WORKER_PROTOCOL.variable] ?? 0);
}

/** The refusal of a command that reads parked work, which a stack of protocol 3 keeps only in its DLQs. */
export const noParkedBucket = (): UserError =>
  new UserError(
    'This stack is too old for this command. Deploy this release to it, and until then use the CLI of 0.23.1. Nothing was changed.',
  );
