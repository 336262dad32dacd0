import { GetSecretValueCommand, SecretsManagerClient } from '@aws-sdk/client-secrets-manager';

/**
 * Replaces `secrets-manager.ts` in the bundles, and imports the client statically. Loading it lazily would compile the
 * code that it shares with the other SDK clients twice. A bundle that never calls `secret` does not include it.
 */
export const loadSecretsManager = async () => ({ GetSecretValueCommand, SecretsManagerClient });
