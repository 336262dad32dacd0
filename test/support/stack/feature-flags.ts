import { readFileSync } from 'node:fs';

const { context } = JSON.parse(readFileSync(new URL('../../../examples/basic/cdk.json', import.meta.url), 'utf8'));

/** The CDK's feature flags in a new project. Tests use them because they change the synthesized template. */
export const FEATURE_FLAGS: Readonly<Record<string, unknown>> = Object.fromEntries(
  Object.entries(context).filter(([name]) => name.startsWith('@')),
);
