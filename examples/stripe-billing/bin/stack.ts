/** Finds what `npm run compare` needs in one stack's outputs, so that two stages cannot be mixed. */
import { existsSync, readFileSync } from 'node:fs';
import { CloudFormation } from '@aws-sdk/client-cloudformation';
import { DynamoDBClient } from '@aws-sdk/client-dynamodb';
import { SecretsManager } from '@aws-sdk/client-secrets-manager';
import { requireCdkTarget } from './cli/aws-target.ts';

/** Without a name, this opens the running emulator. */
export async function openStack(name: string | undefined) {
  const local = name === undefined ? emulator() : undefined;
  const StackName: string = name ?? local.stackName;
  const aws = (service: string) =>
    local ? { endpoint: local.endpoints[service], region: local.region, credentials: local.credentials } : {};
  const cloudFormation = new CloudFormation(aws('cloudformation'));
  if (local === undefined) await requireCdkTarget(cloudFormation.config.region);
  const { Stacks } = await cloudFormation
    .describeStacks({ StackName })
    .catch(cannotRead(local ? 'the emulator' : `the stack ${StackName}`));

  function output(key: string): string {
    const value = Stacks?.[0]?.Outputs?.find(({ OutputKey }) => OutputKey === key)?.OutputValue;
    if (value === undefined) throw new Error(`${StackName} has no output ${key}. Deploy this project to it first.`);
    return value;
  }
  async function secret(SecretId: string): Promise<string> {
    const client = new SecretsManager(aws('secretsmanager'));
    return client.getSecretValue({ SecretId }).then(
      ({ SecretString = '' }) => SecretString.trim(),
      // For a secret without a value, the caller says what to store.
      (error: Error) => (error.name === 'ResourceNotFoundException' ? '' : cannotRead(`the secret ${SecretId}`)(error)),
    );
  }

  const keyName = output('StripeKeyName');
  const stripeKey = await secret(keyName);
  return {
    billing: { client: new DynamoDBClient(aws('dynamodb')), table: output('BillingTable') },
    stripeKey,
    livemode: isLive(keyName, stripeKey),
    /** Only `--fix` calls this, because whoever can read the signing secrets can forge events. */
    async resyncSource() {
      const url = output('OncehookWebhookUrlResync');
      const signingSecret = firstResyncSecret(await secret(output('OncehookSigningSecretName')));
      if (!signingSecret) throw new Error('The source resync has no signing secret. See Deploy in README.md.');
      return { url, signingSecret };
    },
  };
}

/** The secret's name gives the stage. With a test key, an empty live table would seem to match Stripe. */
export function isLive(keyName: string, stripeKey: string): boolean {
  const mode = keyName.includes('/live/') ? 'live' : 'test';
  if (new RegExp(`^\\w+_${mode}_\\w+$`).test(stripeKey)) return mode === 'live';
  throw new Error(`${keyName} must hold a Stripe ${mode} key. Locally, that is stripeKey in .oncehook/secrets.json.`);
}

function emulator() {
  const stateFile = process.env['ONCEHOOK_STATE_FILE'] ?? '.oncehook/local.json';
  if (!existsSync(stateFile)) throw new Error('Run npm start in another terminal, or add -- --stack NAME.');
  return JSON.parse(readFileSync(stateFile, 'utf8'));
}

const cannotRead = (what: string) => (error: Error) => {
  throw new Error(`Cannot read ${what}: ${error.message || error.name}`);
};

function firstResyncSecret(json: string): string | undefined {
  try {
    return JSON.parse(json).resync[0];
  } catch {
    // A syntax error would quote the secrets.
    return undefined;
  }
}
