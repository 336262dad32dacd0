import { createHash, createHmac } from 'node:crypto';
import { UserError } from '../../core/user-error.ts';
import { looksLikeJson } from '../../providers/engine/form.ts';
import { signedParameters } from '../../providers/twilio.ts';

/** A request's signature, and the query that it must be sent with. */
interface TwilioSignature {
  readonly headers: Readonly<Record<string, string>>;
  /** Without the question mark. */
  readonly query: string;
}

/**
 * Signs as Twilio does with an auth token: HMAC-SHA1 of the URL and a form's fields. A JSON body is signed through its hash,
 * which is appended to the query.
 *
 * @throws UserError for a form with more fields than the preset verifies.
 */
export function signAsTwilio(token: Uint8Array | string, url: string, body: Uint8Array): TwilioSignature {
  const [, base = '', ownQuery = ''] = /^([^?#]*)\??([^#]*)/.exec(url) ?? [];
  const isJson = looksLikeJson(Buffer.from(body).toString('utf8'));
  const bodyHash = isJson ? `bodySHA256=${createHash('sha256').update(body).digest('hex')}` : '';
  const query = [ownQuery, bodyHash].filter((part) => part !== '').join('&');
  const parameters = isJson ? '' : signedParameters(body);
  if (parameters === undefined) throw new UserError('Cannot sign the body: it has too many parameters');

  const signedUrl = query === '' ? base : `${base}?${query}`;
  const signature = createHmac('sha1', token).update(signedUrl).update(parameters).digest('base64');
  return { headers: { 'x-twilio-signature': signature }, query };
}
