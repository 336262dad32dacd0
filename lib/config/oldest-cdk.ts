import { createRequire } from 'node:module';

/** The oldest `aws-cdk-lib` that the tests run with. */
export const OLDEST_CDK = '2.280.0';

/**
 * The app's version of `aws-cdk-lib`. An old version silently drops props that it does not know, leaving the stack
 * incomplete.
 */
export const cdkVersion = (): string => createRequire(import.meta.filename)('aws-cdk-lib/package.json').version;

/** Returns an error message if the CDK version is too old. */
export function cdkProblems(version: string): readonly string[] {
  return version.localeCompare(OLDEST_CDK, 'en', { numeric: true }) >= 0
    ? []
    : [`aws-cdk-lib ${version} is too old: npm install aws-cdk-lib@^${OLDEST_CDK}`];
}
