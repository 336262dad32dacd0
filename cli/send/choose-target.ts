import { UserError } from '../../lambda/core/user-error.ts';
import type { LocalState } from '../base/local-state.ts';
import { tenantUrl } from './choose-tenant.ts';

/** The URL to send to, and the secret to sign with. */
export interface Target {
  readonly url: string;
  readonly isLocal: boolean;
  /** `ask` if the secret is unknown and must be read from standard input or a prompt. */
  readonly secret: string | 'ask';
}

/**
 * Selects `url` or the emulator's webhook. The emulator's secrets are used only for its own origin, and it has none
 * for a tenant.
 *
 * @param url The value of `--url`. If absent, the emulator is the target.
 * @param asksSecret Whether to ask for a secret even if the emulator has one.
 * @throws UserError if there is neither a URL nor a running emulator, or if the URL is invalid.
 */
export function chooseTarget(
  source: string,
  tenant: string | undefined,
  url: string | undefined,
  asksSecret: boolean,
  local: LocalState | undefined,
): Target {
  const base = url === undefined ? localUrl(source, local) : checkedUrl(url);
  const target = tenant === undefined ? base : tenantUrl(base, source, tenant);
  const isLocal = local !== undefined && target.origin === new URL(local.apiUrl).origin;
  if (!isLocal || asksSecret || tenant !== undefined) return { url: target.href, isLocal, secret: 'ask' };

  const secret = local.secrets[source]?.[0];
  if (secret === undefined)
    throw new UserError(
      `The local emulator has no secret for ${source}. Restart it with this source, or pass --secret-stdin.`,
    );
  return { url: target.href, isLocal, secret };
}

function localUrl(source: string, local: LocalState | undefined): URL {
  if (local !== undefined) return new URL(`${local.webhooksUrl}/${source}`);
  throw new UserError('The local emulator is not running. Run npx oncehook start, or pass --url URL.');
}

function checkedUrl(text: string): URL {
  const url = URL.canParse(text) ? new URL(text) : undefined;
  if (url === undefined || (url.protocol !== 'http:' && url.protocol !== 'https:')) {
    throw new UserError('--url must be an http:// or https:// URL');
  }
  if (url.username !== '' || url.password !== '')
    throw new UserError('--url must not contain a user name or password.');
  return url;
}
