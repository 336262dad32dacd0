import { UserError } from '../../lambda/core/user-error.ts';
import type { ProviderApi } from '../../lambda/providers/engine/provider-api.ts';
import type { Context } from '../context.ts';
import { withoutResidue } from '../pasted-text.ts';
import { readSecret } from '../secret/new-secret.ts';

/**
 * Reads the API key from the environment, or else from standard input or a prompt. @throws UserError if it is empty.
 */
export async function readApiKey(
  { title }: ProviderApi,
  { terminal, apiKey }: Pick<Context, 'terminal' | 'apiKey'>,
): Promise<string> {
  const key = withoutResidue(apiKey() ?? (await readSecret(terminal, `${title} API key`, undefined)));
  if (key === '') throw new UserError('No API key. Set ONCEHOOK_API_KEY, or pipe the key to standard input.');
  return key;
}
