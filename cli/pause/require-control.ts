import type { DurationMs } from '../../lambda/core/time.ts';
import { UserError } from '../../lambda/core/user-error.ts';
import type { Deployment } from '../aws/deployment.ts';

/**
 * Returns the worker's timeout.
 *
 * @param protocol The `WORKER_PROTOCOL` version that the command needs.
 * @throws UserError if an earlier release deployed the stack.
 */
export async function requireControl(
  deployment: Pick<Deployment, 'worker'>,
  command: string,
  protocol: 1 | 2 = 1,
): Promise<DurationMs> {
  const { hasControl, timeout } = await (await deployment.worker()).describe(protocol);
  if (hasControl) return timeout;
  throw new UserError(
    `This stack was deployed by an earlier release, which does not support ${command}. Deploy it with this release first. Nothing was changed.`,
  );
}
