/** Signs a forwarded request in the provider's format, with the application's secret. */
import type { PostRequest } from '../../core/ports.ts';
import type { Scheme } from '../../providers/engine/scheme.ts';
import { keysOf } from '../../providers/engine/secret-key.ts';
import { signDelivery, type UnsignedDelivery } from '../../providers/engine/sign.ts';
import { WHSEC } from '../../providers/engine/standard-webhooks-scheme.ts';
import type { ForwardScheme } from './choose-scheme.ts';
import { signAsTwilio } from './sign-twilio.ts';

type Headers = PostRequest['headers'];

/** Returns the signature headers, and the URL to call, whose query a signature may extend. */
export function signRequest(
  scheme: ForwardScheme,
  secret: string,
  delivery: UnsignedDelivery & { readonly url: string },
): Pick<PostRequest, 'url' | 'headers'> {
  const url = new URL(delivery.url);
  if (scheme.kind !== 'twilio') return { url: url.href, headers: signWithEveryKey(scheme, secret, delivery) };
  // Twilio's verifier normalizes the URL before it compares.
  const { headers, query } = signAsTwilio(secret, url.href, delivery.body);
  url.search = query;
  return { url: url.href, headers };
}

/**
 * Signs with both keys if a secret can be read as either text or base64, as Polar's can. The route's verifier may try
 * only one of them.
 */
function signWithEveryKey(scheme: Scheme, secret: string, delivery: UnsignedDelivery): Headers {
  const headers = signDelivery(scheme, secret, delivery);
  const [, key] = keysOf(scheme.secret, secret);
  if (key === undefined || scheme.kind !== 'hmac' || scheme.format.kind !== 'versioned-list') return headers;
  const { header = '' } = scheme;
  const second = signDelivery({ ...scheme, secret: WHSEC }, Buffer.from(key).toString('base64'), delivery);
  return { ...headers, [header]: `${headers[header]} ${second[header]}` };
}
