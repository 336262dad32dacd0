import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import type { Guardian } from '../../../packages/local/base/guardian.ts';
import { type DynamoDbAccess, isReachable } from '../../../packages/local/services/dynamodb/is-reachable.ts';
import { freePort } from '../free-port.ts';

export interface DynamoDbLocal {
  readonly url: string;
  stop(): Promise<void>;
}

export interface DynamoDbLocalOptions extends DynamoDbAccess {
  /** The `java` executable. */
  readonly java: string;
  readonly guardian: Guardian;
}

const emulator = join(import.meta.dirname, 'node_modules/amplify-dynamodb-simulator/emulator');
const JAR = join(emulator, 'DynamoDBLocal.jar');

/** Whether `npm run test:suite dynamodb-local` has installed DynamoDB Local. */
export const isInstalled = (): boolean => existsSync(JAR);

const START_TIMEOUT_MS = 60_000;
const POLL_MS = 50;

/**
 * Starts DynamoDB Local on loopback, in memory, and waits until it responds.
 *
 * @throws Error with its output if it does not start.
 * @see https://docs.aws.amazon.com/amazondynamodb/latest/developerguide/DynamoDBLocal.UsageNotes.html
 */
export async function startDynamoDbLocal(options: DynamoDbLocalOptions): Promise<DynamoDbLocal> {
  const port = await freePort();
  const child = spawn(
    options.java,
    [
      // The process is short-lived, so optimize for startup time instead of peak speed.
      '-XX:TieredStopAtLevel=1',
      '-XX:+UseSerialGC',
      '-Xmx512m',
      `-Djava.library.path=${join(emulator, 'DynamoDBLocal_lib')}`,
      '-cp',
      [JAR, join(emulator, 'DynamoDBLocal_lib/*')].join(delimiter),
      join(import.meta.dirname, 'LoopbackServer.java'),
      String(port),
    ],
    {
      cwd: emulator,
      env: { ...process.env, DDB_LOCAL_TELEMETRY: '0' },
      detached: true,
      stdio: ['ignore', 'pipe', 'pipe'],
    },
  );
  options.guardian.guard(child);
  const ended = once(child, 'exit').catch(() => undefined);
  let log = '';
  for (const output of [child.stdout, child.stderr]) {
    output.on('data', (chunk) => {
      log = (log + chunk).slice(-2000);
    });
  }

  const url = `http://127.0.0.1:${port}`;
  const isReady = await waitUntilReady(url, options, () => child.exitCode !== null || child.signalCode !== null);
  if (!isReady) {
    child.kill('SIGKILL');
    throw new Error(`DynamoDB Local does not start: ${log.trim() || 'no output'}`);
  }
  return {
    url,
    async stop() {
      child.kill('SIGKILL');
      await ended;
    },
  };
}

async function waitUntilReady(url: string, access: DynamoDbAccess, hasEnded: () => boolean): Promise<boolean> {
  const giveUpAt = Date.now() + START_TIMEOUT_MS;
  while (Date.now() < giveUpAt && !hasEnded()) {
    if (await isReachable(url, access)) return true;
    await delay(POLL_MS);
  }
  return false;
}
