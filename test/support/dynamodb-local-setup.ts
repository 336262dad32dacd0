import type { TestProject } from 'vitest/node';
import { startGuardian } from '../../packages/local/processes/guardian.ts';
import { NO_JAVA, startDynamoDbLocal } from './dynamodb-local/dynamodb-local.ts';
import { findJava } from './dynamodb-local/find-java.ts';

declare module 'vitest' {
  interface ProvidedContext {
    /** Of DynamoDB Local; `undefined` on a machine without Java. */
    dynamodbEndpoint: string | undefined;
  }
}

let stop: () => Promise<void> = async () => {};

/**
 * One DynamoDB Local for all files of the project; each test has a database of its own by its access key. Without
 * Java the embedded DynamoDB is not held to it, unless `ONCEHOOK_REQUIRE_JAVA` makes that a failure.
 */
export async function setup(project: TestProject): Promise<void> {
  if ((await findJava(process.env)) === undefined) {
    if (process.env['ONCEHOOK_REQUIRE_JAVA'] !== undefined) throw new Error(NO_JAVA);
    console.warn(`${NO_JAVA}: what compares the embedded DynamoDB with it is left out of "${project.name}"`);
    return;
  }
  const guardian = startGuardian();
  const dynamodb = await startDynamoDbLocal({
    credentials: { accessKeyId: 'setup', secretAccessKey: 'setup' },
    region: 'us-east-1',
    guardian,
  });
  stop = async () => {
    await dynamodb.stop();
    await guardian.stop();
  };
  project.provide('dynamodbEndpoint', dynamodb.url);
}

export const teardown = (): Promise<void> => stop();
