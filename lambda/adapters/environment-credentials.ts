import { OncehookError } from '../core/errors.ts';
import { once } from '../core/once.ts';

/** The credentials an SDK client signs with. */
export interface Credentials {
  readonly accessKeyId: string;
  readonly secretAccessKey: string;
  readonly sessionToken?: string;
}

/**
 * Replaces the SDK's credential provider chain in the bundles. Lambda always passes credentials in environment
 * variables, and omitting the chain makes a bundle more than a third smaller and faster to start. The credentials are
 * read once, because they do not change during the life of a process.
 *
 * @returns A provider that rejects with OncehookError `STORE_MISCONFIGURED` if there are no credentials. SDK clients
 * pass that error on unchanged, so the inbox store throws it, and the signing secrets are reported as unreadable.
 * @see https://docs.aws.amazon.com/lambda/latest/dg/configuration-envvars.html#configuration-envvars-runtime
 */
export const defaultProvider = () => once(readCredentials);

async function readCredentials(): Promise<Credentials> {
  const accessKeyId = process.env['AWS_ACCESS_KEY_ID'] ?? '';
  const secretAccessKey = process.env['AWS_SECRET_ACCESS_KEY'] ?? '';
  const sessionToken = process.env['AWS_SESSION_TOKEN'] ?? '';
  if (accessKeyId === '' || secretAccessKey === '') {
    throw new OncehookError('STORE_MISCONFIGURED', 'there are no credentials in the environment', { retryable: false });
  }

  return { accessKeyId, secretAccessKey, ...(sessionToken === '' ? {} : { sessionToken }) };
}
