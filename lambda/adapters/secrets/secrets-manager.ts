/** Loads the Secrets Manager client on first use, so that handler tests, which read no secrets, never load it. */
export const loadSecretsManager = () => import('@aws-sdk/client-secrets-manager');
