/** The SDK's own providers, on a profile and a cache of `aws login` that the test writes. */
import { createHash } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import { openSession } from '../../../../cli/aws/session.ts';
import { createProcessTerminal } from '../../../../cli/terminal/terminal.ts';
import { environmentOf, type Keys } from '../../../tools/verify-aws/account.ts';

const ROOT_USER = 'arn:aws:iam::111122223333:root';
const CONFIG = `
[default]
login_session = ${ROOT_USER}
[profile browser]
login_session = ${ROOT_USER}
[profile fixed]
aws_access_key_id = fixed
aws_secret_access_key = test
`;

const folder = mkdtempSync(join(tmpdir(), 'oncehook-verify-'));
beforeAll(() => {
  const expiresAt = new Date(Date.now() + 15 * 60_000);
  const keys = { accessKeyId: 'login', secretAccessKey: 'test', sessionToken: 'test' };
  const accessToken = { ...keys, accountId: '111122223333', expiresAt };
  const cached = { accessToken, clientId: 'test', refreshToken: 'test', dpopKey: 'test' };
  writeFileSync(join(folder, `${createHash('sha256').update(ROOT_USER).digest('hex')}.json`), JSON.stringify(cached));
  writeFileSync(join(folder, 'config'), CONFIG);
  for (const name of Object.keys(process.env)) if (/^(AWS|CDK)_/.test(name)) vi.stubEnv(name, undefined);
  vi.stubEnv('AWS_EC2_METADATA_DISABLED', 'true');
  vi.stubEnv('AWS_CONFIG_FILE', join(folder, 'config'));
  vi.stubEnv('AWS_SHARED_CREDENTIALS_FILE', join(folder, 'absent'));
  vi.stubEnv('AWS_LOGIN_CACHE_DIRECTORY', folder);
});
afterAll(() => {
  vi.unstubAllEnvs();
  rmSync(folder, { recursive: true });
});

async function environmentFor(profile: string | undefined, role?: Keys): Promise<NodeJS.ProcessEnv> {
  const deps = { project: folder, home: folder, terminal: createProcessTerminal() };
  const environment = await environmentOf(await openSession({ profile, region: 'eu-north-1' }, deps), role);
  return { profile: environment['AWS_PROFILE'], key: environment['AWS_ACCESS_KEY_ID'] };
}

it.each(['browser', undefined])('lets the CDK renew the keys of `aws login`, with the profile %s', async (profile) => {
  expect(await environmentFor(profile)).toEqual({ profile: profile ?? 'default' });
});

it("passes on any other profile's keys", async () => {
  expect(await environmentFor('fixed')).toEqual({ key: 'fixed' });
});

it("passes on a role's keys without the user's profile", async () => {
  expect(await environmentFor('browser', { accessKeyId: 'role', secretAccessKey: 'test' })).toEqual({ key: 'role' });
});
