import type { Deployment } from '../aws/deployment.ts';
import { type Finding, fail, ok, runCheck, warn } from './check.ts';

/** Checks that each target of `publish` exists. It sends nothing, and so cannot show that a target accepts entries. */
export async function checkTargets(deployment: Pick<Deployment, 'targets'>): Promise<readonly Finding[]> {
  const targets = (await deployment.targets()) ?? [];
  const findings = targets.map(({ name, resource, describe }) =>
    runCheck(
      `target ${name}`,
      async (check) => {
        const found = await describe();
        if (found === 'missing') {
          return [
            fail(check, `the ${resource} was not found, so publishing fails. Create it, or correct the targets prop.`),
          ];
        }
        if (found.ungrantedKey === undefined) return [ok(check, `the ${resource} exists; nothing was sent to it`)];
        return [
          warn(
            check,
            `the ${resource} is encrypted with the KMS key ${found.ungrantedKey}, which the targets prop does not name. ` +
              'Unless you granted the key yourself, publishing fails. Import the queue with keyArn.',
          ),
        ];
      },
      (check, problem) => warn(check, `not checked. ${problem}`),
    ),
  );
  return (await Promise.all(findings)).flat();
}
