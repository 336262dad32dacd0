import { join } from 'node:path';

const absent = join(import.meta.dirname, 'no-such-folder/file');

/** The variables that hide `~/.aws` and an instance's role from the SDK and the CDK. */
export const withoutAwsAccount: Readonly<Record<string, string>> = {
  AWS_CONFIG_FILE: absent,
  AWS_SHARED_CREDENTIALS_FILE: absent,
  AWS_EC2_METADATA_DISABLED: 'true',
};
