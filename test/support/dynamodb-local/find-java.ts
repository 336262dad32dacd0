import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';

/** The oldest Java version that the tests support. */
const OLDEST_JAVA = 25;

/**
 * Finds a Java that is new enough for DynamoDB Local, first in `JAVA_HOME` and then in `PATH`. Returns `undefined` if
 * there is none.
 */
export async function findJava(environment: Readonly<Record<string, string | undefined>>): Promise<string | undefined> {
  const home = environment['JAVA_HOME'];
  for (const java of [...(home === undefined || home === '' ? [] : [join(home, 'bin', 'java')]), 'java']) {
    const version = await versionOf(java, environment);
    if (version !== undefined && version >= OLDEST_JAVA) return java;
  }
  return undefined;
}

async function versionOf(
  java: string,
  environment: Readonly<Record<string, string | undefined>>,
): Promise<number | undefined> {
  try {
    const { stdout, stderr } = await promisify(execFile)(java, ['-version'], { env: environment });
    return parseJavaVersion(stderr + stdout);
  } catch {
    return undefined;
  }
}

/** Parses the major version from the output of `java -version`: 8 for `1.8.0_412`, and 17 for `17.0.15`. */
function parseJavaVersion(output: string): number | undefined {
  const match = /version "(?:1\.)?(\d+)/.exec(output);
  return match === null ? undefined : Number(match[1]);
}
