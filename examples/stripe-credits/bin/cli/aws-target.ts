import { existsSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { readTextFile } from './text-file.ts';

const variable = (...names: string[]): string | undefined => names.map((name) => process.env[name]).find(Boolean);

/** One of the CDK's own settings, which the AWS SDK does not read. */
function cdkSetting(name: 'profile' | 'region'): string | undefined {
  const files = [join(import.meta.dirname, '../../cdk.json'), join(homedir(), '.cdk.json')].filter(existsSync);
  const inFiles = files.map((file) => JSON.parse(readTextFile(file))[name]);
  return variable(`CDK_${name.toUpperCase()}`) ?? inFiles.find((value) => typeof value === 'string');
}

/**
 * The AWS SDK and the CDK choose their profile and Region by different rules. Where they disagree, a script could change
 * a stack of the same name in another account than that of `cdk deploy`.
 *
 * @param sdkRegion Returns the Region of the script's clients.
 * @throws Error that says how to make them agree.
 */
export async function requireCdkTarget(sdkRegion: () => Promise<string>): Promise<void> {
  const named = cdkSetting('profile');
  const profile = named ?? variable('AWS_PROFILE', 'AWS_DEFAULT_PROFILE');
  if (profile !== variable('AWS_PROFILE')) {
    throw new Error(`The CDK uses the AWS profile ${profile}, but this script would not. Set AWS_PROFILE=${profile}.`);
  }
  if (named === undefined && profile !== undefined && variable('AWS_ACCESS_KEY_ID') !== undefined) {
    throw new Error('The CDK uses AWS_ACCESS_KEY_ID, but this script would use AWS_PROFILE. Unset one of them.');
  }
  const region =
    cdkSetting('region') ?? variable('AWS_REGION', 'AMAZON_REGION', 'AWS_DEFAULT_REGION', 'AMAZON_DEFAULT_REGION');
  if (region !== undefined && region !== (await sdkRegion().catch(() => undefined))) {
    throw new Error(`The CDK uses the Region ${region}, but this script would not. Set AWS_REGION=${region}.`);
  }
}
