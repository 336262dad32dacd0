import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { SecretsManagerServiceException } from '@aws-sdk/client-secrets-manager';
import { afterAll, afterEach, beforeAll, beforeEach, expect, it, onTestFinished, vi } from 'vitest';
import { secret } from '../../../lambda/adapters/secrets/user-secret.ts';
import { describeFailure } from '../../../lambda/core/failure.ts';
import { secretCache } from '../../../lambda/core/secret-cache.ts';
import { summarizeResponse } from '../../../lambda/extensions/forward/summarize-response.ts';
import { defineSources, Permanent, RetryLater, standardWebhooks } from '../../../lambda/oncehook.ts';
import { testReceiver } from '../../../packages/local/testing.ts';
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
  values.set('arn:mail', 'rotated-key');
  vi.setSystemTime(Date.now() + 299_999);
  expect(await secret('mail')).toBe('first');
  vi.setSystemTime(Date.now() + 1);
  expect(await secret('mail')).toBe('rotated-key');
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

let secrets = 0;

/** Stores a value in the fake Secrets Manager, and reads it with `secret()`. */
function read(value: string): Promise<string> {
  const key = `key${++secrets}`;
  vi.stubEnv(`ONCEHOOK_SECRET_${key}`, key);
  values.set(key, value);
  return secret(key);
}

it.each([
  ['itself', 'sk_live_1a2b3c', 'sk_live_1a2b3c'],
  ['itself without its line break', 'sk_live_4d5e6f\n', 'sk_live_4d5e6f'],
  ['its URL encoding', 'a+b/c=d&e', 'a%2Bb%2Fc%3Dd%26e'],
  ['its JSON encoding', 'pa"ss\\word', 'pa\\"ss\\\\word'],
  ['a field of its JSON', '{"host":"db.internal","password":"Tr0ub4dor"}', 'Tr0ub4dor'],
  ['the password of its URL', 'postgres://app:c0rrect%40horse@db.internal/app', 'c0rrect@horse'],
])('an error that quotes a secret as %s is described without it', async (_case, value, quoted) => {
  await read(value);
  const error = new Error(`db.internal refused ${quoted}`, {
    cause: Object.assign(new Error(quoted), { name: quoted }),
  });
  error.stack = `Error\n    at fetch (https://api.test/${quoted}/a.js:1:1)`;

  expect(describeFailure(error, (stack) => stack)).toEqual({
    name: 'Error',
    message: 'db.internal refused [redacted]',
    causes: [{ name: '[redacted]', message: '[redacted]' }],
    stack: ['fetch (https://api.test/[redacted]/a.js:1:1)'],
    location: 'https://api.test/[redacted]/a.js:1:1',
  });
});

it.each(['', 'a:', 'api:'])('a secret that follows "%s" in Base64 is replaced', async (user) => {
  const encoded = btoa(`${user}${await read('sk_live_b64b64b64')}:`);

  expect(describeFailure(`Basic ${encoded}`, undefined).message).toMatch(/^Basic .{0,6}\[redacted\].{0,5}$/);
});

it('a secret is replaced before the message is cut, and after it has left the cache', async () => {
  const value = await read(`sk_${'7'.repeat(400)}`);
  secretCache().clear();

  expect(describeFailure(`bad key ${value}`, undefined).message).toBe('bad key [redacted]');
});

it('a short value, a key that stands in for its value, and a password that is the user name stay', async () => {
  await Promise.all([read('true'), secret('shipping'), read('postgres://postgres:postgres@localhost/app')]);

  expect(describeFailure(new Error('true shipping postgres'), undefined).message).toBe('true shipping postgres');
});

it("a route's response that quotes a secret is stored without it", async () => {
  const bodyStart = Buffer.from(`é ${await read('route-tökén-1')}`);

  const { bodyBase64 } = summarizeResponse(Object({ kind: 'answered', status: 401, bodyStart }));

  expect(Buffer.from(bodyBase64, 'base64').toString()).toBe('é [redacted]');
});

it.each<[string, (text: string) => unknown]>([
  ['an Error', (text) => new Error(text)],
  ['Permanent', (text) => new Permanent(text)],
  ['RetryLater', (text) => new RetryLater(3600, text)],
  ['a plain object', (message) => ({ message })],
])('a secret in %s of a step is in no outcome, dead letter or warning', async (_case, toError) => {
  vi.useRealTimers();
  const warn = vi.spyOn(console, 'warn').mockReturnValue();
  onTestFinished(() => warn.mockRestore());
  const call = async () => Promise.reject(toError(`bad key ${await secret('api')}`));
  const sources = defineSources({
    shop: { provider: standardWebhooks(), on: { paid: async (_event, work) => work.step('call', call) } },
  });
  await using receiver = await testReceiver({ sources, secrets: { api: 'sk_test_9z8y7x' }, maxAttempts: 2 });

  await receiver.send('shop', { type: 'paid' });
  await receiver.drain();

  const seen = JSON.stringify([receiver.outcomes, receiver.parked, warn.mock.calls]);
  expect(seen).toContain('bad key [redacted]');
  expect(seen).not.toContain('9z8y7x');
});
