import { UserError } from '../../core/user-error.ts';
import { userSecretVariable } from '../../environment.ts';
import { clientLimits } from '../client-limits.ts';
import { loadSecretsManager } from './secrets-manager.ts';

/** A new value is used everywhere after this. */
const FRESH_MS = 300_000;

const known = new Map<string, { readonly until: number; readonly value: Promise<string> }>();

/**
 * A secret that the construct was given: `secrets: { mail: this.mailKey }` there is `await secret('mail')` here. It is read
 * once in five minutes. What Secrets Manager keeps as JSON comes as that text. Outside of Lambda, in a test of a handler,
 * it is the key.
 *
 * @throws UserError in a deployed function that has no such secret; what the SDK throws when it cannot
 * be read, which is a failed attempt at the event.
 */
export async function secret(key: string): Promise<string> {
  const id = process.env[userSecretVariable(key)];
  if (id === undefined) {
    if (process.env['AWS_LAMBDA_FUNCTION_NAME'] === undefined) return key;
    throw new UserError(`there is no secret ${key}: give it to the construct, in \`secrets\``);
  }
  const last = known.get(key);
  if (last !== undefined && last.until > Date.now()) return last.value;

  const value = read(id);
  known.set(key, { until: Date.now() + FRESH_MS, value });
  // What failed is asked for again by whoever comes next.
  value.catch(() => known.delete(key));
  return value;
}

async function read(id: string): Promise<string> {
  const { GetSecretValueCommand, SecretsManagerClient } = await loadSecretsManager();
  const client = new SecretsManagerClient(clientLimits(1500));
  const { SecretString: text } = await client.send(new GetSecretValueCommand({ SecretId: id }));
  if (text === undefined) throw new Error('the secret is binary, and not text');
  return text;
}
