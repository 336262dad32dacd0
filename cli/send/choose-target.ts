import { UserError } from '../../lambda/core/user-error.ts';
import type { LocalState } from '../local-state.ts';

/** Where to send, and whose secret signs. */
export interface Target {
  readonly url: string;
  readonly isLocal: boolean;
  /** `ask` when nothing here knows the secret: standard input has to say it. */
  readonly secret: string | 'ask';
}

/**
 * Selects `url` or the emulator's webhook. The emulator's secrets are used only for its own origin.
 *
 * @param url As typed; absent for the emulator.
 * @param asksSecret Whether another secret than the known one is wanted.
 * @throws UserError when there is nothing to send to, or the URL is none that can be sent to.
 */
export function chooseTarget(
  source: string,
  url: string | undefined,
  asksSecret: boolean,
  local: LocalState | undefined,
): Target {
  const target = url === undefined ? localUrl(source, local) : checkedUrl(url);
  const isLocal = local !== undefined && target.origin === new URL(local.apiUrl).origin;
  if (!isLocal || asksSecret) return { url: target.href, isLocal, secret: 'ask' };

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
