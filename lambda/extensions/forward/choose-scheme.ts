import type { AnyPreset } from '../../providers/engine/preset.ts';
import type { Scheme, SecretFormat } from '../../providers/engine/scheme.ts';
import { standardWebhooksScheme, WHSEC } from '../../providers/engine/standard-webhooks-scheme.ts';
import type { ForwardSettings } from './options.ts';
import { FORWARD_HEADER } from './protocol/forward-header.ts';

/** How forwarded requests are signed. Twilio's signature has no declarative form. */
export type ForwardScheme =
  | Scheme
  | { readonly kind: 'twilio'; readonly header: string; readonly secret: SecretFormat; readonly signs?: undefined };

/** Returns the scheme that signs a preset's forwarded requests, or why its original bytes cannot be re-signed. */
export function chooseScheme(
  { name, scheme, batch }: AnyPreset,
  signature: ForwardSettings['signature'],
): ForwardScheme | { readonly obstacle: string } {
  if (signature === 'standard-webhooks') return standardWebhooksScheme('webhook', WHSEC);
  // Only Event Streams sends batches, and each entry is signed as a batch of one.
  if (name === 'twilio' && scheme.kind === 'code')
    return { kind: 'twilio', header: 'x-twilio-signature', secret: scheme.secret };
  if (batch !== undefined) return { obstacle: 'a delivery can hold several events' };
  if (scheme.kind === 'token') return scheme;
  if (scheme.kind === 'public-key') return { obstacle: 'only the provider has the private key' };
  if (scheme.kind !== 'hmac' && scheme.kind !== 'secret-hash') return { obstacle: 'its preset can only verify' };
  const from = scheme.timestamp?.from;
  const isInBody = scheme.field !== undefined || (typeof from === 'object' && 'json' in from);
  return isInBody ? { obstacle: 'its signature or timestamp is inside the body' } : scheme;
}

/** Whether `forward` or the HTTP client sets this header, so that the `headers` option must not. */
export function isReservedHeader(name: string, scheme: ForwardScheme): boolean {
  if (/^(content-(length|encoding)|transfer-encoding|connection|upgrade|expect|idempotency-key)$/.test(name))
    return true;
  if (name === FORWARD_HEADER || name === scheme.header) return true;
  if (scheme.kind === 'token' || scheme.kind === 'twilio') return false;
  const from = scheme.timestamp?.from;
  return name === scheme.idHeader || (typeof from === 'object' && 'header' in from && name === from.header);
}
