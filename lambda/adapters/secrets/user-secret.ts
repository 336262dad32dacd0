import { isError, withStackOf } from '../../core/failure.ts';
import { rememberSecret } from '../../core/remember-secret.ts';
import { secretCache } from '../../core/secret-cache.ts';
import { UserError } from '../../core/user-error.ts';
import { userSecretVariable } from '../../environment.ts';
import { createClient } from '../sdk-client.ts';
import { loadSecretsManager } from './secrets-manager.ts';

/** How long a value is cached, and so how long a changed secret takes to reach every instance. */
const FRESH_MS = 300_000;

/**
 * Returns the value of a secret in the construct's `secrets` prop, as a string, cached for five minutes or until
 * PostgreSQL rejects a password. Outside Lambda it returns the value passed to `testReceiver`, or else the key.
 *
 * The errors that Oncehook stores and logs have `[redacted]` in place of the value, if it has six or more characters.
 * So do the strings of a JSON value, and the password of a URL. Oncehook cannot do this for your own logs, for a
 * rejection that nothing handles, or for a step's result.
 *
 * @throws If the key is unknown or the secret cannot be read. In a handler, that is a failed attempt.
 */
export async function secret(key: string): Promise<string> {
  const id = process.env[userSecretVariable(key)];
  if (id === undefined) {
    if (process.env['AWS_LAMBDA_FUNCTION_NAME'] !== undefined)
      throw new UserError(`unknown secret ${key}: add it to the \`secrets\` prop of the construct`);
    const given = process.env[`ONCEHOOK_TEST_SECRET_${key}`];
    return given === undefined ? key : rememberSecret(given);
  }
  const known = secretCache();
  const last = known.get(key);
  if (last !== undefined && last.until > Date.now()) return last.value;

  const call = new Error();
  Error.captureStackTrace(call, secret);
  const value = read(id).catch((error: unknown) => {
    if (!isError(error)) throw error;
    // The SDK's error is changed instead of wrapped, because callers may check its name or class. A denial loses the
    // role's ARN, which would fill the shortened message.
    Reflect.set(error, 'message', `cannot read the secret "${key}": ${error.message.replace(/^User: \S+ is /, '')}`);
    throw withStackOf(call, error);
  });
  known.set(key, { until: Date.now() + FRESH_MS, value });
  // A failed read is not cached.
  value.catch(() => known.delete(key));
  return value;
}

async function read(id: string): Promise<string> {
  const { GetSecretValueCommand, SecretsManagerClient } = await loadSecretsManager();
  const client = createClient(SecretsManagerClient, 'SECRETS_MANAGER', 1500);
  const { SecretString: text } = await client.send(new GetSecretValueCommand({ SecretId: id }));
  if (text === undefined) throw new Error('the secret is binary; store it as a string');
  return rememberSecret(text);
}
