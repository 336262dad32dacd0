import type { TestProject } from 'vitest/node';
import { startGuardian } from '../../packages/local/base/guardian.ts';
import { isInstalled, startDynamoDbLocal } from './dynamodb-local/dynamodb-local.ts';
import { findJava } from './dynamodb-local/find-java.ts';

declare module 'vitest' {
  interface ProvidedContext {
    /** DynamoDB Local's URL, in the projects that use it and if it is available. */
    dynamodbEndpoint: string | undefined;
  }
}

let stop: () => Promise<void> = async () => {};

/**
 * Starts one DynamoDB Local for the project; each test gets its own database through its access key. If it is
 * unavailable, tests use the embedded DynamoDB, unless `ONCEHOOK_REQUIRE_JAVA` makes that an error.
 */
export async function setup(project: TestProject): Promise<void> {
  const java = isInstalled() ? await findJava(process.env) : undefined;
  if (java === undefined) {
    const problem = 'DynamoDB Local needs Java 25 or later, and is installed by npm run test:suite dynamodb-local.';
    if (process.env['ONCEHOOK_REQUIRE_JAVA'] !== undefined) throw new Error(problem);
    console.warn(`${problem} The "${project.name}" project uses the embedded DynamoDB instead.`);
    return;
  }
  const guardian = startGuardian();
  const dynamodb = await startDynamoDbLocal({
    credentials: { accessKeyId: 'setup', secretAccessKey: 'setup' },
    region: 'us-east-1',
    java,
    guardian,
  });
  stop = async () => {
    await dynamodb.stop();
    await guardian.stop();
  };
  project.provide('dynamodbEndpoint', dynamodb.url);
}

export const teardown = (): Promise<void> => stop();
