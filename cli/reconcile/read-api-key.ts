import { UserError } from '../../lambda/core/user-error.ts';
import type { ProviderApi } from '../../lambda/providers/engine/provider-api.ts';
import type { Context } from '../context.ts';
import { withoutResidue } from '../pasted-text.ts';
import { readSecret } from '../secret/new-secret.ts';

/** From the environment, else as the command line takes every secret. @throws UserError when there is none. */
export async function readApiKey(
  { title }: ProviderApi,
  { terminal, apiKey }: Pick<Context, 'terminal' | 'apiKey'>,
): Promise<string> {
  const key = withoutResidue(apiKey() ?? (await readSecret(terminal, `${title} API key`, undefined)));
  if (key === '') throw new UserError('No API key. Set ONCEHOOK_API_KEY, or pipe the key to standard input.');
  return key;
}
