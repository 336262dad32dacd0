import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Template } from 'aws-cdk-lib/assertions';
import { aFolder } from './a-folder.ts';

/** Runs the CDK app of a folder as the `cdk` command does. */
export const runApp = (
  cwd: string,
  context: Readonly<Record<string, unknown>>,
  env: Readonly<Record<string, string>> = {},
) =>
  spawnSync(process.execPath, ['bin/app.ts'], {
    cwd,
    encoding: 'utf8',
    env: {
      NODE_COMPILE_CACHE: process.env['NODE_COMPILE_CACHE'],
      CDK_OUTDIR: aFolder(),
      CDK_CONTEXT_JSON: JSON.stringify(context),
      ...env,
    },
  });

/** Synthesizes the template that the app of a folder would deploy for a stage. */
export function synthesizedApp(cwd: string, stage: string): Template {
  const CDK_OUTDIR = aFolder();
  const { context } = JSON.parse(readFileSync(join(cwd, 'cdk.json'), 'utf8'));
  const { stderr, status } = runApp(cwd, { ...context, stage }, { CDK_OUTDIR, CDK_VALIDATION: 'false' });
  if (status !== 0) throw new Error(stderr);
  return Template.fromJSON(JSON.parse(readFileSync(join(CDK_OUTDIR, `Oncehook-${stage}.template.json`), 'utf8')));
}
