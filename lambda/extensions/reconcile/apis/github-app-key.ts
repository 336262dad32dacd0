/** A GitHub App's credentials, and the JWTs that they sign. Parsers' errors are dropped, because they can quote the key. */
import { createPrivateKey, type KeyObject, sign } from 'node:crypto';
import type { EpochMs } from '../../../core/time.ts';
import { UserError } from '../../../core/user-error.ts';

interface AppKey {
  /** The App's ID or its client ID. */
  readonly appId: number | string;
  readonly privateKey: KeyObject;
}

export const APP_KEY_ADVICE =
  'A GitHub App needs {"appId": 123, "privateKey": "…"}, with the text of its .pem file. Pipe it in if it has several lines.';

/** Whether the text is meant as an App's key, even an invalid one, rather than as a token. */
export const isAppKey = (text: string): boolean => /^\s*\{|PRIVATE KEY/.test(text);

/** Accepts line breaks anywhere, even within the JSON string. @throws UserError for an invalid key. */
export function decodeAppKey(text: string): AppKey {
  let problem = 'is not a JSON object';
  try {
    const fields = JSON.parse(text.replaceAll(/\s|\\+[rn]/g, ' '));
    problem = 'has no complete RSA key in privateKey';
    const [, begin, base64 = '', end] = /(-+BEGIN [A-Z ]+-+)([^-]+)(-+END [A-Z ]+-+)/.exec(fields.privateKey) ?? [];
    const privateKey = createPrivateKey([begin, base64.replaceAll(/\s/g, ''), end].join('\n'));
    const id = String(fields.appId ?? '').trim();
    if (!/^[\w.]+$/.test(id)) problem = 'has no valid appId';
    else if (privateKey.asymmetricKeyType === 'rsa') return { appId: /^\d+$/.test(id) ? Number(id) : id, privateKey };
  } catch {
    // `problem` names the step that failed.
  }
  throw new UserError(`The key ${problem}. ${APP_KEY_ADVICE}`);
}

/** The key as one line of JSON. */
export const encodeAppKey = ({ appId, privateKey }: AppKey): string =>
  JSON.stringify({ appId, privateKey: privateKey.export({ type: 'pkcs1', format: 'pem' }) });

/**
 * Signs a JWT for GitHub's maximum of ten minutes. It starts a minute ago, to allow for clock drift.
 *
 * @see https://docs.github.com/en/apps/creating-github-apps/authenticating-with-a-github-app/generating-a-json-web-token-jwt-for-a-github-app
 */
export function signAppJwt({ appId, privateKey }: AppKey, now: EpochMs): string {
  const iat = Math.floor(now / 1000) - 60;
  const encode = (part: object): string => Buffer.from(JSON.stringify(part)).toString('base64url');
  const content = `${encode({ alg: 'RS256', typ: 'JWT' })}.${encode({ iat, exp: iat + 600, iss: appId })}`;
  return `${content}.${sign('sha256', Buffer.from(content), privateKey).toString('base64url')}`;
}
