import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { inject } from 'vitest';
import { startGuardian } from '../../../packages/local/base/guardian.ts';
import { freePort } from '../../support/free-port.ts';
import { tuning } from '../../support/packages/users-environment.ts';
import { selfSigned } from '../../support/self-signed.ts';
import { withoutAwsAccount } from '../../support/without-aws-account.ts';

/** The emulator that stacks are deployed to. */
export interface DeployTarget {
  /** The environment variables that a command needs to reach it. */
  readonly environment: NodeJS.ProcessEnv;
  /** Also discards everything that was deployed. */
  close(): Promise<void>;
}

const REGION = 'eu-central-1';
const DAY_MS = 86_400_000;
const START_TIMEOUT_MS = 60_000;

/**
 * Starts MiniStack, a third-party AWS emulator. It enforces IAM policies, so it must use TLS: Oncehook's queues and
 * CDK's bucket deny unencrypted requests.
 *
 * @param faults A file that lists faults to plant, as `faults.py` describes.
 */
export async function startEmulator(faults?: string): Promise<DeployTarget> {
  const guardian = startGuardian();
  const folder = mkdtempSync(join(tmpdir(), 'oncehook-deploy-'));
  guardian.removeAtEnd(folder);
  const port = await freePort();
  const now = Date.now();
  const { certificate, privateKey } = await selfSigned('localhost', new Date(now - DAY_MS), new Date(now + DAY_MS), [
    '127.0.0.1',
    '*.execute-api.localhost',
  ]);
  const certificateFile = join(folder, 'certificate.pem');
  const keyFile = join(folder, 'key.pem');
  writeFileSync(certificateFile, certificate);
  writeFileSync(keyFile, privateKey.export({ type: 'pkcs8', format: 'pem' }), { mode: 0o600 });

  const url = `https://localhost:${port}`;
  const environment = {
    ...tuning,
    PATH: process.env['PATH'],
    HOME: process.env['HOME'],
    // The CDK caches the account of each access key, and the user's cache may have another account for this one.
    CDK_HOME: join(folder, 'cdk'),
    AWS_ENDPOINT_URL: url,
    // Use an IP address, so that the SDK puts the bucket name in the path. A bucket subdomain would not match the
    // certificate.
    AWS_ENDPOINT_URL_S3: `https://127.0.0.1:${port}`,
    AWS_ACCESS_KEY_ID: 'test',
    AWS_SECRET_ACCESS_KEY: 'test',
    AWS_REGION: REGION,
    ...withoutAwsAccount,
    CDK_DISABLE_CLI_TELEMETRY: 'true',
    CDK_DISABLE_VERSION_CHECK: 'true',
    npm_config_update_notifier: 'false',
    AWS_CA_BUNDLE: certificateFile,
    NODE_EXTRA_CA_CERTS: certificateFile,
    NODE_OPTIONS: `--import=${join(import.meta.dirname, 'localhost.mjs')}`,
  };
  const emulator = spawn(
    join(inject('pythonPrograms'), 'python'),
    [
      '-m',
      'hypercorn',
      faults === undefined ? 'emulator:app' : 'faults:app',
      '--bind',
      `127.0.0.1:${port}`,
      // As in MiniStack's own command. Hypercorn's default closes connections that the functions are about to reuse.
      '--keep-alive',
      '75',
      '--certfile',
      certificateFile,
      '--keyfile',
      keyFile,
    ],
    {
      cwd: import.meta.dirname,
      env: {
        ...environment,
        AWS_ENDPOINT_URL: undefined,
        AWS_ENDPOINT_URL_S3: undefined,
        GATEWAY_PORT: String(port),
        MINISTACK_REGION: REGION,
        MINISTACK_ACCOUNT_ID: '111122223333',
        AUTH: 'true',
        FAULTS: faults,
        USE_SSL: '1',
        MINISTACK_SSL_CERT: certificateFile,
        MINISTACK_SSL_KEY: keyFile,
        PYTHONDONTWRITEBYTECODE: '1',
        STATE_DIR: folder,
        TMPDIR: folder,
      },
      detached: true,
      stdio: ['ignore', 'pipe', 'pipe'],
    },
  );
  guardian.guard(emulator);
  let output = '';
  const ready = new Promise<boolean>((resolve) => {
    for (const stream of [emulator.stdout, emulator.stderr]) {
      stream.setEncoding('utf8').on('data', (text: string) => {
        output = (output + text).slice(-10_000);
        if (output.includes('Running on')) resolve(true);
      });
    }
  });
  const ended = once(emulator, 'exit').then(() => false);
  const started = await Promise.race([ready, ended, delay(START_TIMEOUT_MS, false, { ref: false })]);
  if (!started) {
    await guardian.stop();
    throw new Error(`the emulator did not start:\n${output}`);
  }
  return { environment, close: () => guardian.stop() };
}
