import { GetSecretValueCommand, type SecretsManagerClient } from '@aws-sdk/client-secrets-manager';
import { nameOf } from '../../../adapters/dynamodb/translate-error.ts';
import { decodeSecrets } from '../../../adapters/secrets/signing-secrets.ts';
import { withDenial } from '../../../core/errors.ts';
import { UserError } from '../../../core/user-error.ts';
import { apiKeyNameOf } from '../api-key-name.ts';

export type ApiKeys = ReturnType<typeof createApiKeys>;

/**
 * Reads the API keys that reconciliation uses to call providers. They are stored in the same format as the signing
 * secrets, in a separate secret.
 */
export const createApiKeys = (client: Pick<SecretsManagerClient, 'send'>, secretId: string) => ({
  /** Reads the key without caching. @throws UserError if the key is missing or cannot be read. */
  async keyOf(source: string): Promise<string> {
    const name = apiKeyNameOf(source);
    const result = decodeSecrets(await readValue(client, secretId))(name);
    if (result.kind === 'found' && result.secrets[0] !== undefined) return result.secrets[0];
    throw new UserError(`it has no API key: oncehook secret set ${name}`);
  },
});

/** `undefined` for a secret that was never given a value. */
async function readValue(client: Pick<SecretsManagerClient, 'send'>, secretId: string): Promise<string | undefined> {
  try {
    return (await client.send(new GetSecretValueCommand({ SecretId: secretId }))).SecretString;
  } catch (error) {
    if (nameOf(error) === 'ResourceNotFoundException') return undefined;
    throw new UserError(`its API key could not be read: ${withDenial(nameOf(error), error)}`);
  }
}
