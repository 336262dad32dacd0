import type { Finding } from '../../../../cli/doctor/check.ts';
import type { Post } from '../../../../lambda/core/http.ts';
import type { anOperatorOfADeployment } from '../../../support/cli/a-deployment.ts';

export type Scene = Awaited<ReturnType<typeof anOperatorOfADeployment>>;

/** Runs `oncehook doctor --json` against the scene's deployment. */
export async function runDoctor(scene: Scene, args: readonly string[], how: { post?: Post }) {
  const operator = scene.operate(how);
  const code = await operator.run('doctor', '--json', ...args);
  const findings: Finding[] = operator.printed.map((line) => JSON.parse(line));
  return {
    code,
    findings,
    noted: operator.noted,
    of: (check: string) => findings.find((finding) => finding.check === check),
    not: (verdict: Finding['verdict']) => findings.filter((finding) => finding.verdict !== verdict),
  };
}
