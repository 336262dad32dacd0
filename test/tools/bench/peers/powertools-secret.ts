/** The Powertools program, with its signing secret in Secrets Manager, where Oncehook also has it. */
import { GetSecretValueCommand, SecretsManagerClient } from '@aws-sdk/client-secrets-manager';
import { setSigningSecret } from '../sides/payment.ts';

export { handler } from './powertools.ts';

const { SecretString = '' } = await new SecretsManagerClient({}).send(new GetSecretValueCommand({ SecretId: 'bench' }));
setSigningSecret(JSON.parse(SecretString).stripe[0]);
