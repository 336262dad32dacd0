import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { type DynamoDbAccess, isAnswering } from '../../../packages/local/dynamodb/is-answering.ts';
import type { Guardian } from '../../../packages/local/processes/guardian.ts';
import { findJava } from './find-java.ts';
import { freePort } from './free-port.ts';

export interface DynamoDbLocal {
  readonly url: string;
  stop(): Promise<void>;
}

export interface DynamoDbLocalOptions extends DynamoDbAccess {
  readonly guardian: Guardian;
}

export const NO_JAVA =
  'DynamoDB Local needs Java 11 or later, and there is none (Debian: apt-get install default-jre-headless)';

const START_TIMEOUT_MS = 60_000;
const POLL_MS = 50;

/**
 * Starts DynamoDB Local, in memory, and waits until it answers. It is what the embedded DynamoDB is held to.
 *
 * It has no option for the address and so listens on every one. What protects it is that a
 * database is known by its access key, which is random here; cross-origin requests are refused.
 *
 * @throws Error without Java, without the jar, or when it does not come to answer.
 * @see https://docs.aws.amazon.com/amazondynamodb/latest/developerguide/DynamoDBLocal.UsageNotes.html
 */
export async function startDynamoDbLocal(options: DynamoDbLocalOptions): Promise<DynamoDbLocal> {
  const java = await findJava(process.env);
  if (java === undefined) throw new Error(NO_JAVA);
  const emulator = findEmulator();
  const port = await freePort();
  const child = spawn(
    java,
    [
      // Short-lived and small: start-up time counts for more than peak speed.
      '-XX:TieredStopAtLevel=1',
      '-XX:+UseSerialGC',
      '-Xmx512m',
      `-Djava.library.path=${join(emulator, 'DynamoDBLocal_lib')}`,
      '-jar',
      join(emulator, 'DynamoDBLocal.jar'),
      '-port',
      String(port),
      '-disableTelemetry',
      '-cors',
      'http://127.0.0.1',
      '-inMemory',
    ],
    { cwd: emulator, detached: true, stdio: ['ignore', 'pipe', 'pipe'] },
  );
  options.guardian.guard(child);
  const ended = once(child, 'exit').catch(() => undefined);
  let said = '';
  for (const output of [child.stdout, child.stderr]) {
    output.on('data', (chunk) => {
      said = (said + chunk).slice(-2000);
    });
  }

  const url = `http://127.0.0.1:${port}`;
  const answers = await waitUntilItAnswers(url, options, () => child.exitCode !== null || child.signalCode !== null);
  if (!answers) {
    child.kill('SIGKILL');
    throw new Error(`DynamoDB Local does not start: ${said.trim().split('\n').at(-1) || 'it said nothing'}`);
  }
  return {
    url,
    async stop() {
      child.kill('SIGKILL');
      await ended;
    },
  };
}

function findEmulator(): string {
  const folder = join(
    dirname(createRequire(import.meta.url).resolve('amplify-dynamodb-simulator/package.json')),
    'emulator',
  );
  if (!existsSync(join(folder, 'DynamoDBLocal.jar'))) throw new Error('DynamoDB Local is not installed: run npm ci');
  return folder;
}

async function waitUntilItAnswers(url: string, access: DynamoDbAccess, hasEnded: () => boolean): Promise<boolean> {
  const giveUpAt = Date.now() + START_TIMEOUT_MS;
  while (Date.now() < giveUpAt && !hasEnded()) {
    if (await isAnswering(url, access)) return true;
    await delay(POLL_MS);
  }
  return false;
}
