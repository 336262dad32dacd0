import { execFile, execFileSync } from 'node:child_process';
import { chmodSync, cpSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { onTestFinished } from 'vitest';
import { writeEnvironment } from '../../../lambda/environment.ts';
import type { LocalState } from '../../../packages/local/emulator/state-file.ts';
import { CONFIG } from '../../support/config.ts';
import { aFolder } from '../../support/stack/a-folder.ts';

/**
 * Gives one message to the consumer's asset, as an unprivileged user in a read-only folder, and returns its output.
 *
 * @param template The path of a synthesized template.
 * @param state The running emulator, which provides the inbox.
 */
export async function runConsumerAsset(
  template: string,
  state: LocalState,
  topic: string,
  payload: string,
): Promise<string> {
  const { Resources } = JSON.parse(readFileSync(template, 'utf8'));
  const id = Object.keys(Resources).find((name) => /Consume/.test(name) && Resources[name].Properties.Code) ?? '';
  const { Code, Environment } = Resources[id].Properties;
  // The copy cannot reach the project's packages. Node.js is copied too, because its folder may be private.
  const cwd = aFolder();
  cpSync(join(dirname(template), `asset.${Code.S3Key.replace('.zip', '')}`), cwd, { recursive: true });
  cpSync(process.execPath, join(cwd, 'node'));
  chmodSync(cwd, 0o755);
  execFileSync('chmod', ['-R', 'a-w', cwd]);
  onTestFinished(() => void execFileSync('chmod', ['-R', 'u+w', cwd]));
  const { tables, endpoints, credentials, region } = state;
  const attributes = Object.entries({ id: 'from-asset', topic, createdAt: new Date().toISOString() });
  const messageAttributes = Object.fromEntries(attributes.map(([name, stringValue]) => [name, { stringValue }]));
  const Records = [
    {
      messageId: '1',
      receiptHandle: '1',
      body: JSON.stringify(payload),
      attributes: { ApproximateReceiveCount: '1' },
      messageAttributes,
    },
  ];
  const invoke = `assert.throws(() => fs.writeFileSync('a', ''), /EACCES/);
      import('./index.mjs').then(({ handler }) => handler(${JSON.stringify({ Records })}, { getRemainingTimeInMillis: () => 60_000 })).then(() => process.exit());`;
  const { NODE_ENV, NODE_OPTIONS, MAIL_API_URL } = Environment.Variables;

  const { stdout } = await promisify(execFile)(join(cwd, 'node'), ['--eval', invoke], {
    cwd,
    ...(process.getuid?.() === 0 && { uid: 65_534, gid: 65_534 }),
    env: {
      ...writeEnvironment('consume', { ...CONFIG, inboxTable: String(tables['inbox']) }),
      ...{ NODE_ENV, NODE_OPTIONS, MAIL_API_URL },
      AWS_ENDPOINT_URL: endpoints.dynamodb,
      AWS_REGION: region,
      AWS_ACCESS_KEY_ID: credentials.accessKeyId,
      AWS_SECRET_ACCESS_KEY: credentials.secretAccessKey,
      AWS_EC2_METADATA_DISABLED: 'true',
    },
  });

  return stdout;
}
