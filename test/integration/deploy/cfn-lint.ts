import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { inject } from 'vitest';

/** A large Region, a small Region and a GovCloud Region. */
const REGIONS = ['eu-central-1', 'eu-south-1', 'us-gov-west-1'];

/** Returns what cfn-lint finds in these templates. */
export async function lint(files: readonly string[], regions = REGIONS): Promise<readonly string[]> {
  const program = join(inject('pythonPrograms'), 'cfn-lint');
  // Ignore W3005: CDK adds a redundant DependsOn for a role that is already referenced.
  const args = ['--format', 'json', '--ignore-checks', 'W3005', '--regions', ...regions, '--template', ...files];
  const { stdout } = await promisify(execFile)(program, args, { maxBuffer: 50_000_000 }).catch((error) => error);
  return JSON.parse(stdout).map(
    (found: { Rule: { Id: string }; Message: string; Location: { Path: unknown } }) =>
      `${found.Rule.Id} ${found.Message} ${JSON.stringify(found.Location.Path)}`,
  );
}
