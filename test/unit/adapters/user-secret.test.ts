import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { SecretsManagerServiceException } from '@aws-sdk/client-secrets-manager';
import { afterAll, afterEach, beforeAll, beforeEach, expect, it, vi } from 'vitest';
import { secret } from '../../../lambda/adapters/secrets/user-secret.ts';
import { describeFailure } from '../../../lambda/core/failure.ts';
import { denialOf, deniedMessage } from '../../support/denial.ts';

/** The state of the fake Secrets Manager: the value of each secret ID, and (below) the IDs that were requested. */
const values = new Map<string, string>();
const asked: string[] = [];
let server: Server;

beforeAll(async () => {
  server = createServer(async (request, response) => {
    const { SecretId } = JSON.parse(await text(request));
    asked.push(SecretId);
    const value = values.get(SecretId);
    response.writeHead(value === undefined ? 400 : 200, { 'content-type': 'application/x-amz-json-1.1' });
    const denial = { __type: 'AccessDeniedException', Message: deniedMessage('secretsmanager:GetSecretValue') };
    response.end(JSON.stringify(value === undefined ? denial : { SecretString: value }));
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
});
afterAll(() => server.close());

beforeEach(() => {
  vi.useFakeTimers({ toFake: ['Date'] });
  vi.stubEnv('AWS_ENDPOINT_URL_SECRETS_MANAGER', `http://127.0.0.1:${(server.address() as AddressInfo).port}`);
  vi.stubEnv('AWS_REGION', 'eu-central-1');
  vi.stubEnv('AWS_ACCESS_KEY_ID', 'AKIDEXAMPLE');
  vi.stubEnv('AWS_SECRET_ACCESS_KEY', 'example');
});
afterEach(() => {
  vi.useRealTimers();
  vi.unstubAllEnvs();
  asked.length = 0;
});

it('secret() reads a secret once in five minutes, even for concurrent calls', async () => {
  vi.stubEnv('ONCEHOOK_SECRET_mail', 'arn:mail');
  values.set('arn:mail', 'first');

  expect(await Promise.all([secret('mail'), secret('mail')])).toEqual(['first', 'first']);
  values.set('arn:mail', 'second');
  vi.setSystemTime(Date.now() + 299_999);
  expect(await secret('mail')).toBe('first');
  vi.setSystemTime(Date.now() + 1);
  expect(await secret('mail')).toBe('second');
  expect(asked).toEqual(['arn:mail', 'arn:mail']);
});

it('secret() does not cache a failed read', async () => {
  vi.stubEnv('ONCEHOOK_SECRET_late', 'arn:late');

  await expect(secret('late')).rejects.toThrow(expect.objectContaining({ name: 'AccessDeniedException' }));
  values.set('arn:late', 'here');
  expect(await secret('late')).toBe('here');
});

it("secret() adds the key and the caller's line to the SDK's error", async () => {
  vi.stubEnv('ONCEHOOK_SECRET_unset', 'arn:unset');

  const error = await secret('unset').catch((thrown: unknown) => thrown);

  expect(error).toBeInstanceOf(SecretsManagerServiceException);
  expect(describeFailure(error, (stack) => stack)).toMatchObject({
    name: 'AccessDeniedException',
    message: `cannot read the secret "unset": not authorized to perform: ${denialOf('secretsmanager:GetSecretValue')}`,
    location: expect.stringContaining('user-secret.test.ts:'),
  });
});

it('secret() returns the key itself outside Lambda, for handler tests', async () => {
  expect(await secret('shop')).toBe('shop');
});

it('secret() throws in Lambda for a key that was not passed to the construct', async () => {
  vi.stubEnv('AWS_LAMBDA_FUNCTION_NAME', 'receive');

  await expect(secret('shop')).rejects.toThrow('unknown secret shop: add it to the `secrets` prop of the construct');
});
