import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import type { Resource } from '../../../../scripts/synthesize-project.ts';
import { lifetimesOf } from '../../../support/lifetimes.ts';
import { projectEnvironment, shell } from '../../../support/packages/shell.ts';

/** The lifetimes in the test stage of a Stripe project. */
export const DISPOSABLE = { retained: 0, protectedTables: 0, windowDays: 35, historyDays: 35 };

/** Expects neither a warning about the shell's variables nor a notice about files. */
export function expectNoAdvice(outdir: string): void {
  const assembly = globSync(join(outdir, '*.json')).map((file) => readFileSync(file, 'utf8'));
  expect(assembly.join('\n').match(/^.*oncehook:(bundling:shell-variables|notice).*/gm)).toBeNull();
}

/** Variables of a user's shell that must not affect a project. */
const SHELL = { STAGE: 'live', AWS_ACCESS_KEY_ID: 'test', AWS_SECRET_ACCESS_KEY: 'test' };

/** Synthesizes a project's test stage, with the feature flags in its `cdk.json`. */
export async function synthesizeTestStage(project: string) {
  const { context } = JSON.parse(readFileSync(join(project, 'cdk.json'), 'utf8'));
  const outdir = `${project}-test-stage`;
  const variables = { CDK_VALIDATION: 'false', CDK_OUTDIR: outdir, CDK_CONTEXT_JSON: JSON.stringify(context) };
  await shell('node bin/app.ts', project, { ...projectEnvironment, ...SHELL, ...variables });
  expectNoAdvice(outdir);
  const [file = ''] = globSync(join(outdir, '*.template.json'));
  const template = readFileSync(file, 'utf8');
  const resources: Record<string, Resource> = JSON.parse(template).Resources;
  return { template, ...lifetimesOf(resources) };
}
