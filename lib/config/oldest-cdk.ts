import { createRequire } from 'node:module';

/** The oldest `aws-cdk-lib` that the tests run with. */
export const OLDEST_CDK = '2.180.0';

/** The one of the app. An older one drops what it does not know without a word, and the stack would lack it. */
export const cdkVersion = (): string => createRequire(import.meta.filename)('aws-cdk-lib/package.json').version;

/** What is wrong with a version, if it is too old. */
export function cdkProblems(version: string): readonly string[] {
  const minorOf = (text: string): number => Number(text.split('.')[1]);
  return minorOf(version) >= minorOf(OLDEST_CDK)
    ? []
    : [`aws-cdk-lib ${version} is too old: npm install aws-cdk-lib@^${OLDEST_CDK}`];
}
