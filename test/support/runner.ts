/** Runs the emulator as a real process, which a test can signal or kill. */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { onTestFinished } from 'vitest';
import { startGuardian } from '../../packages/local/base/guardian.ts';
import type { LocalState } from '../../packages/local/emulator/state-file.ts';
import { TEST_APP } from './app/paths.ts';

const PROJECT_ROOT = resolve(import.meta.dirname, '../..');
/** A CDK app with an entry module that the test supplies. */
export const VARIANT: string = join(PROJECT_ROOT, 'test/support/variant');

export interface Runner {
  readonly child: ChildProcess;
  /** Everything printed so far. */
  printed(): string;
  /** Resolves when `text` has been printed; rejects when the process ends without it. */
  until(text: string): Promise<void>;
}

export interface Workplace {
  /** Also the runners' temporary folder. */
  readonly folder: string;
  readonly stateFile: string;
  /**
   * Runs what `npm start` runs.
   *
   * @param maxFileBytes A write that makes a file larger is cut short and fails, as on a full disk.
   */
  startRunner(
    args: readonly string[],
    environment?: Readonly<Record<string, string>>,
    cwd?: string,
    maxFileBytes?: number,
  ): Runner;
  readState(): LocalState;
}

/** A folder for one test's runners. When the test ends, they are killed and the folder is removed. */
export function aWorkplace(): Workplace {
  const folder = mkdtempSync(join(tmpdir(), 'oncehook-test-'));
  const stateFile = join(folder, 'local.json');
  // The guardian process also stops the runners if the test run is interrupted. Each runner has its own process group,
  // as in a terminal, so Ctrl-C would not reach it.
  const guardian = startGuardian();
  onTestFinished(async () => {
    await guardian.stop();
    rmSync(folder, { recursive: true, force: true, maxRetries: 3 });
  });

  return {
    folder,
    stateFile,
    startRunner(args, environment = {}, cwd = TEST_APP, maxFileBytes) {
      const limit = maxFileBytes === undefined ? '' : `ulimit -f ${maxFileBytes / 512} &&`;
      const command = [process.execPath, join(PROJECT_ROOT, 'packages/local/main.ts'), ...args];
      const child = spawn('/bin/sh', ['-c', `${limit} exec "$@"`, 'sh', ...command], {
        cwd,
        detached: true,
        env: { ...process.env, ONCEHOOK_STATE_FILE: stateFile, TMPDIR: folder, ...environment },
      });
      guardian.guard(child);
      return follow(child);
    },
    readState: () => JSON.parse(readFileSync(stateFile, 'utf8')),
  };
}

function follow(child: ChildProcess): Runner {
  let output = '';
  const listeners = new Set<() => void>();
  for (const stream of [child.stdout, child.stderr]) {
    stream?.on('data', (chunk) => {
      output += chunk;
      for (const listener of listeners) listener();
    });
  }
  return {
    child,
    printed: () => output,
    until: (text) =>
      new Promise((resolve, reject) => {
        const look = () => {
          if (output.includes(text)) resolve();
        };
        listeners.add(look);
        child.once('exit', () => reject(new Error(`the process exited after printing: ${output}`)));
        look();
      }),
  };
}

/** Signals the runner's whole process group, as the terminal does. */
export function pressCtrlC({ child }: Runner): void {
  process.kill(-(child.pid ?? Number.NaN), 'SIGINT');
}

export async function endOf({ child }: Runner): Promise<number | null> {
  if (child.exitCode === null && child.signalCode === null) await once(child, 'exit');
  return child.exitCode;
}
